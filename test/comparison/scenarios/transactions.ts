/** Transactions with messages: both protocols, fencing, retries, timeouts, changes of leaders, and what readers see. */
import * as fc from 'fast-check';
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import { batchOf } from '../../../src/kafka/protocol/records.ts';
import { fetch, initProducerId, listOffsets, produce } from '../../../src/kafka/protocol/schemas/records.ts';
import {
  addOffsetsToTxn,
  addPartitionsToTxn,
  describeProducers,
  listTransactions,
} from '../../../src/kafka/protocol/schemas/transactions.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import {
  act,
  addGroup,
  addPartitions,
  brokerFor,
  claimOf,
  createProducers,
  describeAll,
  endTransaction,
  followsNewProtocol,
  initProducer,
  LONG_MS,
  producerOf,
  repeatLast,
  sender,
  SHORT_MS,
  startAll,
  starts,
  type Producing,
} from './shared/producers.ts';
import { createTopic, moveLeader, TIMEOUT_MS, UNKNOWN_ID } from './shared/topics.ts';

interface State extends Producing {
  topicId: string;
  /** The next sequence number, by identity and partition. */
  readonly sequences: Map<string, number>;
}

const name = '@t';
const partition = fc.constantFrom(0, 0, 1);
const topicsToAdd = fc.uniqueArray(
  fc.record({
    name: mostly(fc.constant(name), '@missing', '__consumer_offsets'),
    partitions: fc.array(mostly(partition, 2, -1), { maxLength: 2 }),
  }),
  { maxLength: 2, selector: (topic) => topic.name },
);

const writes = fc.record({
  by: sender,
  index: partition,
  count: fc.integer({ min: 1, max: 2 }),
  oldVersion: fc.oneof(fc.integer({ min: 3, max: 10 }), fc.constant(11)),
  newVersion: fc.constantFrom(12, 13),
  flaw: mostly(fc.constant(null), 'not added', 'not added', 'gap', 'outside', 'null id'),
});

const write = operation(14, writes, async (clients, { by, index, count, flaw, ...versions }, state: State) => {
  const isNew = followsNewProtocol(state, by);
  // The write of a hasty producer would race with its timeout.
  const isRace = producerOf(state, by).isHasty && by.identity !== 'previous' && by.identity !== 'older';
  if (isRace || (!isNew && flaw !== 'not added')) {
    await addPartitions(clients, state, { by, version: 3 }, [{ name, partitions: [index] }]);
  }
  const { transactionalId, ...identity } = claimOf(state, by);
  if ((isRace && isNew) || identity.producerEpoch < 0) return;
  const key = JSON.stringify([identity, index]);
  const baseSequence = (state.sequences.get(key) ?? 0) + (flaw === 'gap' ? 2 : 0);
  const values = Array.from({ length: count }, (_, place) => `value ${baseSequence + place}`);
  const records = batchOf(values, { ...identity, baseSequence, isTransactional: flaw !== 'outside' });
  const topicData = [{ name, topicId: state.topicId, partitionData: [{ index, records }] }];
  const request = { transactionalId: flaw === 'null id' ? null : transactionalId, acks: -1, timeoutMs: TIMEOUT_MS };
  await act(clients, state, by, async () => {
    const route = { broker: brokerFor(by, await clients.leaderOf(name, index)) };
    const version = isNew ? versions.newVersion : versions.oldVersion;
    const response = await clients.ask(produce, version, { ...request, topicData }, route);
    if (response?.responses[0]?.partitionResponses[0]?.errorCode !== ErrorCode.NONE) return;
    state.sequences.set(key, Math.max(state.sequences.get(key) ?? 0, baseSequence + count));
  });
});

function offsetsRequest(partitionIndex: number, isolationLevel: number, timestamp: number) {
  return { replicaId: -1, isolationLevel, topics: [{ name, partitions: [{ partitionIndex, timestamp }] }] };
}

const reads = fc.record({
  index: partition,
  isolationLevel: fc.constantFrom(1, 1, 1, 0),
  fetchOffset: fc.oneof(fc.constant(0), fc.nat(6)),
  partitionMaxBytes: fc.constantFrom(1e6, 1e6, 1),
  version: versionOf(fetch, 4),
  offsetsVersion: versionOf(listOffsets, 7),
  timestamp: fc.constantFrom(-1, -1, -1, -2, 0, 1_001),
});

async function read(clients: Clients, given: typeof reads extends fc.Arbitrary<infer G> ? G : never, state: State) {
  const { index, isolationLevel, fetchOffset, partitionMaxBytes } = given;
  const route = { broker: await clients.leaderOf(name, index) };
  const partitions = [{ partition: index, fetchOffset, partitionMaxBytes }];
  const topics = [{ topic: name, topicId: state.topicId, partitions }];
  const request = { maxWaitMs: 0, minBytes: 0, isolationLevel, topics, forgottenTopicsData: [] };
  await clients.ask(fetch, given.version, request, route);
  await clients.ask(listOffsets, given.offsetsVersion, offsetsRequest(index, isolationLevel, given.timestamp), route);
}

