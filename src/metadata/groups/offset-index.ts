/**
 * The groups that have offsets of each topic, so that the deletion of a topic visits only those. It is not part of the
 * image. It follows the changes of each applied operation, and is rebuilt after a restore.
 */
import { compareCodeUnits } from '../code-units.ts';
import type { ReadableImage, RecordChange } from '../image.ts';
import { listGroups } from './group-image.ts';
import { listOffsets, type CommittedOffset } from './offsets.ts';

const NONE: readonly CommittedOffset[] = [];

export class OffsetIndex {
  /** The number of offsets, by topic and then by group. */
  readonly #counts = new Map<string, Map<string, number>>();

  static of(image: ReadableImage): OffsetIndex {
    const index = new OffsetIndex();
    for (const { group, offsets } of listGroups(image)) index.#count(group.groupId, listOffsets(offsets), 1);
    return index;
  }

  follow(changes: readonly RecordChange[]): void {
    for (const change of changes) {
      if (change.kind !== 'group') continue;
      const { before, after } = change;
      if (haveSameTopics(before?.offsets ?? NONE, after?.offsets ?? NONE)) continue;
      if (before !== undefined) this.#count(before.group.groupId, before.offsets, -1);
      if (after !== undefined) this.#count(after.group.groupId, after.offsets, 1);
    }
  }

  /** Sorted, in code-unit order. */
  groupsOf(topic: string): string[] {
    return [...(this.#counts.get(topic)?.keys() ?? [])].sort(compareCodeUnits);
  }

  /** A form that is equal for two indexes with equal content, whatever changes they have followed. */
  toJSON(): unknown {
    const countsOf = (topic: string): unknown =>
      this.groupsOf(topic).map((id) => [id, this.#counts.get(topic)?.get(id)]);
    return [...this.#counts.keys()].sort(compareCodeUnits).map((topic) => [topic, countsOf(topic)]);
  }

  #count(groupId: string, offsets: readonly CommittedOffset[], by: 1 | -1): void {
    for (const { topic } of offsets) {
      const groups = this.#counts.getOrInsertComputed(topic, () => new Map<string, number>());
      const count = (groups.get(groupId) ?? 0) + by;
      if (count > 0) groups.set(groupId, count);
      else groups.delete(groupId);
      if (groups.size === 0) this.#counts.delete(topic);
    }
  }
}

/** Whether both lists have the same topics, as is the case for most commits. */
function haveSameTopics(one: readonly CommittedOffset[], other: readonly CommittedOffset[]): boolean {
  return one.length === other.length && one.every(({ topic }, index) => topic === other[index]?.topic);
}
