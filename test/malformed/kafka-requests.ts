/**
 * Generates Kafka requests from the tables of their fields: plausible ones, ones with extreme values, and huge ones.
 */
import { gzipSync } from 'node:zlib';
import type { Api } from '../../src/kafka/protocol/api.ts';
import { NO_UUID, type Field, type Fields, type ScalarType } from '../../src/kafka/protocol/fields.ts';
import { writeRequest } from '../../src/kafka/protocol/frames.ts';
import { HEADER_BYTES, rewriteBatch } from '../../src/kafka/protocol/record-batch.ts';
import { batchOf } from '../../src/kafka/protocol/records.ts';
import { MAX_REQUEST_ENTRIES, MAX_REQUEST_ITEMS } from '../../src/kafka/protocol/request-limits.ts';
import { createRandom, drawChance, drawInteger, type Random } from '../../src/base/random/random.ts';
import { mutateBytes, pick } from './mutate-bytes.ts';

const EXTREMES: Readonly<Record<ScalarType, readonly unknown[]>> = {
  bool: [false, true],
  int8: [0, 1, 2, 3, 4, 32, -1, 127, -128],
  int16: [0, 1, 2, -1, -2, 32_767, -32_768],
  uint16: [0, 1, 65_535],
  int32: [0, 1, 2, -1, -2, 100_000, 2 ** 31 - 1, -(2 ** 31)],
  int64: [0, 1, -1, -2, -3, -7, 2 ** 53 - 1, 2 ** 53, 2 ** 63, -(2 ** 63)],
  float64: [1e9, 1, 0, -1, 0.5, NaN, Infinity],
  uuid: [NO_UUID, '_____________________w'],
  string: [
    'a',
    '1',
    '',
    ' ',
    '..',
    'a/b',
    '__proto__',
    'constructor',
    '\0',
    '(a*)*b',
    'n'.repeat(200),
    'x'.repeat(32_767),
    'é'.repeat(16_384),
  ],
  bytes: [0, 8, 1, 60, 61, 70_000].flatMap((length) => [Buffer.alloc(length), Buffer.alloc(length, 0xff)]),
};

/** Values that pass the first checks of a handler, by the path of the field. The first match counts. */
const PLAUSIBLE: readonly (readonly [RegExp, readonly unknown[]])[] = [
  [/(configs.name|configurationKeys)$/, ['retention.ms', 'segment.bytes', 'segment.ms', 'cleanup.policy']],
  [/configs.value$/, ['1000', '-1', 'compact']],
  [/protocols.name$|protocolName$|serverAssignor$/, ['range']],
  [/^CreateTopics.topics.name$/, ['a', 'b', 'c']],
  [/(\.name|\.topic|[tT]opicNames?|resourceName)$/, ['plain', 'compacted']],
  [/^ConsumerGroup.*groupIds?$/, ['consumers']],
  [/(groupId|groups|groupsNames)$/, ['group']],
  [/transactionalIds?$/, ['transaction']],
  [/memberId$/, ['', 'member']],
  [/protocolType$/, ['consumer']],
  [/entityType$/, ['client-id']],
  [/ops.key$/, ['producer_byte_rate']],
  [/principal$/, ['User:ANONYMOUS']],
  [/host$/, ['*']],
  [/(resourceType|permissionType|operation|TypeFilter)$/, [2, 2, 3, 4]],
  [/PatternType$/, [3, 4]],
  [/(acks|numPartitions|replicationFactor|generationId\w*)$/, [-1, 1]],
  [/(LeaderEpoch|lastFetchedEpoch|InitProducerId.producer\w+)$/, [-1]],
  [/sessionId$/, [0]],
  [/(brokerIds|replicas)$/, [1]],
  [/count$/, [3, 4]],
  [/(axBytes|iterations|\.timeoutMs|transactionTimeoutMs)$/, [5_000]],
  [/Ms$/, [20, 50]],
];

/** Fields whose values only the broker can make up. */
const LEARNED = ['topicId', 'memberId', 'generationId', 'memberEpoch', 'producerId', 'producerEpoch'];

export class RequestGenerator {
  readonly #random: Random;
  readonly #learned = new Map<string, unknown>();
  #version = 0;
  #extremeRate = 0;
  /** The length of the one long list that the request may still get. */
  #flood = 0;

  constructor(seed: number) {
    this.#random = createRandom(seed);
  }

  /** Keeps the ids of a successful response for later requests. */
  learn(response: unknown): void {
    if (typeof response !== 'object' || response === null || response instanceof Uint8Array) return;
    if ('errorCode' in response && response.errorCode !== 0) return;
    for (const [name, value] of Object.entries(response)) {
      if (!LEARNED.includes(name)) this.learn(value);
      else if (value !== NO_UUID && value !== -1) this.#learned.set(name, value);
    }
  }

