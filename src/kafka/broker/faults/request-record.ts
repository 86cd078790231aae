/** One broker's record of requests: what each wrote, delivered and committed, and what became of its response. */
import { crc32 } from 'node:zlib';
import type { Request } from '../../protocol/frames.ts';
import { messagesIn } from '../../protocol/fetched-messages.ts';
import { problemOf, readHeader } from '../../protocol/record-batch.ts';
import { openValidRecords, type StoredRecord } from '../../protocol/stored-records.ts';
import { xxhash32 } from '../../protocol/xxhash32.ts';
import { wantsResponse } from '../apis/produce.ts';
import type { Broker } from '../broker.ts';
import {
  MAX_UNTAKEN_REQUESTS,
  type ArrivedRequest,
  type ClientRequest,
  type DeliveredRange,
  type RecordedBatch,
} from './recorded-requests.ts';
import { keyText, MAX_RECORDED_KEYS } from './recorded-keys.ts';
import type { Values } from '../connection/dispatch.ts';
import { recordsOf } from './fetch-ends.ts';
import type { Connection, ConnectionObserver } from '../connection/observer.ts';
import {
  entriesIn,
  fetchOffsetsOf,
  findErrorIn,
  requestPath,
  responsePath,
  type PartitionEntry,
} from './partition-entries.ts';
import { findSharedRanges, isShareRequest } from './share-requests.ts';

/** The limit on digests per recording. Later batches have none. */
const MAX_DIGESTS = 250_000;

/** A request of a client, from its arrival to its response. */
export interface Call {
  readonly request: Request;
  /** Unix ms. */
  readonly at: number;
  readonly connection: Pick<Connection, 'id' | 'listenerInfo' | 'isClosed' | 'close'>;
  /** The id of the fault that has hit it. */
  fault: number | null;
  /** The response of its handler, before a fault has changed it. Null: the request has had no effect yet. */
  outcome: object | null;
}

type SentBatch = Omit<RecordedBatch, 'offset' | 'error'> & { readonly id: string };

/** It observes calls and not bare requests, since it also records what faults have done to them. */
export class RequestLog implements ConnectionObserver<Call> {
  readonly #broker: Broker;
  readonly #requests: ClientRequest[] = [];
  /** The calls without a response so far, with their batches. */
  readonly #open = new Map<Call, readonly SentBatch[]>();
  #digestsLeft = MAX_DIGESTS;

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  received(call: Call): void {
    const { request } = call;
    const sent =
      request.api.name === 'Produce' ? entriesIn(this.#broker, request.message ?? {}, requestPath(request)) : [];
    this.#open.set(
      call,
      sent.map((entry) => this.#describeBatch(entry)),
    );
  }

  responded(call: Call, response: object): void {
    this.#end(call, response, call.connection.isClosed);
  }

  /** Records a call whose connection closed before its response. */
  dropped(call: Call): void {
    this.#end(call, call.outcome, true);
  }

  #end(call: Call, response: object | null, closed: boolean): void {
    const batches = this.#open.get(call);
    if (batches === undefined) return;
    this.#open.delete(call);
    const broker = this.#broker;
    const { request } = call;
    const answer = wantsResponse(request) ? response : null;
    const received = closed ? null : answer;
    const answered = this.#byPartition(request, received);
    const done = this.#byPartition(request, call.outcome);
    const commits = request.api.name.endsWith('OffsetCommit')
      ? entriesIn(broker, request.message ?? {}, requestPath(request))
      : [];
    this.#requests.push({
      ...describeArrival(broker, call),
      answer: plain(answer) as Values | null,
      answeredAt: broker.shell.unixMs(),
      fault: call.fault,
      closed,
      error: findErrorIn(received),
      batches: batches.map(({ id, ...batch }) => {
        const offset = (done.get(id)?.['baseOffset'] ?? -1) as number;
        return { ...batch, offset: offset < 0 ? null : offset, error: findErrorIn(answered.get(id)) };
      }),
      delivered: request.api.name === 'Fetch' && received !== null ? findDelivered(broker, request, received) : [],
      ...(isShareRequest(request) && { shared: findSharedRanges(broker, request, received) }),
      commits: commits.map(({ id, topic, partition, fields }) => {
        return { topic, partition, offset: fields['committedOffset'] as number, error: findErrorIn(answered.get(id)) };
      }),
    });
    if (this.#requests.length > MAX_UNTAKEN_REQUESTS) this.#requests.shift();
  }

  /** Returns what was recorded since the last call. `isLast`: the broker ends, and with it all connections. */
  take(isLast: boolean): readonly ClientRequest[] {
    if (isLast) for (const call of this.#open.keys()) this.dropped(call);
    return this.#requests.splice(0);
  }

  #byPartition(request: Request, response: object | null): ReadonlyMap<string, Values> {
    const entries = entriesIn(this.#broker, response ?? {}, responsePath(request));
    return new Map(entries.map(({ id, fields }) => [id, fields]));
  }

  #describeBatch(entry: PartitionEntry): SentBatch {
    const { id, topic, partition } = entry;
    const records = recordsOf(entry);
    const { producerId = -1, producerEpoch = -1, baseSequence = -1, count = 0 } = readHeader(records) ?? {};
    const scan = count <= this.#digestsLeft && problemOf(records) === null ? openValidRecords(records) : null;
    const digests: string[] = [];
    const keyDigests: (string | null)[] = [];
    const keys: (string | null)[] = [];
    for (const record of scan?.() ?? []) {
      digests.push(digestOf(record));
      keyDigests.push(keyDigestOf(record));
      if (keys.length < MAX_RECORDED_KEYS) keys.push(keyText(record.key));
    }
    this.#digestsLeft -= digests.length;
    return {
      id,
      topic,
      partition,
      producerId,
      producerEpoch,
      sequence: baseSequence,
      count,
      digests,
      keyDigests,
      keys,
    };
  }
}

export function describeArrival(broker: Broker, { request, at, connection }: Call): ArrivedRequest {
  const { version, clientId } = request.header;
  const sender = { version, clientId, connection: connection.id, listener: connection.listenerInfo.listener };
  return { at, broker: broker.options.id, api: request.api.name, ...sender, request: plain(request.message) as Values };
}

function findDelivered(broker: Broker, request: Request, response: object): DeliveredRange[] {
  const filled = entriesIn(broker, response, responsePath(request)).filter((entry) => recordsOf(entry).length > 0);
  const offsets = filled.length === 0 ? null : fetchOffsetsOf(broker, request);
  return filled.flatMap((entry) => {
    const found = messagesIn(recordsOf(entry), offsets?.get(entry.id) ?? 0);
    return found === null ? [] : [{ topic: entry.topic, partition: entry.partition, from: found.from, to: found.to }];
  });
}

/** Combines two 32-bit hashes, since a single one collides within some ten thousand messages. */
function digestOf({ key, value }: Pick<StoredRecord, 'key' | 'value'>): string {
  const lengths = Buffer.from(`${key?.length ?? -1} ${value?.length ?? -1} `);
  const bytes = Buffer.concat([lengths, key, value].filter((part) => part !== null));
  return [crc32(bytes), xxhash32(bytes)].map((hash) => hash.toString(16).padStart(8, '0')).join('');
}

function keyDigestOf({ key }: StoredRecord): string | null {
  return key && digestOf({ key, value: null });
}

/** Copies a message for another thread. Records can be large, so only the size of bytes is kept. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length;
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each)]));
}
