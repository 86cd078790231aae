/** A commit gets NOT_COORDINATOR, and the next coordinator first loads the group. It exposes crashes at commits. */
import type { RequestFault } from '../../cluster/faults/disturbed-requests.js';
import type { Fault, Scene } from './fault.js';
import { hasReadOn } from './recovery.js';
import { COMMITS } from '../places/request-kinds.js';
import { EPOCH_HEARTBEATS } from '../recording.js';

const LOADING_MS = 500;
/** In this time a client that has just found the coordinator sends its request there. */
const UNDER_WAY_MS = 100;
/** Kafka lets heartbeats of the classic protocol pass while it loads. */
const REFUSED = [...COMMITS.api, ...EPOCH_HEARTBEATS];
/**
 * A coordinator that loads would refuse these too, so they reach it only afterwards. After a refused JoinGroup, kafkajs
 * does not repeat its commit, and even the test of a correct service would wait for that in vain.
 */
const LATE = ['JoinGroup', 'OffsetFetch'];

export const coordinatorMoved: Fault = {
  name: 'coordinator-moved',
  site: COMMITS,
  takesMs: 2_000,
  needsBrokers: true,
  describe: ({ client, subject }) =>
    `The coordinator of ${subject} moved just before a commit of ${client}, and the next one loaded the group for half a second.`,
  async inject(scene) {
    await scene.strike({
      async hold({ subject: group, clientId }) {
        const broker = await moveBetweenRequests(scene, group);
        const client = scene.owns === null ? clientId !== null && { clientId } : { when: scene.owns };
        await beginLoading(scene, { broker, group, ...client });
      },
    });
  },
  hasRecovered: hasReadOn,
};

/** A test that asks for the group's offsets again and again would otherwise get NOT_COORDINATOR now and then. */
async function moveBetweenRequests(scene: Scene, group: string): Promise<number> {
  const { cluster } = scene;
  const moved = scene.sleep(UNDER_WAY_MS).then(() => cluster.moveCoordinator({ group }));
  const searches = cluster.disturbRequests({ api: 'FindCoordinator', group, count: Infinity, hold: () => moved });
  const [broker, held] = await Promise.all([moved, searches]);
  held.end();
  return broker;
}

/** The time counts from the client's first request, so that a slow client meets the loading too. */
async function beginLoading(scene: Scene, requests: RequestFault): Promise<void> {
  const { cluster, wait } = scene;
  const error = 'COORDINATOR_LOAD_IN_PROGRESS';
  const refusal = await cluster.disturbRequests({ ...requests, api: REFUSED, error, count: Infinity });
  const late = await cluster.disturbRequests({ ...requests, api: LATE, hold: () => loaded, count: Infinity });
  const end = (): void => {
    refusal.end();
    late.end();
  };
  const loaded = Promise.any([refusal.fired(wait), late.fired(wait)])
    .then(() => scene.sleep(LOADING_MS))
    .then(end, end);
}
