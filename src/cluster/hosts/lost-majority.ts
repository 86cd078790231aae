/** Explains a timeout by the faults that keep every Raft node from reaching a majority of the voters. */
import type { LinkTable } from './link-table.js';
import type { NodeHost } from './node-host.js';
import { adviseOnMajority } from '../../errors/advice.js';
import type { LostMajority } from '../../store/outcomes.js';

/** Null if some node can reach a majority. */
export function describeLostMajority(
  voters: readonly number[],
  nodes: ReadonlyMap<number, NodeHost>,
  links: LinkTable,
): LostMajority | null {
  const stopped = voters.filter((id) => (nodes.get(id)?.instance ?? null) === null);
  const paused = voters.filter((id) => !stopped.includes(id) && nodes.get(id)?.paused === true);
  const working = voters.filter((id) => !stopped.includes(id) && !paused.includes(id));
  const cut = links.all().filter(({ ends, isBlocked }) => isBlocked && ends.every((id) => working.includes(id)));
  const reachedBy = (id: number): number => working.length - cut.filter(({ ends }) => ends.includes(id)).length;
  const needed = Math.floor(voters.length / 2) + 1;
  if (voters.length === 0 || working.some((id) => reachedBy(id) >= needed)) return null;
  const faults = [
    { noun: 'node', names: stopped, state: 'stopped' as const },
    { noun: 'node', names: paused, state: 'paused' as const },
    { noun: 'link', names: cut.map(({ ends }) => ends.join('-')), state: 'cut' as const },
  ].filter(({ names }) => names.length > 0);
  const causes = faults.map(({ noun, names, state }) =>
    names.length === 1 ? `${noun} ${names.join()} is ${state}` : `${noun}s ${names.join(', ')} are ${state}`,
  );
  const states = faults.map(({ state }) => state);
  return {
    message: `Raft has lost its majority, which is ${needed} of ${voters.length} voters: ${causes.join('; ')}. ${adviseOnMajority(states)}`,
    details: { reason: 'lostMajority', faults: states },
  };
}
