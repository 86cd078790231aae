/** A picture of a cluster of three as the service sends it, with any changes that a test makes. */
import type { DirectionReport } from '../../src/index.ts';
import type { DashboardLink, DashboardNode, DashboardState } from '../../src/service/live/dashboard-state.ts';
import { createDirection } from '../../src/consensus/transport/direction.ts';

export function node(id: number, changes: Partial<DashboardNode> = {}): DashboardNode {
  const indexes = { commitIndex: 100, appliedIndex: 100, lastLogIndex: 100, snapshotIndex: 0 };
  return { id, role: 'follower', voter: true, paused: false, term: 2, ...indexes, answers: true, ...changes };
}

export function direction(from: number, to: number, changes: Partial<DirectionReport> = {}): DirectionReport {
  const { kinds, cut, faults } = createDirection();
  return { from, to, delivered: 0, dropped: 0, queued: 0, kinds, cut, faults, ...changes };
}

/** `changes` apply to the direction from `a`. */
export function link(a: number, b: number, changes: Partial<DirectionReport> = {}): DashboardLink {
  return { ends: [a, b], state: 'connected', reconnects: 0, directions: [direction(a, b, changes), direction(b, a)] };
}

export function dashboard(changes: Partial<DashboardState> = {}): DashboardState {
  return {
    at: 1_000,
    version: '1.2.3',
    readOnly: false,
    upMs: 10,
    engine: null,
    stateMachine: null,
    partition: null,
    leader: 1,
    term: 2,
    healthy: true,
    reasons: [],
    metadata: null,
    bootstrapServers: [],
    schemaRegistryUrl: null,
    nodes: [node(1, { role: 'leader' }), node(2), node(3)],
    links: [link(1, 2), link(1, 3), link(2, 3)],
    brokers: [],
    startedAt: 0,
    hasAdvice: false,
    preferredLeaders: [],
    groupedFaults: { total: 0, texts: [] },
    faults: [],
    client: {
      writesPending: 0,
      readsPending: 0,
      writesAnswered: 0,
      readsAnswered: 0,
      writeLatency: null,
      readLatency: null,
    },
    ...changes,
  };
}
