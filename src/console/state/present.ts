/** Takes the faults in polled lists from the event stream, so that the whole page shows the same moment. */
import type { BrokerLinkStatus } from '../../index.js';
import type { DashboardState } from '../../service/live/dashboard-state.js';
import type { ActorRow } from '../../service/results/actors.js';

/** The poll adds only the figures. An actor that has just come back is running, but has none yet. */
export function presentActors(polled: readonly ActorRow[], { nodes, brokers, engine }: DashboardState): ActorRow[] {
  const nodeOf = (id: string): DashboardState['nodes'][number] | undefined =>
    nodes.find((each) => String(each.id) === id);
  /** Undefined if the actor has left the cluster. */
  const stateOf = ({ kind, id }: ActorRow): string | undefined => {
    if (kind === 'broker') return brokers.find((each) => String(each.id) === id)?.state;
    if (kind === 'host' || engine !== null) return 'running';
    if (kind === 'link') return id.split('-').every(nodeOf) ? 'running' : undefined;
    const node = nodeOf(id);
    return node && (node.role === 'stopped' ? 'stopped' : node.paused ? 'paused' : 'running');
  };
  return polled.flatMap((row): ActorRow[] => {
    const state = stateOf(row);
    if (state === undefined) return [];
    if (state === 'running') return [row.state === 'unresponsive' ? row : { ...row, state }];
    return [{ ...row, state: state === 'paused' ? state : 'stopped', busy: null, heapBytes: null }];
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
