/**
 * Consumers fetch with all their limits, with and without sessions, while logs grow, shrink and change their leaders.
 */
import * as fc from 'fast-check';
import type { ResponseOf } from '../../../src/kafka/protocol/api.ts';
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { deleteTopics } from '../../../src/kafka/protocol/schemas/administration.ts';
import { fetch, produce } from '../../../src/kafka/protocol/schemas/records.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { encode, PAST } from './shared/batches.ts';
import {
  ASSIGNMENTS,
  boundsOf,
  broker,
  byTopic,
  endOfEpoch,
  epochIn,
  idOf,
  knownEpoch,
  list,
  listOf,
  locate,
  logDirs,
  move,
  offsetIn,
  place,
  PLACES,
  position,
  readEverything,
  remove,
  type Logs,
  type Place,
} from './shared/logs.ts';
import { createTopic, TIMEOUT_MS } from './shared/topics.ts';

interface Session {
  id: number;
  epoch: number;
  readonly version: number;
  readonly broker: number;
}

interface State extends Logs {
  session: Session | null;
}

type GivenBy<Drawn> = Drawn extends fc.Arbitrary<infer Given> ? Given : never;

const MANY = 1_000_000;

const batch = fc.record({
  messages: fc.array(fc.record({ key: fc.constant('k'), size: fc.constantFrom(1, 30, 200), time: fc.nat(15) }), {
    minLength: 1,
    maxLength: 3,
  }),
  timestamp: fc.constantFrom(PAST, PAST + 15, PAST + 30, PAST + 45),
  codec: fc.constant(0),
  flaw: fc.constant(null),
});

const written = fc.record({
  place: fc.constantFrom(...PLACES, ...PLACES.slice(0, 1)),
  batches: fc.array(batch, { minLength: 1, maxLength: 3 }),
});

async function writeAll(clients: Clients, { place, batches }: GivenBy<typeof written>): Promise<void> {
  const broker = await clients.leaderOf(...place);
  for (const each of batches) {
    const topicData = [
      { name: place[0], topicId: NO_UUID, partitionData: [{ index: place[1], records: encode(each) }] },
    ];
    await clients.ask(produce, 9, { acks: -1, timeoutMs: TIMEOUT_MS, topicData }, { broker });
  }
}

const size = fc.oneof(
  { weight: 2, arbitrary: fc.constant(MANY) },
  { weight: 3, arbitrary: mostly(fc.constantFrom(1, 70, 150, 300, 600), 0, -1) },
);
/** `lastEpoch`: that of the last message that the consumer has read, counted back from the leader's. */
const entry = fc.record({
  place,
  position,
  knownEpoch,
  maxBytes: size,
  lastEpoch: mostly(fc.constantFrom(null, null, 0, 1), 2, -1),
});
const request = fc.record({
  version: versionOf(fetch, 4),
  broker,
  maxBytes: size,
  isolationLevel: fc.nat(1),
  entries: listOf(entry),
});

/** Without errors, which end the wait. */
const plainRequest = fc
  .tuple(
    request,
    fc.constantFrom(...PLACES.slice(0, 2)),
    fc.constantFrom('start', 'start', 'end'),
    fc.constantFrom(150, 300, 600, MANY),
  )
  .map(([given, place, side, maxBytes]): GivenBy<typeof request> => ({
    ...given,
    broker: null,
    maxBytes: MANY,
    entries: [{ place, position: [side, 0], knownEpoch: null, maxBytes, lastEpoch: null }],
  }));

/** A follower learns of a commit and of a new start a little later than the leader. */
async function awaitFollower(
  clients: Clients,
  broker: number,
  located: Awaited<ReturnType<typeof locate>>['located'],
): Promise<void> {
  for (const {
    place: [topic, partition],
    bounds,
  } of located) {
    if (bounds.leader === broker || !bounds.isr.includes(broker)) continue;
    const partitions = [{ partition, fetchOffset: bounds.end, partitionMaxBytes: 0 }];
    const request = {
      maxWaitMs: 0,
      minBytes: 0,
      topics: [{ topic, topicId: NO_UUID, partitions }],
      forgottenTopicsData: [],
    };
    await clients.until(async () => {
      const seen = (await clients.look(fetch, 12, request, { broker })).responses[0]?.partitions[0];
      return (
        seen?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ||
        (seen?.highWatermark === bounds.end && seen.logStartOffset === bounds.start)
      );
    });
  }
}

async function requestOf(
  clients: Clients,
  { maxBytes, isolationLevel, ...given }: GivenBy<typeof request>,
  state: Logs,
) {
  const { broker, located } = await locate(clients, given);
  await awaitFollower(clients, broker, located);
  const topics = byTopic(located, ({ bounds, position, knownEpoch, maxBytes, lastEpoch }, partition) => ({
    partition,
    fetchOffset: offsetIn(bounds, position),
    currentLeaderEpoch: epochIn(bounds, knownEpoch),
    lastFetchedEpoch: lastEpoch === null ? -1 : Math.max(-1, bounds.epoch - lastEpoch),
    partitionMaxBytes: maxBytes,
  }));
  const named = topics.map(({ name, partitions }) => ({ topic: name, topicId: idOf(state, name), partitions }));
  return {
    broker,
    message: { maxWaitMs: 0, minBytes: 1, maxBytes, isolationLevel, topics: named, forgottenTopicsData: [] },
  };
}

/** Clients rely on the order of a response, since the first partition may exceed the limits. */
function withOrder(response: ResponseOf<typeof fetch>): unknown {
  const order = response.responses.map(({ partitions }) =>
    partitions.map(({ partitionIndex }) => partitionIndex).join(),
  );
  return { ...response, order: order.join(' ') };
}

