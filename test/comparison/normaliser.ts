/**
 * Turns a response into JSON without what Apache Kafka itself does not repeat between two runs: generated ids, ports,
 * the time, and the order of lists that come from hash tables. It also drops what belongs to other runs.
 */
import { createHash } from 'node:crypto';
import { NO_UUID } from '../../src/kafka/protocol/fields.ts';
import { batchesIn, readHeader } from '../../src/kafka/protocol/record-batch.ts';
import { readStoredRecords } from '../../src/kafka/protocol/stored-records.ts';
import { isForeign, type Names } from './names.ts';

export type Json = string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json };

const UUID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
/** Fields whose value is random or depends on the machine, unless it says that there is none. */
const ARBITRARY = new Set([
  'port',
  'clusterId',
  'controllerId',
  'logDir',
  'documentation',
  'totalBytes',
  'usableBytes',
]);
const GENERATED_IDS = new Set(['topicId', 'producerId', 'sessionId']);
const NO_VALUE = new Set<unknown>([null, '', -1, NO_UUID]);
/** Lists of plain values whose order has a meaning. */
const ORDERED = new Set(['replicaNodes', 'replicas', 'oldStyleOffsets', 'synonyms']);
const MAX_SHOWN_BYTES = 80;
const CLOCK_TOLERANCE_MS = 1_000;

export class Normaliser {
  readonly #names: Names;
  readonly #startedAt = Date.now();
  /** The number of each generated id, in the order of their first appearance. */
  readonly #ids = new Map<string, Map<unknown, number>>();

  constructor(names: Names) {
    this.#names = names;
  }

  response(value: unknown): Json {
    return this.#value(value, '', 'response');
  }

  /** For printing. It keeps the order, and numbers no new ids. */
  request(value: unknown): Json {
    return this.#value(value, '', 'request');
  }

  #value(value: unknown, name: string, use: 'response' | 'order' | 'request'): Json {
    if (value instanceof Uint8Array) {
      return name === 'records' ? this.#batches(value, use) : this.#bytes(value);
    }
    if (Array.isArray(value)) return this.#list(value, name, use);
    if (typeof value !== 'object' || value === null) return this.#scalar(value as Json, name, use);
    // Only a version that Kafka 4 has dropped has `isDefault`.
    const fields = Object.entries(value).filter(([field, each]) => each !== undefined && field !== 'isDefault');
    // The messages of errors are compared apart, since Conclave's may go on.
    const hasFailed = fields.some(([field, each]) => /errorCode$|^batchIndex$/i.test(field) && each !== 0);
    const kept = fields.filter(
      ([field]) => !(hasFailed && /errorMessage$/i.test(field)) && !/.ErrorMessage$/.test(field),
    );
    return Object.fromEntries(kept.map(([field, each]) => [field, this.#value(each, field, use)]));
  }

  #list(list: readonly unknown[], name: string, use: 'response' | 'order' | 'request'): Json {
    let own = list.filter((entry) => !namesForeign(entry));
    if (use !== 'request' && !ORDERED.has(name)) {
      const keyed = own.map((entry) => [JSON.stringify(this.#value(entry, '', 'order')), entry] as const);
      own = keyed.sort(([a], [b]) => (a < b ? -1 : Number(a > b))).map(([, entry]) => entry);
    }
    return own.map((entry) => this.#value(entry, '', use));
  }

  #scalar(value: Json, name: string, use: string): Json {
    if (NO_VALUE.has(value) || (name === 'sessionId' && value === 0)) return value;
    if (name === 'coordinatorEpoch') return 0;
    if (ARBITRARY.has(name)) return 'any';
    if (GENERATED_IDS.has(name)) return this.#idOf(name, value, use);
    if (typeof value === 'string') return shortened(value.replace(UUID, (id) => this.#idOf('uuid', id, use)));
    const isNow = typeof value === 'number' && value >= this.#startedAt - CLOCK_TOLERANCE_MS && value <= Date.now();
    return isNow ? 'now' : value;
  }

  #idOf(kind: string, id: unknown, use: string): string {
    const known = this.#ids.getOrInsertComputed(kind, () => new Map<unknown, number>());
    if (use === 'response' && !known.has(id)) known.set(id, known.size + 1);
    return `${kind}#${known.get(id) ?? '?'}`;
  }

  #bytes(bytes: Uint8Array | null): Json {
    return bytes === null ? null : shortened(this.#names.localised(Buffer.from(bytes).toString('latin1')));
  }

  /** The size of a compressed batch depends on the encoder. Bytes after the last whole batch are only counted. */
  #batches(bytes: Uint8Array, use: 'response' | 'order' | 'request'): Json {
    let rest = bytes.length;
    const batches = Array.from(batchesIn(bytes), (batch): Json => {
      rest -= batch.length;
      const header = readHeader(batch);
      const messages = this.#messages(batch);
      const size = header?.compression === 0 ? batch.length : 'any';
      return {
        ...(this.#value({ ...header, bytes: size }, '', use) as object),
        messages:
          header?.isControl === true && use === 'response' && header.isTransactional
            ? withoutEpoch(messages)
            : messages,
      };
    });
    return rest === 0 ? batches : [...batches, { partialBytes: rest }];
  }

  #messages(batch: Uint8Array): Json {
    try {
      return readStoredRecords(batch).map((record) => this.#value(record, '', 'request'));
    } catch {
      return 'malformed';
    }
  }
}

/** A marker's value ends with the coordinator's epoch, which grows with each outage of a shared cluster. */
function withoutEpoch(markers: Json): Json {
  if (!Array.isArray(markers)) return markers;
  return (markers as { readonly value: string; readonly content: string }[]).map((marker) => ({
    ...marker,
    value: `${marker.value.slice(0, -4)}\0\0\0\0`,
    content: `${marker.content.slice(0, -5)}\0\0\0\0\0`,
  }));
}

/** The error messages of a response, each once, without ids and times. */
export function messagesIn(value: unknown, name = ''): string[] {
  if (typeof value === 'string') return /errorMessage$/i.test(name) && value !== '' ? [withoutArbitrary(value)] : [];
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [];
  return [...new Set(Object.entries(value).flatMap(([field, each]) => messagesIn(each, field)))].sort();
}

function withoutArbitrary(message: string): string {
  return message
    .replace(UUID, 'ID')
    .replace(/\b1\d{12}\b|-9223370\d{12}\b/g, 'TIME')
    .replace(/(producer(?: ?id)?[ =])\d+/gi, '$1ID');
}

/** Looks at the entry's own strings, and at a quota's entity. */
function namesForeign(entry: unknown): boolean {
  if (typeof entry === 'string') return isForeign(entry);
  if (typeof entry !== 'object' || entry === null) return false;
  const { entity = [] } = entry as { readonly entity?: readonly unknown[] };
  return Object.values(entry).some((each) => typeof each === 'string' && isForeign(each)) || entity.some(namesForeign);
}

function shortened(text: string): string {
  if (text.length <= MAX_SHOWN_BYTES) return text;
  return `${text.slice(0, 20)}… (${text.length}, ${createHash('sha256').update(text).digest('hex').slice(0, 8)})`;
}
