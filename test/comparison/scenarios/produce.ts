/** Producers write valid and flawed batches to topics with all the settings that judge or change a batch. */
import * as fc from 'fast-check';
import { CODECS } from '../../../src/kafka/protocol/compression.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import type { Sender } from '../../../src/kafka/protocol/record-batch.ts';
import { incrementalAlterConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import { initProducerId, produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { describeProducers } from '../../../src/kafka/protocol/schemas/transactions.ts';
import type { Clients } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { encode, FLAWS, PAST, type GivenBatch } from './shared/batches.ts';
import {
  ASSIGNMENTS,
  boundsOf,
  broker,
  byTopic,
  idOf,
  list,
  listOf,
  locate,
  move,
  place,
  PLACES,
  readAll,
  readEverything,
  remove,
  type Logs,
  type Place,
} from './shared/logs.ts';
import { createTopic } from './shared/topics.ts';

interface Sent {
  readonly sender: Sender;
  readonly batch: GivenBatch;
}

interface State extends Logs {
  readonly producerIds: number[];
  /** A record may then be too large, and a damaged frame would be the second flaw of its batch. */
  limitsRecords?: true;
  /** A large batch may then fill a segment here, since its blocks are not compressed. */
  lacksEncoder?: true;
  /** By producer and partition: the batches that were accepted. */
  readonly sent: Map<string, Sent[]>;
}

const TOPIC = 2;
const SET = 0;
const RECORD_LIMIT = 'max.decompressed.message.bytes';
const SEQUENCES = 2 ** 31;
const MIB = 2 ** 20;

function note(state: State, [name, value]: readonly [string, string]): void {
  if (name === RECORD_LIMIT) state.limitsRecords = true;
  if (['snappy', 'lz4', 'zstd'].includes(value)) state.lacksEncoder = true;
}

const setting = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.tuple(
      fc.constant('compression.type'),
      fc.constantFrom(...CODECS.map(({ name }) => name), 'producer'),
    ),
  },
  ...Object.entries({
    'cleanup.policy': ['compact', 'compact,delete', 'delete', ''],
    'max.message.bytes': ['70', '200', '1000', String(2 * MIB)],
    [RECORD_LIMIT]: ['10', '100'],
    'message.timestamp.type': ['LogAppendTime', 'CreateTime'],
    'message.timestamp.before.max.ms': ['3600000'],
    'message.timestamp.after.max.ms': ['10000000000000', '60000'],
    'min.insync.replicas': ['2', '4'],
    'segment.bytes': [String(MIB)],
  }).map(([name, values]) => fc.tuple(fc.constant(name), fc.constantFrom(...values))),
);

const message = fc.record({
  key: fc.constantFrom('k', 'l', 'm', '', null),
  size: mostly(fc.constantFrom(1, 5, 20, 150), -1, 0, 3_000),
  time: mostly(fc.nat(50), -7, 3 * PAST),
});

const batchWith = (flaws: fc.Arbitrary<GivenBatch['flaw']>): fc.Arbitrary<GivenBatch> =>
  fc.record({
    messages: fc.array(message, { minLength: 1, maxLength: 3 }),
    timestamp: mostly(fc.constantFrom(PAST, 'now' as const), -1, 0, 4 * PAST, 1_000 * PAST),
    codec: fc.constantFrom(0, 0, 0, 1, 2, 3, 4),
    flaw: flaws,
  });

/** What an idempotent producer does with its sequence number and its epoch. */
const turn = fc.oneof(
  { weight: 3, arbitrary: fc.constant('next') },
  {
    weight: 2,
    arbitrary: fc.constantFrom(
      'repeat',
      'repeatOld',
      'gap',
      'overlap',
      'newEpoch',
      'newEpochGap',
      'oldEpoch',
      'nearLimit',
    ),
  },
);

