/** Nodes whose states differ at the same log index, and the words for that. */
import { joinedWithAnd } from '../../base/text/words.ts';

export interface StateDifference {
  readonly index: number;
  /** The ids of the nodes that agree, for each state. */
  readonly groups: readonly (readonly number[])[];
  /** Where the first two groups first differ, such as `state.codes.ann`. Null if only the hashes were compared. */
  readonly path: string | null;
}

function describeGroups(groups: StateDifference['groups']): string {
  return groups.map((nodes) => `${nodes.length === 1 ? 'node' : 'nodes'} ${joinedWithAnd(nodes)}`).join(' versus ');
}

export function describeStateDifference({ index, groups, path }: StateDifference): string {
  return `${path ?? 'the hash of the state'} differs at log index ${index}, on ${describeGroups(groups)}`;
}
