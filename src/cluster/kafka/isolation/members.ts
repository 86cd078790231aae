/** Undoes the membership changes of a test. A removed node returns like a wiped one: with its id, as a new member. */
import type { Cluster } from '../../cluster.js';

/** For each cluster, the function that restores its members, which the public `Cluster` interface does not expose. */
export const memberRestorers = new WeakMap<Cluster, (ids: readonly number[]) => Promise<void>>();

/** Removes before it adds, to stay within the node limit, but never removes the last node. Null: nothing differs. */
export function nextMemberChange(
  present: readonly number[],
  wanted: readonly number[],
): { kind: 'add' | 'remove'; id: number } | null {
  const surplus = present.find((id) => !wanted.includes(id));
  if (surplus !== undefined && present.length > 1) return { kind: 'remove', id: surplus };
  const missing = wanted.find((id) => !present.includes(id));
  return missing === undefined ? null : { kind: 'add', id: missing };
}
