/** Nodes whose states differ at the same log index, and the words for that. */

export interface StateDifference {
  readonly index: number;
  /** The ids of the nodes that agree, for each state. */
  readonly groups: readonly (readonly number[])[];
  /** Where the first two groups first differ, such as `state.codes.ann`. Null if only the hashes were compared. */
  readonly path: string | null;
}

/** A wiped node would adopt the snapshot of any other node, also a wrong one. */
export const RECOVER_FROM_NODE =
  'Correct the cause, and run conclave recover from the right node. ' +
  'See "Override the acknowledged state" in the guide operate.md.';

function describeGroups(groups: StateDifference['groups']): string {
  return groups.map((nodes) => `${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(' and ')}`).join(' versus ');
}

export function describeStateDifference({ index, groups, path }: StateDifference): string {
  return `${path ?? 'the hash of the state'} differs at log index ${index}, on ${describeGroups(groups)}`;
}
