/**
 * The writes of a busy cluster, in random order over many topics. Each is valid, however many are in flight. The shares
 * are our own choice: consumers commit far more often than partitions change, and topics come and go in every test.
 */
import { must } from '../../src/base/errors/assert.ts';
import type { MetadataStore } from '../../src/index.ts';
import { createRandom, drawInteger } from '../../src/base/random/random.ts';

const REPLICATION_FACTOR = 3;
const GROUPS = 200;
export const MIX = { topics: 2_000, partitionsEach: 5 };
/** In percent. */
const SHARES = { commit: 50, leader: 20, inSync: 20, setting: 4, topic: 6 };

interface Partition {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  isr: readonly number[];
  epoch: number;
}

/** Creates the topics. Returns the function that makes the next write. */
export async function mixedWrites(store: MetadataStore): Promise<() => Promise<unknown>> {
  const names = Array.from({ length: MIX.topics }, (_, number) => `mixed-${number}`);
  const spec = { partitions: MIX.partitionsEach, replicationFactor: REPLICATION_FACTOR };
  await Promise.all(names.map((name) => store.createTopic(name, spec, { timeoutMs: 60_000 })));
  const created = await Promise.all(names.map((name) => store.listPartitions(name)));
  const partitions = created.flat().map(({ topic, partition, replicas, isr, leaderEpoch }): Partition => {
    return { topic, partition, replicas, isr, epoch: leaderEpoch };
  });
  // All offsets exist from the start. Otherwise the state would grow, and later runs would cost more.
  const commits = Array.from({ length: GROUPS }, (_, group) => {
    const own = partitions.filter((_partition, place) => place % GROUPS === group);
    const offsets = own.map(({ topic, partition }) => ({ topic, partition, offset: 0 }));
    return store.groups.commitOffsets({ groupId: `group-${group}`, offsets }, { timeoutMs: 60_000 });
  });
  await Promise.all(commits);
  let count = 0;
  let lives = 0;
  const writes: Record<keyof typeof SHARES, (target: Partition, place: number) => Promise<unknown>> = {
    commit: ({ topic, partition }, place) =>
      store.groups.commitOffsets({
        groupId: `group-${place % GROUPS}`,
        offsets: [{ topic, partition, offset: count }],
      }),
    leader(target) {
      target.epoch += 1;
      const leader = must(target.replicas[target.epoch % REPLICATION_FACTOR], 'as many replicas as the factor');
      return store.updateLeader(target.topic, target.partition, leader, target.epoch);
    },
    // All replicas stay in sync, so that each can still lead.
    inSync(target) {
      target.isr = target.isr.toReversed();
      return store.updateIsr(target.topic, target.partition, target.isr);
    },
    setting: ({ topic }) => store.updateTopic(topic, { config: { retentionMs: 3_600_000 + count } }),
    topic: () =>
      (lives += 1) % 2 === 1 ? store.createTopic(`brief-${lives}`, spec) : store.deleteTopic(`brief-${lives - 1}`),
  };
  const kinds = Object.entries(SHARES).flatMap(([kind, share]) =>
    Array<keyof typeof SHARES>(share).fill(kind as keyof typeof SHARES),
  );
  const random = createRandom(1);
  return () => {
    count += 1;
    const place = drawInteger(random, 0, partitions.length);
    const kind = must(kinds[drawInteger(random, 0, kinds.length)], 'a kind');
    return writes[kind](must(partitions[place], 'a partition'), place);
  };
}
