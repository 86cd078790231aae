/** The loads of `conclave bench ops`: each basic operation of the metadata store, reads, offset commits and a mix. */
import { must } from '../../src/base/errors/assert.ts';
import type { CallOptions, MetadataStore, PartitionInfo } from '../../src/index.ts';
import { leaderChanges, registerBrokers, type LeaderChanges } from '../load/leader-changes.ts';
import { mixedWrites } from '../load/mixed-writes.ts';
import type { Load } from './types.ts';

const SIZE = { topics: 100, partitionsEach: 100 };
const REPLICAS = [1, 2, 3];
const GROUPS = 200;
/** A run creates or deletes at most this many records, so that the state keeps about its size. */
const RECORDS_PER_RUN = 3_000;
const PARTITIONS_PER_RUN = 20_000;
const PARTITIONS_PER_BATCH = 10;
const FIRST_SPARE_BROKER = 1_000;
const PATIENT = { timeoutMs: 60_000 };

const filledStores = new WeakMap<MetadataStore, Promise<LeaderChanges>>();

/** Creates what all loads on a store share: six brokers, and 10,000 partitions. */
function fill(store: MetadataStore): Promise<LeaderChanges> {
  return filledStores.getOrInsertComputed(store, () =>
    registerBrokers(store).then(() => leaderChanges(store, 'topic', SIZE)),
  );
}

/** Visits all partitions in turn. `isOddVisit` alternates for each, so that every write changes something. */
function onPartitions(
  name: string,
  call: (store: MetadataStore, info: PartitionInfo, isOddVisit: boolean, sequence: number) => Promise<unknown>,
): Load<{ readonly partitions: readonly PartitionInfo[] }> {
  return {
    name,
    async setup({ store }) {
      await fill(store);
      // An earlier load may have changed the partitions.
      return { partitions: Object.values((await store.metadata(PATIENT)).partitions) };
    },
    operation({ store, state: { partitions } }, sequence) {
      const info = must(partitions[sequence % partitions.length], 'there are partitions');
      return call(store, info, Math.floor(sequence / partitions.length) % 2 === 0, sequence);
    },
  };
}

/** All replicas stay in sync, so that each can still lead. */
const reordered = (replicas: readonly number[], isOddVisit: boolean): readonly number[] =>
  isOddVisit ? replicas.toReversed() : replicas;

interface Records {
  create(store: MetadataStore, number: number, options?: CallOptions): Promise<unknown>;
  remove(store: MetadataStore, number: number, options?: CallOptions): Promise<unknown>;
}

/** The number of records that the current run has created or deleted. */
interface Count {
  done: number;
}

async function setUpCount({ store }: { readonly store: MetadataStore }): Promise<Count> {
  await fill(store);
  return { done: 0 };
}

function forRange(from: number, to: number, call: (number: number) => Promise<unknown>): Promise<unknown> {
  return Promise.all(Array.from({ length: to - from }, (_, position) => call(from + position)));
}

/** The records are deleted again after each run. */
function creating(name: string, records: Records): Load<Count> {
  return {
    name,
    setup: setUpCount,
    maxOperations: RECORDS_PER_RUN,
    isRepeatable: true,
    operation: ({ store, state }) => records.create(store, state.done++),
    async afterRun({ store, state }) {
      await forRange(0, state.done, (number) => records.remove(store, number, PATIENT));
      state.done = 0;
    },
  };
}

/** The records are created before each run. */
function deleting(name: string, records: Records): Load<Count> {
  return {
    name,
    setup: setUpCount,
    maxOperations: RECORDS_PER_RUN,
    isRepeatable: true,
    async beforeRun({ store, state }) {
      state.done = 0;
      await forRange(0, RECORDS_PER_RUN, (number) => records.create(store, number, PATIENT));
    },
    operation: ({ store, state }) => records.remove(store, state.done++),
    afterRun: ({ store, state }) =>
      forRange(state.done, RECORDS_PER_RUN, (number) => records.remove(store, number, PATIENT)),
  };
}

