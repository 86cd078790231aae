/** Finds the entries of `waitForCommits` that match no group, since a wait for them ends at once. Pure. */
import { printableJson } from '../../text/printable.js';
import { fits } from '../../text/wildcards.js';

const MAX_LISTED = 10;

export class UnmatchedGroups {
  /** The entries that have matched a group, or whose warning has listed the groups. Groups come and go with tests. */
  readonly #settled = new Set<string>();
  /** The entries that got a warning while no group existed. They get one more once there are groups to list. */
  readonly #warnedWithoutGroups = new Set<string>();

  /** Returns the warnings that have not been given yet. */
  check(patterns: readonly string[], groupIds: readonly string[]): string[] {
    const checked = groupIds.length === 0 ? this.#warnedWithoutGroups : this.#settled;
    const unchecked = [...new Set(patterns)].filter((pattern) => !this.#settled.has(pattern) && !checked.has(pattern));
    for (const pattern of unchecked) checked.add(pattern);
    return unchecked
      .filter((pattern) => !groupIds.some((groupId) => fits(pattern, groupId)))
      .map(
        (pattern) =>
          `No group matches ${printableJson(pattern)} in waitForCommits (${describeGroups(groupIds)}). ` +
          'Conclave did not wait for it, so output can be missing or reach the next test. ' +
          'Correct the name, or wait until its consumers have joined.',
      );
  }

  forget(): void {
    this.#settled.clear();
    this.#warnedWithoutGroups.clear();
  }
}

export function describeGroups(groupIds: readonly string[]): string {
  if (groupIds.length === 0) return 'no group exists';
  const more = groupIds.length > MAX_LISTED ? ` and ${groupIds.length - MAX_LISTED} more` : '';
  return `existing groups: ${groupIds.toSorted().slice(0, MAX_LISTED).map(printableJson).join(', ')}${more}`;
}
