/** Takes the faults in polled lists from the event stream, so that the whole page shows the same moment. */
import type { BrokerLinkStatus } from '../../index.ts';
import type { DashboardState } from '../../service/live/dashboard-state.ts';
import type { ActorRow } from '../../service/results/actors.ts';

/** The poll adds only the figures. An actor that has just come back is running, but has none yet. */
export function presentActors(polled: readonly ActorRow[], { nodes, engine, faults }: DashboardState): ActorRow[] {
  const isMember = (id: string): boolean => nodes.some((node) => String(node.id) === id);
  const hasLeft = ({ kind, id }: ActorRow): boolean =>
    engine === null && kind !== 'host' && kind !== 'broker' && !id.split('-').every(isMember);
  return polled
    .filter((row) => !hasLeft(row))
    .map((row) => {
      const path = `/v1/${row.kind === 'store' ? 'node' : row.kind}s/${row.id}`;
      const remedy = faults.find((fault) => fault.path === path)?.remedy;
      if (remedy === undefined) return row.state === 'unresponsive' ? row : { ...row, state: 'running' };
      return { ...row, state: remedy === 'resume' ? 'paused' : 'stopped', busy: null, heapBytes: null };
    });
}

/** The poll is used only for a link that the stream's limited list of faults may have left out. */
export function presentBrokerLink(
  polled: BrokerLinkStatus,
  { faults, groupedFaults }: DashboardState,
): BrokerLinkStatus {
  const text = faults.find(({ path }) => path === `/v1/broker-links/${polled.ends.join('/')}`)?.text;
  if (text === undefined && groupedFaults.total > faults.length) return polled;
  const delayMs = Number(/slowed by (\S+) ms$/.exec(text ?? '')?.[1] ?? 0);
  return { ...polled, isCut: text !== undefined && delayMs === 0, delayMs };
}
