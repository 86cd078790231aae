/**
 * The operations of other scenarios while a broker is down: partitions are offline or below `min.insync.replicas`, and
 * coordinators have moved.
 */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { describeProducers } from '../../../src/kafka/protocol/schemas/transactions.ts';
import { defineScenario, operation, versionOf, type Operation, type Scenario } from '../scenario.ts';
import { scenarios as fetching } from './fetch.ts';
import { scenarios as groups } from './groups.ts';
import { encode, PAST } from './shared/batches.ts';
import { join, sync } from './shared/classic-operations.ts';
import { findCoordinators } from './shared/group-lookups.ts';
import type { GroupState } from './shared/group-members.ts';
import { broker, idOf, PLACES, type Logs } from './shared/logs.ts';
import {
  awaitReplicas,
  createLaidOut,
  isWritable,
  layoutOf,
  placeCoordinator,
  restartBroker,
  stopBroker,
  type Minimums,
} from './shared/outage-operations.ts';
import { addPartitions, awaitOutcome, sender, type Producing } from './shared/producers.ts';
import { ownPartitions, TIMEOUT_MS } from './shared/topics.ts';
import { scenarios as topics } from './topics.ts';
import { scenarios as transactionOffsets } from './transaction-offsets.ts';
import { scenarios as transactions } from './transactions.ts';

interface Degraded {
  readonly minimums: Minimums;
}

interface Variant<State> extends Pick<Scenario, 'opening' | 'closing'> {
  /** They are added to those of the healthy scenario, or replace them. */
  readonly operations: Readonly<Record<string, Operation<State & Degraded>>>;
  /** The operations that cannot work while a broker is down. */
  readonly without?: readonly string[];
}

const HEALTHY = [...fetching, ...groups, ...topics, ...transactionOffsets, ...transactions];
const KAFKA_SETTINGS = {
  // A broker can register again only when its earlier session has expired.
  'broker.session.timeout.ms': 6_000,
  'broker.heartbeat.interval.ms': 300,
  // Members send no heartbeats while their run waits for the others.
  'group.consumer.session.timeout.ms': 600_000,
  'group.consumer.max.session.timeout.ms': 600_000,
};
const nothing = fc.constant(null);

const stop = operation(0, nothing, (clients, _, { minimums }: Degraded) => stopBroker(clients, minimums));
const restart = operation(0, nothing, async (clients, _, { minimums }: Degraded) => {
  await restartBroker(clients);
  await awaitReplicas(clients, minimums);
});

function degraded<State>(name: string, { operations, without = [], opening, closing }: Variant<State>): Scenario {
  const healthy = must(
    HEALTHY.find((each) => each.name === name),
    `the scenario ${name}`,
  );
  const kept = Object.entries(healthy.operations).filter(([each]) => !without.includes(each));
  return defineScenario<State & Degraded>({
    name: `degraded-${name}`,
    state: () => Object.assign(healthy.state() as State & object, { minimums: new Map() }),
    operations: { ...Object.fromEntries(kept), stop, restart, ...operations },
    opening,
    closing,
    length: [8, 20],
    recordedSeeds: 5,
    stopsBroker: true,
    kafkaSettings: KAFKA_SETTINGS,
  });
}

const writes = fc.record({
  version: versionOf(produce, 3),
  broker,
  acks: fc.constantFrom(1, -1),
  place: fc.constantFrom(...PLACES),
});

const records = degraded<Logs>('fetch', {
  operations: {
    start: operation(0, fc.tuple(layoutOf(3), layoutOf(1)), async (clients, [a, b], { ids, minimums }) => {
      ids.set('@a', await createLaidOut(clients, '@a', a, minimums));
      ids.set('@b', await createLaidOut(clients, '@b', b, minimums));
    }),
    produce: operation(14, writes, async (clients, { version, broker, acks, place: [name, index] }, state) => {
      const records = encode({ messages: [{ key: 'k', size: 1, time: 0 }], timestamp: PAST, codec: 0, flaw: null });
      const topicData = [{ name, topicId: idOf(state, name), partitionData: [{ index, records }] }];
      const route = { broker: broker ?? (await clients.leaderOf(name, index)) };
      await clients.ask(produce, version, { acks, timeoutMs: TIMEOUT_MS, topicData }, route);
      await awaitReplicas(clients, state.minimums, [name, index]);
    }),
    describeProducers: operation(1, fc.constantFrom(...PLACES), async (clients, [name, index]) => {
      const route = { broker: await clients.leaderOf(name, index) };
      await clients.ask(describeProducers, 0, { topics: [{ name, partitionIndexes: [index] }] }, route);
    }),
  },
  without: ['changeLeader', 'replace'],
  opening: ['start', 'write', 'write', 'produce', 'stop'],
  closing: ['readEverything', 'restart', 'readEverything'],
});