const read = operation(
  10,
  fc.record({ request, sessionId: mostly(fc.constant(0), -1, 77) }),
  async (clients, { request, sessionId }, state: State) => {
    const { broker, message } = await requestOf(clients, request, state);
    await clients.ask(fetch, request.version, { ...message, sessionId }, { broker, normalise: withOrder });
  },
);

/** Whether the broker waits, and whether a write or a change of the leader ends that. */
const wait = operation(
  4,
  fc.record({
    request: fc.oneof(request, plainRequest, plainRequest),
    minBytes: fc.constantFrom(0, 1, 70, 150, 300, 600, MANY),
    written: fc.option(written, { freq: 4 }),
  }),
  async (clients, { request, minBytes, written }, state: State) => {
    const { broker, message } = await requestOf(clients, request, state);
    const pending = await clients.begin(
      fetch,
      request.version,
      { ...message, minBytes, maxWaitMs: 120_000 },
      { broker, client: 'waiting' },
    );
    const first = request.entries.find(({ place }) => PLACES.some((each) => each.join() === place.join()))?.place;
    if ((await pending.poll()) === 'waiting' && written !== null) {
      await writeAll(clients, { place: first ?? written.place, batches: written.batches.slice(0, 1) });
      await awaitFollower(clients, broker, (await locate(clients, request)).located);
      await pending.poll();
    }
    pending.close();
  },
);

const open = operation(
  3,
  fc.record({ request, version: versionOf(fetch, 7) }),
  async (clients, { request, version }, state: State) => {
    const { broker, message } = await requestOf(
      clients,
      { ...request, version, broker: state.session?.broker ?? request.broker },
      state,
    );
    const response = await clients.ask(
      fetch,
      version,
      { ...message, sessionId: state.session?.id ?? 0, sessionEpoch: 0 },
      { broker, normalise: withOrder },
    );
    state.session = { id: response?.sessionId ?? 0, epoch: 1, version, broker };
  },
);

const goOn = operation(
  12,
  fc.record({
    request,
    named: fc.nat(2),
    forgotten: mostly<readonly Place[], readonly Place[]>(fc.constant([]), ...PLACES.map((each) => [each]), PLACES, [
      ['@none', 0] as const,
    ]),
    turn: mostly<string, string>(
      fc.constant('next'),
      'repeated',
      'skipped',
      'negative',
      'closes',
      'unknownId',
      'otherNaming',
    ),
  }),
  async (clients, { request, named, forgotten, turn }, state: State) => {
    const session = state.session ?? { id: 77, epoch: 1, version: 7, broker: 1 };
    const version = turn === 'otherNaming' ? (session.version < 13 ? 13 : 12) : session.version;
    const { broker, message } = await requestOf(
      clients,
      { ...request, version, broker: session.broker, entries: request.entries.slice(0, named) },
      state,
    );
    // The session may have partitions that the request does not name.
    await awaitFollower(
      clients,
      broker,
      (await locate(clients, { broker, entries: PLACES.map((place) => ({ place })) })).located,
    );
    const forgottenTopicsData = forgotten.map(([topic, partition]) => ({
      topic,
      topicId: idOf(state, topic),
      partitions: [partition],
    }));
    const sessionEpoch =
      { repeated: Math.max(1, session.epoch - 1), skipped: session.epoch + 1, negative: -2, closes: -1 }[turn] ??
      session.epoch;
    const ids = { sessionId: turn === 'unknownId' ? 77 : session.id, sessionEpoch };
    const response = await clients.ask(
      fetch,
      version,
      { ...message, ...ids, forgottenTopicsData },
      { broker, normalise: withOrder },
    );
    if (response?.errorCode === 0) session.epoch += 1;
  },
);

const settings = fc.record(
  {
    'segment.ms': fc.constantFrom('10', '25'),
    'index.interval.bytes': fc.constantFrom('0', '100'),
    'segment.index.bytes': fc.constantFrom('1024', '1024', '36'),
  },
  { requiredKeys: [] },
);

async function create(clients: Clients, name: keyof typeof ASSIGNMENTS, given: object, { ids }: State): Promise<void> {
  ids.set(name, await createTopic(clients, name, ASSIGNMENTS[name], { ...given, 'retention.ms': '-1' }));
  for (const each of PLACES) await boundsOf(clients, each);
}

const start = operation(0, settings, async (clients, given, state: State) => {
  state.hasSmallSegments = Object.keys(given).length > 0;
  await create(clients, '@a', given, state);
  await create(clients, '@b', {}, state);
});

/** Clients keep the id of the earlier topic, unless `learnsId`. */
const replace = operation(
  1,
  fc.record({ comesBack: fc.boolean(), learnsId: fc.boolean() }),
  async (clients, { comesBack, learnsId }, state: State) => {
    await clients.ask(deleteTopics, 5, { topicNames: ['@b'], topics: [], timeoutMs: TIMEOUT_MS });
    if (comesBack) await create(clients, '@b', {}, learnsId ? state : { ...state, ids: new Map() });
  },
);

export const scenarios = [
  defineScenario<State>({
    name: 'fetch',
    state: () => ({ ids: new Map(), session: null }),
    operations: {
      start,
      write: operation(10, written, writeAll),
      read,
      wait,
      open,
      goOn,
      list,
      remove,
      endOfEpoch,
      logDirs,
      changeLeader: move,
      replace,
      readEverything,
    },
    opening: ['start', 'write', 'write', 'write', 'wait', 'open'],
    closing: ['readEverything'],
    length: [10, 30],
    recordedSeeds: 25,
  }),
];