function nextOf(producerId: number, earlier: readonly Sent[], batch: GivenBatch, turn: string): Sent {
  const last = earlier.at(-1);
  const repeated = { repeat: last, repeatOld: earlier[0] }[turn];
  if (repeated !== undefined) return repeated;
  const epoch = last?.sender.producerEpoch ?? 1;
  const next = last === undefined ? 0 : last.sender.baseSequence + last.batch.messages.length;
  const turns: Record<string, [number, number]> = {
    gap: [epoch, next + 2],
    overlap: [epoch, Math.max(0, next - 1)],
    newEpoch: [epoch + 1, 0],
    newEpochGap: [epoch + 1, next + 1],
    oldEpoch: [epoch - 1, next],
    nearLimit: [epoch, SEQUENCES - 2],
  };
  const [producerEpoch, sequence] = turns[turn] ?? [epoch, next];
  return { batch, sender: { producerId, producerEpoch, baseSequence: sequence % SEQUENCES } };
}

interface Write {
  readonly version: number;
  readonly acks: number;
  readonly broker: number | null;
  readonly entries: readonly {
    readonly place: Place;
    readonly batch: GivenBatch;
    readonly producer: number | null;
    readonly turn: string;
  }[];
}

async function write(clients: Clients, { version, acks, ...given }: Write, state: State): Promise<void> {
  const { broker, located } = await locate(clients, given);
  const entries = located.map((entry) => {
    const key = `${entry.producer ?? ''} ${entry.place.join()}`;
    const earlier = state.sent.getOrInsert(key, []);
    const producerId = state.producerIds[entry.producer ?? -1];
    return {
      ...entry,
      earlier,
      sent: producerId === undefined ? null : nextOf(producerId, earlier, entry.batch, entry.turn),
    };
  });
  const topics = byTopic(entries, ({ batch, sent }, index) => ({
    index,
    records: encode(sent?.batch ?? batch, sent?.sender),
  }));
  const topicData = topics.map(({ name, partitions }) => ({
    name,
    topicId: version < 13 ? NO_UUID : idOf(state, name),
    partitionData: partitions,
  }));
  const response = await clients.ask(produce, version, { acks, timeoutMs: 30_000, topicData }, { broker });
  for (const { place, earlier, sent } of entries) {
    const own = response?.responses.filter(({ name, topicId }) =>
      version < 13 ? name === place[0] : topicId === idOf(state, place[0]),
    );
    const result = own?.flatMap(({ partitionResponses }) => partitionResponses).find(({ index }) => index === place[1]);
    if (result?.errorCode !== 0) continue;
    if (sent !== null && !earlier.includes(sent)) earlier.push(sent);
    if (acks === 1) await clients.until(async () => (await boundsOf(clients, place)).end > result.baseOffset);
  }
}

const version = versionOf(produce, 3);
const producer = fc.constantFrom(null, 0, 0, 1);

const valid = operation(
  14,
  fc.record({
    version,
    acks: mostly(fc.constantFrom(-1, -1, 1), 2, -2),
    broker,
    entries: listOf(fc.record({ place, batch: batchWith(fc.constant(null)), producer, turn })),
  }),
  write,
);

const flawed = operation(
  12,
  fc.record({
    version,
    acks: mostly(fc.constant(-1), 2),
    broker,
    entries: fc.tuple(fc.record({ place, batch: batchWith(fc.constantFrom(...FLAWS)), producer, turn })),
  }),
  async (clients, given, state: State) => {
    if (!state.limitsRecords || !/frame/i.test(given.entries[0].batch.flaw ?? '')) await write(clients, given, state);
  },
);

/** More batches than a partition remembers of one producer. */
const burst = operation(
  1,
  fc.record({ version, place, batch: batchWith(fc.constant(null)), count: fc.integer({ min: 4, max: 6 }) }),
  async (clients, { version, count, ...entry }, state: State) => {
    for (const turn of [...Array<string>(count).fill('next'), 'repeatOld']) {
      await write(clients, { version, acks: -1, broker: null, entries: [{ ...entry, producer: 0, turn }] }, state);
    }
  },
);

/** Around the default of `max.message.bytes`, and the smallest segment. */
const large = operation(
  1,
  fc.record({ version, place, size: fc.constantFrom(MIB - 100, MIB - 66, MIB), codec: fc.nat(1) }),
  async (clients, { version, place, size, codec }, state: State) => {
    if (state.lacksEncoder) return;
    const batch = { messages: [{ key: 'k', size, time: 0 }], timestamp: PAST, codec, flaw: null };
    await write(
      clients,
      { version, acks: -1, broker: null, entries: [{ place, batch, producer: null, turn: 'next' }] },
      state,
    );
  },
);

