/** What the status and errors say of Raft nodes that have diverged. Pure. */
import { joinedWithAnd } from '../../base/text/words.ts';
import { describeDifference, type ResultDifference } from '../../consensus/state-machine/result-difference.ts';

/** Its index and command are those of the earliest difference. */
export interface NodeDivergence extends ResultDifference {
  /** The ids of the diverged nodes. A stopped one counts until it starts again. */
  readonly nodes: readonly number[];
  /** The ids of the nodes that are known to have the acknowledged state at that index. */
  readonly soundNodes: readonly number[];
  /** True while at least half of the voters have diverged. */
  readonly refusesCommands: boolean;
}

type IsStopped = (id: number) => boolean;

export function describeDivergedNodes(divergence: NodeDivergence, isStopped: IsStopped): string {
  const { soundNodes, refusesCommands } = divergence;
  const clauses = [locateDivergence(divergence), describeSoundNodes(soundNodes, isStopped)];
  if (refusesCommands) clauses.push('commands are refused, since at least half of the voters have diverged');
  return clauses.join('; ');
}

/** The nodes and the place, for an error. */
export function locateDivergence(divergence: NodeDivergence): string {
  return `${nameNodes(divergence.nodes, 'has', 'have')} diverged: ${describeDifference(divergence)}`;
}

/** For a warning or a refused call. It names the sound nodes only if none runs, so that none can serve a query. */
export function explainDivergence(divergence: NodeDivergence, isStopped: IsStopped): string {
  const { soundNodes, refusesCommands } = divergence;
  const place = locateDivergence(divergence);
  if (soundNodes.every(isStopped)) return `${place}; ${describeSoundNodes(soundNodes, isStopped)}`;
  return refusesCommands ? `${place}; commands are refused` : place;
}

/** Only the nodes, for a place with little room. */
export function summarizeDivergedNodes({ nodes, soundNodes }: NodeDivergence, isStopped: IsStopped): string {
  return `${nameNodes(nodes, 'has', 'have')} diverged; ${describeSoundNodes(soundNodes, isStopped)}`;
}

function describeSoundNodes(ids: readonly number[], isStopped: IsStopped): string {
  if (ids.length === 0) return 'no node is known to be sound';
  const sound = `${nameNodes(ids, 'is', 'are')} sound`;
  const stopped = ids.filter(isStopped);
  if (stopped.length === 0) return sound;
  return stopped.length === ids.length
    ? `${sound}, but stopped`
    : `${sound}, but ${nameNodes(stopped, 'is', 'are')} stopped`;
}

function nameNodes(ids: readonly number[], singularVerb: string, pluralVerb: string): string {
  return ids.length === 1 ? `node ${ids[0]} ${singularVerb}` : `nodes ${joinedWithAnd(ids)} ${pluralVerb}`;
}