  /** Returns a frame without its length. */
  frame(api: Api, version: number, isFlood: boolean): Uint8Array {
    this.#version = version;
    this.#extremeRate = pick(this.#random, [0, 0.1, 0.1, 0.5]);
    this.#flood = isFlood ? pick(this.#random, [5_000, 20_000, MAX_REQUEST_ITEMS - 100]) : 0;
    const request = this.#structure(api.requestFields, api.name);
    const frame = Buffer.concat(writeRequest(api, version, request as never)).subarray(4);
    return !isFlood && drawChance(this.#random, 0.15) ? mutateBytes(this.#random, frame, frame) : frame;
  }

  #structure(fields: Fields, path: string): Record<string, unknown> {
    const present = Object.entries(fields).filter(
      ([, { since, until }]) => since <= this.#version && this.#version <= until,
    );
    return Object.fromEntries(present.map(([name, field]) => [name, this.#field(field, `${path}.${name}`)]));
  }

  #field({ kind, nullable, members = {}, element }: Field<unknown>, path: string): unknown {
    if (nullable && drawChance(this.#random, kind === 'string' ? 0.5 : 0.1)) return null;
    if (kind === 'structure') return this.#structure(members, path);
    return kind === 'list' ? this.#list(members, element, path) : this.#scalar(kind, path);
  }

  #list(members: Fields, element: ScalarType | undefined, path: string): unknown[] {
    const item = (): unknown => (element === undefined ? this.#structure(members, path) : this.#scalar(element, path));
    if (this.#flood === 0) return Array.from({ length: pick(this.#random, [0, 1, 1, 1, 2, 3]) }, item);
    const hasLists = Object.values(members).some((member) => member.kind === 'list');
    if (hasLists && drawChance(this.#random, 0.5)) return [item()];
    const isOutermost = path.split('.').length === 2;
    const length = isOutermost ? Math.min(this.#flood, MAX_REQUEST_ENTRIES) : this.#flood;
    // Long strings in every item would only exceed the size of a frame.
    this.#flood = 0;
    this.#extremeRate = 0;
    const first = item();
    const isRepeated = drawChance(this.#random, 0.5);
    return Array.from({ length }, (_, place) => (isRepeated ? first : numbered(first, place)));
  }

  #scalar(type: ScalarType, path: string): unknown {
    const random = this.#random;
    if (drawChance(random, this.#extremeRate)) return pick(random, EXTREMES[type]);
    if (path.endsWith('.records')) return this.#batch();
    const usual = pick(random, PLAUSIBLE.find(([pattern]) => pattern.test(path))?.[1] ?? EXTREMES[type].slice(0, 2));
    return drawChance(random, 0.7) ? (this.#learned.get(path.slice(path.lastIndexOf('.') + 1)) ?? usual) : usual;
  }

  /** The checksum is right, so the broker looks at what it covers. */
  #batch(): Uint8Array {
    const random = this.#random;
    const count = drawInteger(random, 1, 4);
    const messages = Array.from({ length: count }, () => ({
      key: pick(random, ['a', 'b', 'c', null]),
      value: pick(random, ['v', null]),
    }));
    const producer = {
      producerId: Number(this.#learned.get('producerId') ?? 1),
      producerEpoch: Number(this.#learned.get('producerEpoch') ?? 0),
      baseSequence: 0,
      isTransactional: drawChance(random, 0.5),
    };
    const batch = batchOf(messages, drawChance(random, 0.3) ? producer : {});
    // The attributes, offsets, timestamps and producer begin at byte 21.
    if (drawChance(random, 0.2)) batch[drawInteger(random, 21, HEADER_BYTES)] = drawInteger(random, 0, 256);
    if (drawChance(random, 0.2)) batch.writeBigInt64BE(pick(random, [-1n, 2n ** 63n - 1n]), pick(random, [27, 35]));
    if (drawChance(random, 0.2)) batch[drawInteger(random, HEADER_BYTES, batch.length)] = drawInteger(random, 0, 256);
    const records = batch.subarray(HEADER_BYTES);
    const compression = drawInteger(random, 0, drawChance(random, 0.2) ? 8 : 2);
    return rewriteBatch(batch, compression === 1 ? gzipSync(records) : records, {
      count,
      compression,
      deleteHorizonMs: null,
    });
  }
}

/** Makes the items of a long list differ in their names or partitions. */
function numbered(item: unknown, place: number): unknown {
  if (typeof item === 'string') return `${item}${place}`;
  if (typeof item !== 'object' || item === null) return item;
  const varied = Object.entries(item).map(([name, value]: [string, unknown]) => {
    if (/^(index|partition|partitionIndex)$/.test(name)) return [name, place];
    return [name, /^(name|topic|resourceName|groupId|memberId)$/.test(name) ? numbered(value, place) : value];
  });
  return Object.fromEntries(varied);
}
