/** One partition changes its leader just before a write. It exposes the handling of batches that fail in part. */
import type { Fault } from '../fault.js';
import { hasWrittenAgain } from '../recovery.js';
import { WRITES } from '../sites.js';
import { withFollowers } from './replicas.js';

/** In this time other brokers respond to their parts of the same call. */
const OTHERS_MS = 50;

export const leaderMoved: Fault = {
  name: 'leader-moved',
  site: WRITES,
  choosesPartition: true,
  needsBrokers: true,
  describe: ({ client, subject }) => `A partition of ${subject} changed its leader just before a write of ${client}.`,
  remedy:
    'Let the producer retry, and check the result of every message. kafkajs can drop messages without an error when one send() spans several brokers, so call it once for each partition.',
  async inject(scene) {
    const { cluster, store, spot, wait } = scene;
    await scene.strike({
      async hold(request) {
        const { topic, partition, leader, isr } = await withFollowers(scene, request);
        await scene.sleep(OTHERS_MS);
        // A client is most likely to go wrong if the new leader has already responded to it.
        const used = (await store.listPartitions(topic, wait)).filter((each) => spot.messages.has(each.partition));
        const next = used.find((each) => each.leader !== leader && isr.includes(each.leader))?.leader;
        await cluster.moveLeader({ topic, partition }, next);
      },
    });
  },
  hasRecovered: hasWrittenAgain,
};
