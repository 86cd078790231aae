/** What the status says of Raft nodes that have diverged. Pure. */
import { describeDifference, type ResultDifference } from '../../consensus/state-machine/result-difference.js';

/** Its index and command are those of the earliest difference. */
export interface NodeDivergence extends ResultDifference {
  /** The ids of the diverged nodes. A stopped one counts until it starts again. */
  readonly nodes: readonly number[];
  /** The ids of the nodes that are known to have the acknowledged state at that index. */
  readonly soundNodes: readonly number[];
  /** True while at least half of the voters have diverged. */
  readonly refusesCommands: boolean;
}

export function describeDivergedNodes(divergence: NodeDivergence): string {
  const { nodes, soundNodes, refusesCommands } = divergence;
  const clauses = [
    `${nameNodes(nodes, 'has', 'have')} diverged: ${describeDifference(divergence)}`,
    soundNodes.length === 0 ? 'no node is known to be sound' : `${nameNodes(soundNodes, 'is', 'are')} sound`,
  ];
  if (refusesCommands) clauses.push('commands are refused, since at least half of the voters have diverged');
  return clauses.join('; ');
}

function nameNodes(ids: readonly number[], singularVerb: string, pluralVerb: string): string {
  return ids.length === 1 ? `node ${ids[0]} ${singularVerb}` : `nodes ${ids.join(' and ')} ${pluralVerb}`;
}
