/** A commit gets NOT_COORDINATOR, and the next coordinator first loads the group. It exposes crashes at commits. */
import type { RequestFault } from '../../cluster/kafka/faults/disturbed-requests.ts';
import type { Fault, FaultContext } from './fault.ts';
import { hasReadOn } from './recovery.ts';
import { COMMITS } from '../places/request-kinds.ts';
import { EPOCH_HEARTBEATS } from '../../kafka/protocol/member-apis.ts';

const LOADING_MS = 500;
/** Time for a client that has just found the coordinator to send its request there. */
const UNDER_WAY_MS = 100;
/** The APIs that a loading coordinator refuses. As in Kafka, heartbeats of the classic protocol are not among them. */
const REFUSED = [...COMMITS.api, ...EPOCH_HEARTBEATS];
/**
 * A loading coordinator would refuse these too, so they are held until it has loaded. After a refused JoinGroup,
 * kafkajs does not retry its commit, and even a correct service's test would wait for it in vain.
 */
const LATE = ['JoinGroup', 'OffsetFetch'];

export const coordinatorMoved: Fault = {
  name: 'coordinator-moved',
  requestKind: COMMITS,
  takesMs: 2_000,
  needsBrokers: true,
  describe: ({ client, subject }) =>
    `The coordinator of ${subject} moved just before a commit of ${client}, and the next one loaded the group for half a second.`,
  async inject(context) {
    await context.strike({
      async hold({ subject: group, clientId }) {
        const broker = await moveBetweenRequests(context, group);
        const client = context.owns === null ? clientId !== null && { clientId } : { when: context.owns };
        await beginLoading(context, { broker, group, ...client });
      },
    });
  },
  hasRecovered: hasReadOn,
};

/**
 * Moves the coordinator between two requests. Otherwise a test that polls the group's offsets would sometimes get
 * NOT_COORDINATOR.
 */
async function moveBetweenRequests(context: FaultContext, group: string): Promise<number> {
  const { cluster } = context;
  const moved = context.sleep(UNDER_WAY_MS).then(() => cluster.moveCoordinator({ group }));
  const searches = cluster.disturbRequests({ api: 'FindCoordinator', group, count: Infinity, hold: () => moved });
  const [broker, held] = await Promise.all([moved, searches]);
  held.end();
  return broker;
}

/**
 * Simulates the loading of the group. It is timed from the client's first request, so that a slow client also sees it.
 */
async function beginLoading(context: FaultContext, requests: RequestFault): Promise<void> {
  const { cluster, wait } = context;
  const error = 'COORDINATOR_LOAD_IN_PROGRESS';
  const refusal = await cluster.disturbRequests({ ...requests, api: REFUSED, error, count: Infinity });
  const late = await cluster.disturbRequests({ ...requests, api: LATE, hold: () => loaded, count: Infinity });
  const end = (): void => {
    refusal.end();
    late.end();
  };
  const loaded = Promise.any([refusal.fired(wait), late.fired(wait)])
    .then(() => context.sleep(LOADING_MS))
    .then(end, end);
}