/** The broker does not respond, and closes the connection after an error. */
const withoutAcks = operation(
  1,
  fc.record({
    version: fc.integer({ min: 3, max: 12 }),
    place,
    batch: batchWith(mostly(fc.constant(null), 'checksum' as const)),
  }),
  async (clients, { version, place, batch }) => {
    const { leader, end } = await boundsOf(clients, place);
    const topicData = [
      { name: place[0], topicId: NO_UUID, partitionData: [{ index: place[1], records: encode(batch) }] },
    ];
    const pending = await clients.begin(
      produce,
      version,
      { acks: 0, timeoutMs: 30_000, topicData },
      { broker: leader },
    );
    if ((await pending.poll()) === 'waiting')
      await clients.until(async () => (await boundsOf(clients, place)).end > end);
    pending.close();
  },
);

const producers = operation(
  3,
  fc.record({ broker, entries: listOf(fc.record({ place: mostly(place, ['@a b', 0] as const) })) }),
  async (clients, given) => {
    const { broker, located } = await locate(clients, given);
    const topics = byTopic(located, (_, partition) => partition).map(({ name, partitions }) => ({
      name,
      partitionIndexes: partitions,
    }));
    await clients.ask(describeProducers, 0, { topics }, { broker });
  },
);

/** Reads at once, so that a later difference in the sequence cannot hide how the batch was stored. */
const roundTrip = operation(
  3,
  fc.record({ place: fc.constantFrom(...PLACES), batch: batchWith(fc.constant(null)) }),
  async (clients, entry, state: State) => {
    await write(
      clients,
      { version: 9, acks: -1, broker: null, entries: [{ ...entry, producer: null, turn: 'next' }] },
      state,
    );
    await readAll(clients, entry.place);
  },
);

/** Every flaw with one codec. Only a kept script has this step. */
const everyFlaw = operation(0, fc.nat(CODECS.length - 1), async (clients, codec, state: State) => {
  for (const flaw of FLAWS) {
    const batch = {
      messages: [
        { key: 'k', size: 20, time: 0 },
        { key: 'l', size: 5, time: 3 },
      ],
      timestamp: PAST,
      codec,
      flaw,
    };
    await write(
      clients,
      { version: 9, acks: -1, broker: null, entries: [{ place: ['@b', 0], batch, producer: null, turn: 'next' }] },
      state,
    );
  }
});

const change = operation(
  3,
  fc.tuple(fc.constantFrom('@a', '@b'), setting),
  (clients, [resourceName, [name, value]], state: State) => {
    note(state, [name, value]);
    const resources = [{ resourceType: TOPIC, resourceName, configs: [{ name, value, configOperation: SET }] }];
    return clients.ask(incrementalAlterConfigs, 1, { resources, validateOnly: false });
  },
);

const settings = fc.array(setting, { maxLength: 3 });

const start = operation(0, fc.tuple(settings, settings), async (clients, given, state: State) => {
  const { ids, producerIds } = state;
  for (const each of given.flat()) note(state, each);
  for (const [at, [name, assignment]] of Object.entries(ASSIGNMENTS).entries()) {
    // Neither retention nor compaction may begin at a time of its own.
    const still = { 'retention.ms': '-1', 'min.compaction.lag.ms': String(2 ** 50) };
    ids.set(name, await createTopic(clients, name, assignment, { ...still, ...Object.fromEntries(given[at] ?? []) }));
  }
  for (const each of PLACES) await boundsOf(clients, each);
  while (producerIds.length < 2) {
    const { producerId } = await clients.look(initProducerId, 4, {
      transactionalId: null,
      transactionTimeoutMs: 1_000,
    });
    clients.observe('producer', { producerId });
    producerIds.push(producerId);
  }
});

export const scenarios = [
  defineScenario<State>({
    name: 'produce',
    state: () => ({ ids: new Map(), producerIds: [], sent: new Map() }),
    operations: {
      start,
      roundTrip,
      everyFlaw: everyFlaw,
      valid,
      flawed,
      burst,
      large,
      withoutAcks,
      producers,
      change,
      list: { ...list, weight: 3 },
      remove: { ...remove, weight: 1 },
      move: { ...move, weight: 1 },
      readEverything,
    },
    opening: ['start', 'roundTrip'],
    closing: ['readEverything'],
    length: [10, 30],
    recordedSeeds: 20,
  }),
];
