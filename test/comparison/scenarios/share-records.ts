/** Share sessions, locks, acknowledgements and start offsets, on one partition. */
import * as fc from 'fast-check';
import { must } from '../../../src/base/errors/assert.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import * as operators from '../../../src/kafka/protocol/schemas/operators.ts';
import { produce } from '../../../src/kafka/protocol/schemas/records.ts';
import * as apis from '../../../src/kafka/protocol/schemas/share-records.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { encode } from './shared/batches.ts';
import { createTopic, TIMEOUT_MS } from './shared/topics.ts';

const GROUP_RESOURCE = 32;
const GAP = 0;
const ACCEPT = 1;
const RELEASE = 2;
const REJECT = 3;
const RENEW = 4;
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
const start = operation(0, fc.integer({ min: 2, max: 5 }), async (clients, limit, state: State) => {
  state.topicId = await createTopic(clients, '@a', [[1]]);
  const settings = { 'share.record.lock.duration.ms': '60000', 'share.delivery.count.limit': String(limit) };
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }));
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

/** Acknowledges the first range of `held`, whole with one type, or offset by offset. */
function requestOf({ topicId }: State, { memberId, epoch }: Session, held: Session['held'], types: readonly number[]) {
  const acknowledgementBatches = held.slice(0, Math.sign(types.length)).map((range) => {
    const length = types.length === 1 ? 1 : range.lastOffset - range.firstOffset + 1;
    return { ...range, acknowledgeTypes: Array.from({ length }, (_, at) => types[at % types.length] ?? ACCEPT) };
  });
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
  return { groupId, memberId, shareSessionEpoch: epoch, topics };
}

const member = fc.integer({ min: 0, max: 1 });
const sessionAt = (state: State, at: number): Session => must(state.sessions[at], 'a session');
const size = fc.constantFrom(1, 2, 3, 500, 500);
const fetchPlan = fc.record({
  at: member,
  version: versionOf(apis.shareFetch),
  limits: fc.record({ maxRecords: size, batchSize: size, shareAcquireMode: fc.constantFrom(0, 1) }),
  // In Kafka a release would race with the fetch of the same request.
  types: fc.array(fc.constantFrom(ACCEPT, REJECT), { maxLength: 1 }),
});

/** Each gets a message, so that it need not wait in vain. */
const fetch = operation(6, fetchPlan, async (clients, { at, version, limits, types }, state: State) => {
  await write.run(clients, 1 as never, state);
  const session = sessionAt(state, at);
  const request = {
    ...requestOf(state, session, session.held.splice(0, types.length), types),
    ...limits,
    shareAcquireMode: version < 2 ? 0 : limits.shareAcquireMode,
    maxWaitMs: 20_000,
    minBytes: 1,
    forgottenTopicsData: [],
  };
  const response = await clients.ask(apis.shareFetch, version, request, { client: session.memberId });
  session.epoch += 1;
  const acquired = response?.responses[0]?.partitions[0]?.acquiredRecords ?? [];
  session.held.push(...acquired.map(({ firstOffset, lastOffset }) => ({ firstOffset, lastOffset })));
});

const acknowledgePlan = fc.record({
  at: member,
  version: versionOf(apis.shareAcknowledge),
  types: fc.array(mostly(fc.constantFrom(ACCEPT, RELEASE, RELEASE, REJECT, RENEW), GAP, 9), {
    minLength: 1,
    maxLength: 3,
  }),
  flaw: mostly(fc.constant('none'), 'wrong epoch', "the other's messages", 'closes'),
});

const acknowledge = operation(7, acknowledgePlan, async (clients, { at, version, types, flaw }, state: State) => {
  const session = sessionAt(state, at);
  const held = flaw === "the other's messages" ? sessionAt(state, 1 - at).held : session.held.splice(0, 1);
  if (held.length === 0) return;
  const isRenewAck = version >= 2 && types.includes(RENEW);
  const shareSessionEpoch = flaw === 'closes' ? -1 : session.epoch + Number(flaw === 'wrong epoch');
  const request = { ...requestOf(state, session, held, types), shareSessionEpoch, isRenewAck };
  const response = await clients.ask(apis.shareAcknowledge, version, request, { client: session.memberId });
  if (response?.errorCode !== 0) return;
  if (flaw === 'closes') {
    session.epoch = 0;
    session.held = [];
  } else session.epoch += 1;
});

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
    length: [10, 24],
    share: 5,
    recordedSeeds: 6,
  }),
];
