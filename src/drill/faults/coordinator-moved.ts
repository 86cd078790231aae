/** A commit gets NOT_COORDINATOR, and the next coordinator first loads the group. It exposes crashes at commits. */
import type { Fault, Scene } from '../fault.js';
import { hasReadOn } from '../recovery.js';
import { COMMITS } from '../sites.js';

const LOADING_MS = 500;
/** In this time a client that has just found the coordinator sends its request there. */
const UNDER_WAY_MS = 100;
/** The coordinator of a group responds to these. Kafka lets heartbeats of the classic protocol pass while it loads. */
const WHILE_LOADING = [...COMMITS.api, 'OffsetFetch', 'JoinGroup', 'ConsumerGroupHeartbeat'];

export const coordinatorMoved: Fault = {
  name: 'coordinator-moved',
  site: COMMITS,
  needsBrokers: true,
  describe: ({ client, subject }) =>
    `The coordinator of ${subject} moved just before a commit of ${client}, and the next one loaded the group for half a second.`,
  remedy:
    'Do not let a failed commit end the consumer. Try it again, or go on: the next commit covers the same messages.',
  async inject(scene) {
    const { cluster } = scene;
    await scene.strike({
      async hold({ subject: group, clientId }) {
        const broker = await moveBetweenRequests(scene, group);
        // The test's own clients, which may ask for the group's offsets, are spared.
        const requests = { api: WHILE_LOADING, broker, group, ...(clientId !== null && { clientId }) };
        await cluster.disturbRequests({
          ...requests,
          error: 'COORDINATOR_LOAD_IN_PROGRESS',
          count: Infinity,
          durationMs: LOADING_MS,
        });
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