const administration = degraded<Map<string, string>>('topics', {
  operations: {
    start: operation(0, fc.tuple(layoutOf(2), layoutOf(2)), async (clients, [a, b], ids) => {
      ids.set('@a', await createLaidOut(clients, '@a', a, ids.minimums));
      ids.set('@b', await createLaidOut(clients, '@b', b, ids.minimums));
    }),
  },
  opening: ['start', 'stop'],
  closing: ['describeAll', 'restart', 'describeAll'],
});

type Transacting = Producing & Degraded & { topicId: string };

const transactionOperations = {
  create: operation(
    0,
    fc.tuple(layoutOf(2), fc.boolean()),
    async (clients, [layout, isClassic], state: Transacting) => {
      Object.assign(state, { isClassic, topicId: await createLaidOut(clients, '@t', layout, state.minimums) });
    },
  ),
  stop: operation(0, nothing, async (clients, _, state: Transacting) => {
    await stopBroker(clients, state.minimums);
    // The last request was sent to a coordinator that may have stopped.
    state.repeat = () => Promise.resolve();
    state.unwritable = (await ownPartitions(clients)).filter((each) => !isWritable(each, state.minimums));
  }),
  restart: operation(0, nothing, async (clients, _, state: Transacting) => {
    await restartBroker(clients);
    state.unwritable = [];
    for (const producer of state.producers) await awaitOutcome(clients, state, producer);
    await awaitReplicas(clients, state.minimums);
  }),
};

const messages = degraded<Transacting>('transactions', {
  operations: { ...transactionOperations, placeCoordinator: placeCoordinator('@x') },
  without: ['changeLeader'],
  opening: ['placeCoordinator', 'create', 'startAll', 'write', 'end', 'write', 'write', 'stop'],
  closing: ['describe', 'readAll', 'restart', 'describe', 'readAll'],
});

const offsets = degraded<Transacting>('transaction-offsets', {
  operations: {
    ...transactionOperations,
    placeCoordinator: placeCoordinator('@g', '@x'),
    add: operation(4, fc.tuple(sender, fc.nat(1)), (clients, [by, partition], state) =>
      addPartitions(clients, state, { by, version: 3 }, [{ name: '@t', partitions: [partition] }]),
    ),
  },
  opening: ['placeCoordinator', 'create', 'startAll', 'commit', 'add', 'stop'],
  closing: ['end', 'fetchOffsets', 'describeGroup', 'restart', 'describe', 'fetchOffsets'],
});

const groupOperations = {
  placeCoordinator: placeCoordinator('@g'),
  findCoordinators,
  createTopics: operation(
    0,
    fc.tuple(layoutOf(3), layoutOf(2)),
    async (clients, [a, b], { topicIds, minimums }: GroupState & Degraded) => {
      topicIds['@a'] = await createLaidOut(clients, '@a', a, minimums);
      topicIds['@b'] = await createLaidOut(clients, '@b', b, minimums);
    },
  ),
};

const classicGroups = degraded<GroupState>('classic-groups', {
  operations: {
    ...groupOperations,
    // Kafka stores a classic group only when its rebalance is complete.
    form: operation(0, fc.boolean(), async (clients, isStatic, state) => {
      const member = must(state.classic[0], 'a member');
      if (isStatic) member.instanceId = 'i0';
      await join(clients, state, member);
      await sync(clients, state, member);
    }),
  },
  opening: ['placeCoordinator', 'createTopics', 'form', 'commit', 'stop'],
  closing: ['readAll'],
});

const consumerGroups = degraded<GroupState>('consumer-groups', {
  operations: groupOperations,
  opening: ['placeCoordinator', 'createTopics', 'startConsumer', 'startConsumer', 'beat', 'commit', 'stop'],
  closing: ['readAll'],
});

export const scenarios = [records, administration, messages, offsets, classicGroups, consumerGroups];