async function askProducers(clients: Clients, index: number): Promise<void> {
  const route = { broker: await clients.leaderOf(name, index) };
  await clients.ask(describeProducers, 0, { topics: [{ name, partitionIndexes: [index] }] }, route);
}

const STATES = ['Empty', 'Ongoing', 'CompleteCommit', 'CompleteAbort', 'PrepareEpochFence', 'Dead', 'ongoing'];
const filters = fc.record({
  version: versionOf(listTransactions),
  stateFilters: fc.array(fc.constantFrom(...STATES), { maxLength: 2 }),
  producers: fc.subarray([0, 1] as const),
  durationFilter: fc.constantFrom(-1, -1, LONG_MS),
  transactionalIdPattern: fc.constantFrom(null, null, '', '@x', '.*y', 'x', '('),
});

const operations = {
  create: operation(0, fc.constant(null), async (clients, _, state: State) => {
    state.topicId = await createTopic(clients, name, [
      [1, 2],
      [2, 3],
    ]);
  }),
  write,
  add: operation(
    2,
    fc.record({ by: sender, version: versionOf({ ...addPartitionsToTxn, newest: 3 }), topics: topicsToAdd }),
    (clients, given, state: State) => addPartitions(clients, state, given, given.topics),
  ),
  addGroup: operation(
    1,
    fc.record({ by: sender, version: versionOf(addOffsetsToTxn) }),
    (clients, given, state: State) => addGroup(clients, state, given),
  ),
  end: endTransaction(10),
  repeat: repeatLast(4),
  describe: describeAll(2),
  read: operation(3, reads, read),
  describeProducers: operation(1, partition, askProducers),
  readAll: operation(0, fc.constant(null), async (clients, _, state: State) => {
    const whole = { isolationLevel: 1, fetchOffset: 0, partitionMaxBytes: 1e6, timestamp: -1 } as const;
    for (const index of [0, 1] as const) {
      await read(clients, { ...whole, index, version: 12, offsetsVersion: 7 }, state);
      await askProducers(clients, index);
    }
  }),
};

const list = operation(2, filters, async (clients, { version, producers, ...filter }, state: State) => {
  const producerIdFilters = producers.map(
    (producer) => producerOf(state, { producer }).identities[0]?.producerId ?? -1,
  );
  const request = { ...filter, producerIdFilters };
  const lists = await Promise.all(
    clients.runningIds.map((broker) => clients.look(listTransactions, version, request, { broker })),
  );
  const transactionStates = lists.flatMap((each) => each.transactionStates);
  clients.observe(`ListTransactions ${version}`, { ...lists[0], transactionStates });
});

/** A new leader responds only once its followers have told it how far the log is committed. */
const changeLeader = operation(1, partition, async (clients, index) => {
  const endOf = async (): Promise<number | undefined> => {
    const route = { broker: await clients.leaderOf(name, index) };
    return (await clients.look(listOffsets, 7, offsetsRequest(index, 0, -1), route)).topics[0]?.partitions[0]?.offset;
  };
  const end = await endOf();
  await moveLeader(clients, name, index);
  await clients.until(async () => (await endOf()) === end);
});

const withoutTransactions = operation(1, starts(fc.constantFrom(-1, LONG_MS)), (clients, given, state: State) => {
  const request = { ...claimOf(state, given.by), transactionalId: null, transactionTimeoutMs: given.timeoutMs };
  return clients.ask(initProducerId, given.version, request);
});

const common = {
  state: (): State => ({ ...createProducers(), topicId: UNKNOWN_ID, sequences: new Map() }),
  opening: ['create', 'startAll'],
  closing: ['describe', 'readAll'],
};

export const scenarios = [
  defineScenario<State>({
    ...common,
    name: 'transactions',
    operations: {
      ...operations,
      startAll: startAll(LONG_MS),
      start: operation(3, starts(mostly(fc.constant(LONG_MS), 0, -1, 900_000, 900_001)), initProducer),
      list,
      changeLeader,
      withoutTransactions,
    },
    length: [8, 25],
    recordedSeeds: 14,
  }),
  defineScenario<State>({
    ...common,
    name: 'transaction-timeouts',
    operations: {
      ...operations,
      startAll: startAll(SHORT_MS),
      start: operation(6, starts(fc.constantFrom(SHORT_MS, SHORT_MS, LONG_MS)), initProducer),
    },
    length: [5, 14],
    share: 1,
    recordedSeeds: 6,
    kafkaSettings: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': 100 },
  }),
];