const BROKERS: Records = {
  create: (store, number, options) =>
    store.registerBroker({ id: FIRST_SPARE_BROKER + number, addr: `broker-${number}:9092` }, options),
  remove: (store, number, options) => store.unregisterBroker(FIRST_SPARE_BROKER + number, options),
};

const TOPICS: Records = {
  create: (store, number, options) =>
    store.createTopic(`brief-topic-${number}`, { partitions: 3, replicationFactor: 3 }, options),
  remove: (store, number, options) => store.deleteTopic(`brief-topic-${number}`, options),
};

/** Fills a topic that has no partitions yet. `call` gets the next `size` of them. */
function addingPartitions(
  name: string,
  size: number,
  call: (store: MetadataStore, next: () => Pick<PartitionInfo, 'topic' | 'partition' | 'replicas'>) => Promise<unknown>,
): Load<Count> {
  const topic = 'unassigned';
  return {
    name,
    setup: setUpCount,
    maxOperations: PARTITIONS_PER_RUN / size,
    isRepeatable: true,
    async beforeRun({ store, state }) {
      state.done = 0;
      await store.createTopic(topic, { partitions: PARTITIONS_PER_RUN, replicationFactor: 3, assignment: 'none' });
    },
    operation: ({ store, state }) => call(store, () => ({ topic, partition: state.done++, replicas: REPLICAS })),
    afterRun: ({ store }) => store.deleteTopic(topic, PATIENT),
  };
}

export const changingLeaders: Load<LeaderChanges> = {
  name: 'updateLeader',
  setup: ({ store }) => fill(store),
  operation: ({ state }) => state.call(),
};

const committingOffsets: Load = {
  ...onPartitions('commitOffsets', (store, { topic, partition }, _, offset) =>
    store.groups.commitOffsets({ groupId: `group-${offset % GROUPS}`, offsets: [{ topic, partition, offset }] }),
  ),
  // Deleting a topic searches the groups for its offsets, so these groups would slow the mix down.
  async teardown({ store }) {
    const groups = await store.groups.list(PATIENT);
    const own = groups.filter(({ groupId }) => /^group-\d+$/.test(groupId));
    await Promise.all(own.map(({ groupId }) => store.groups.delete(groupId, PATIENT)));
  },
};

const mix: Load<() => Promise<unknown>> = {
  name: 'mix',
  setup: ({ store }) => fill(store).then(() => mixedWrites(store)),
  operation: ({ state: write }) => write(),
};

/** Each is named after the method of the store that it calls. The mix comes last, since it adds 2,000 topics. */
export const storeLoads: readonly Load[] = [
  changingLeaders,
  onPartitions('updateIsr', (store, info, isOdd) =>
    store.updateIsr(info.topic, info.partition, reordered(info.isr, isOdd)),
  ),
  onPartitions('updateReplicas', (store, info, isOdd) =>
    store.updateReplicas(info.topic, info.partition, reordered(info.replicas, isOdd)),
  ),
  onPartitions('updatePartition', (store, info, isOdd) =>
    store.updatePartition(info.topic, info.partition, { isr: [...reordered(info.isr, isOdd)] }),
  ),
  addingPartitions('createPartition', 1, (store, next) => store.createPartition(next())),
  addingPartitions('createPartitions', PARTITIONS_PER_BATCH, (store, next) =>
    store.createPartitions(Array.from({ length: PARTITIONS_PER_BATCH }, next)),
  ),
  creating('createTopic', TOPICS),
  onPartitions('updateTopic', (store, { topic }, _, sequence) =>
    store.updateTopic(topic, { config: { retentionMs: 3_600_000 + sequence } }),
  ),
  deleting('deleteTopic', TOPICS),
  creating('registerBroker', BROKERS),
  onPartitions('updateBroker', (store, { replicas: [id = 1] }, _, sequence) =>
    store.updateBroker(id, { resources: { diskUsedBytes: 1 + sequence } }),
  ),
  deleting('unregisterBroker', BROKERS),
  onPartitions('getPartition', (store, { topic, partition }) => store.getPartition(topic, partition)),
  onPartitions('getPartition-local', (store, { topic, partition }) =>
    store.getPartition(topic, partition, { consistency: 'local' }),
  ),
  committingOffsets,
  mix,
];
