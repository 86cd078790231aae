/** Share sessions, locks, acknowledgements and start offsets, on one partition. */
import fc from 'fast-check';
import { must } from '../../../src/assert.js';
import { NO_UUID } from '../../../src/kafka/protocol/fields.js';
import { incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.js';
import * as operators from '../../../src/kafka/protocol/schemas/operators.js';
import { produce } from '../../../src/kafka/protocol/schemas/records.js';
import * as apis from '../../../src/kafka/protocol/schemas/share-records.js';
import type { Clients } from '../clients.js';
import { defineScenario, mostly, operation, versionOf } from '../scenario.js';
import { encode } from './shared/batches.js';
import { createTopic, TIMEOUT_MS } from './shared/topics.js';

const GROUP_RESOURCE = 32;
const [ACCEPT, RELEASE, REJECT] = [1, 2, 3];
const groupId = '@g';

interface Session {
  readonly memberId: string;
  epoch: number;
  held: { readonly firstOffset: number; readonly lastOffset: number }[];
}

interface State {
  topicId: string;
  readonly sessions: readonly Session[];
}

const toCoordinator = async (clients: Clients) => ({ broker: await clients.coordinatorOf('group', groupId) });

/** Setting the start offset creates the group. */
const start = operation(0, fc.constant(null), async (clients, _, state: State) => {
  state.topicId = await createTopic(clients, '@a', [[1]]);
  const configs = [{ name: 'share.record.lock.duration.ms', value: '60000', configOperation: 0 }];
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configs }];
  await clients.ask(incrementalAlterConfigs, 1, { resources, validateOnly: false });
  const topics = [
    { topicName: '@a', partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, startOffset: 0 })) },
    { topicName: '@missing', partitions: [{ partitionIndex: 0, startOffset: 0 }] },
  ];
  await clients.ask(apis.alterShareGroupOffsets, 0, { groupId, topics }, await toCoordinator(clients));
});

const write = operation(4, fc.integer({ min: 1, max: 4 }), (clients, length) => {
  const messages = Array.from({ length }, () => ({ key: null, size: 1, time: 0 }));
  const records = encode({ messages, timestamp: 'now', codec: 0, flaw: null });
  const topicData = [{ name: '@a', topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
  return clients.ask(produce, 9, { transactionalId: null, acks: -1, timeoutMs: TIMEOUT_MS, topicData });
});

function requestOf({ topicId }: State, { memberId, epoch, held }: Session, type: number | null) {
  const acknowledgementBatches =
    type === null ? [] : held.splice(0, 1).map((range) => ({ ...range, acknowledgeTypes: [type] }));
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
  return { groupId, memberId, shareSessionEpoch: epoch, topics };
}

const member = fc.integer({ min: 0, max: 1 });
const sessionAt = (state: State, at: number): Session => must(state.sessions[at], 'a session');

/** Each gets a message, so that it need not wait in vain. */
const fetch = operation(
  6,
  fc.tuple(member, versionOf(apis.shareFetch)),
  async (clients, [at, version], state: State) => {
    await write.run(clients, 1 as never, state);
    const session = sessionAt(state, at);
    const limits = { maxWaitMs: 20_000, minBytes: 1, maxRecords: 500, batchSize: 500, forgottenTopicsData: [] };
    const request = { ...requestOf(state, session, null), ...limits };
    const response = await clients.ask(apis.shareFetch, version, request, { client: session.memberId });
    session.epoch += 1;
    const acquired = response?.responses[0]?.partitions[0]?.acquiredRecords ?? [];
    session.held.push(...acquired.map(({ firstOffset, lastOffset }) => ({ firstOffset, lastOffset })));
  },
);

const acknowledge = operation(
  6,
  fc.tuple(
    member,
    versionOf(apis.shareAcknowledge),
    mostly(fc.constantFrom(ACCEPT, ACCEPT, RELEASE, REJECT), 9),
    mostly(fc.constant(0), 1),
  ),
  async (clients, [at, version, type, ahead], state: State) => {
    const session = sessionAt(state, at);
    if (session.held.length === 0) return;
    const request = { ...requestOf(state, session, type), shareSessionEpoch: session.epoch + ahead };
    const response = await clients.ask(apis.shareAcknowledge, version, request, { client: session.memberId });
    if (response?.errorCode === 0) session.epoch += 1;
  },
);

/** Kafka's start offset may trail once messages are acknowledged, so it is read before that. */
const describeOffsets = operation(0, fc.constant(null), async (clients) => {
  for (const [version, topics] of [
    [0, null],
    [1, [{ topicName: '@a', partitions: [0] }]],
  ] as const)
    await clients.ask(
      apis.describeShareGroupOffsets,
      version,
      { groups: [{ groupId, topics }] },
      await toCoordinator(clients),
    );
});

const deleteOffsets = operation(0, fc.constant(null), async (clients) => {
  const topics = ['@a', '@missing'].map((topicName) => ({ topicName }));
  await clients.ask(apis.deleteShareGroupOffsets, 0, { groupId, topics }, await toCoordinator(clients));
});

/** Only brokers may ask for the state of share partitions. */
const askForState = operation(0, fc.constant(null), async (clients, _, { topicId }: State) => {
  const partitions = [{ partition: 0, stateEpoch: 0, leaderEpoch: 0, startOffset: 0, stateBatches: [] }];
  for (const api of Object.values(operators).filter(({ name }) => name.includes('ShareGroupState'))) {
    for (let version = 0; version <= api.newest; version += 1) {
      const request = { groupId, topics: [{ topicId, partitions }] };
      await clients.ask(api as typeof operators.deleteShareGroupState, version, request, { user: '%alice' });
    }
  }
});

export const scenarios = [
  defineScenario<State>({
    name: 'share-records',
    state: () => ({ topicId: '', sessions: ['one', 'other'].map((memberId) => ({ memberId, epoch: 0, held: [] })) }),
    operations: { start, write, fetch, acknowledge, describeOffsets, deleteOffsets, askForState },
    opening: ['start', 'write', 'describeOffsets'],
    closing: ['deleteOffsets', 'askForState'],
    length: [8, 16],
    share: 5,
    recordedSeeds: 6,
  }),
];
