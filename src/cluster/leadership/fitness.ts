/** Which nodes are fit to lead, and which one gets the leadership at a clean stop. Pure. */

/** What the host knows of a node at one check. */
export interface Candidate {
  readonly id: number;
  /** It is a running voter that is neither paused, blocked nor diverged, and is not being stopped or removed. */
  readonly isWorking: boolean;
  /** Its links to the leader, and to a majority, work in both directions. */
  readonly isConnected: boolean;
  readonly hasResponded: boolean;
  readonly appliedIndex: number;
}

/** `committedBefore`: the commit index at the previous check. */
export function isFit(node: Candidate, committedBefore: number): boolean {
  return node.isWorking && node.isConnected && node.hasResponded && node.appliedIndex >= committedBefore;
}

/** Of equal nodes, the first one. */
export function findMostApplied(nodes: readonly Candidate[]): Candidate | undefined {
  return nodes.toSorted((one, other) => other.appliedIndex - one.appliedIndex)[0];
}

/** `followers`: the voters that the leader hears from, the longest log first. */
export function chooseSuccessor(
  followers: readonly Candidate[],
  preferred: readonly number[],
  committedBefore: number,
): number | undefined {
  const fit = followers.filter((node) => preferred.includes(node.id) && isFit(node, committedBefore));
  const working = followers.filter(({ isWorking }) => isWorking);
  const connected = working.filter(({ isConnected }) => isConnected);
  return (findMostApplied(fit) ?? findMostApplied(connected) ?? findMostApplied(working) ?? followers[0])?.id;
}
