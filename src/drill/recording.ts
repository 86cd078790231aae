/** What the clients did in one run of the test, and the drill's queries over it. */
import type { ClientRequest, DeliveredRange } from '../kafka/broker/faults/recorded-requests.ts';
import type { HelperCall } from '../cluster/kafka/report/call-log.ts';
import type { TopicInfo } from '../metadata/model.ts';
import { EPOCH_HEARTBEATS } from '../kafka/protocol/member-apis.ts';

/** A test as its launcher has marked it. */
export interface TestSpan {
  /** Printable, and unique within the run. */
  readonly name: string;
  readonly startedAt: number;
  /** For a test that was still running, the end of the run. */
  readonly endedAt: number;
}

export interface Recording {
  /** In the order of their arrival. */
  readonly requests: readonly ClientRequest[];
  /** Whether older requests were dropped from the recording. */
  readonly isCut?: boolean;
  /** Calls of the test's helpers. */
  readonly calls?: readonly HelperCall[];
  /** When clients asked the schema registry for a schema by its id. */
  readonly lookups?: readonly number[] | undefined;
  readonly serviceStarts?: readonly { readonly at: number; readonly number: number }[] | undefined;
  /** In the order of their creation, including those that the test has deleted. */
  readonly topics: readonly TopicInfo[];
  /** Some keys of each compacted topic that is left at the end, as Latin-1 text. Only quiet runs have them. */
  readonly keys: ReadonlyMap<string, readonly string[]>;
  /** The tests in order of their start. Absent or empty if no launcher has marked any. */
  readonly tests?: readonly TestSpan[];
  /** Milliseconds since 1970, like all times here. */
  readonly startedAt: number;
  readonly endedAt: number;
}

/** The request, or the response, with which a fault began. */
export interface Hit {
  readonly at: number;
  /** The id under which the record marks the disturbed requests. */
  readonly faultId: number;
  readonly broker: number;
  readonly clientId: string | null;
  readonly listener: string;
  /** The topic, group or transactional id under its name in this run. */
  readonly subject: string;
  /** The group whose member was disturbed. Null if the fault was not about a member. */
  readonly group: string | null;
  /** The messages that the fault has written. */
  readonly planted: readonly { readonly partition: number; readonly offset: number }[];
  /** When the fault was over. Null: the test ended first. */
  readonly overAt: number | null;
  /** Only in an outage of the schema registry. */
  readonly firstRefusedLookupAt?: number;
  /** When the broker was killed. Nothing that it wrote since the hit had reached a follower. */
  readonly killedAt: number | null;
  /**
   * When an instance of the service was killed, had exited after SIGTERM, or was frozen. Empty for a fault of Kafka.
   */
  readonly ended: readonly { readonly at: number; readonly how: 'killed' | 'stopped' | 'frozen' }[];
}

export interface Aftermath extends Recording {
  readonly hit: Hit;
}

export type Write = ClientRequest['batches'][number] & { readonly request: ClientRequest };

export const COMMIT_APIS = ['OffsetCommit', 'TxnOffsetCommit'];

export function writesOf({ requests }: Pick<Recording, 'requests'>): Write[] {
  return requests.flatMap((request) => request.batches.map((batch) => ({ ...batch, request })));
}

export function isTransactional({ request }: Write): boolean {
  return textIn(request, 'transactionalId') !== '';
}

export function isCompacted({ config }: TopicInfo): boolean {
  return config.extra['cleanup.policy']?.includes('compact') === true;
}

export function succeeded({ error, closed }: ClientRequest): boolean {
  return error === null && !closed;
}

export function isCommit(request: ClientRequest): boolean {
  return COMMIT_APIS.includes(request.api) && request.commits.length > 0;
}

/** The ranges that a response delivered to a consumer or a share group member. */
export function deliveredBy({ delivered, shared = [] }: ClientRequest): DeliveredRange[] {
  return [...delivered, ...shared.filter(({ deliveryCount }) => deliveryCount > 0)];
}

/** What a member of a share group has accepted or rejected. */
export function finishedBy({ shared = [] }: ClientRequest): DeliveredRange[] {
  return shared.filter(({ deeds }) => deeds.includes('accepted') || deeds.includes('rejected'));
}

export function textIn({ request }: Pick<ClientRequest, 'request'>, field: string): string {
  const value = request[field];
  return typeof value === 'string' ? value : '';
}

/** Whether the request is a join or a heartbeat. */
export function isJoinOrHeartbeat(request: ClientRequest): boolean {
  if (request.api === 'JoinGroup') return true;
  return (
    ['SyncGroup', 'Heartbeat', ...EPOCH_HEARTBEATS].includes(request.api) && !isLeave(request) && request.error === null
  );
}

export function isJoin({ api, request }: ClientRequest): boolean {
  return api === 'JoinGroup' || (EPOCH_HEARTBEATS.includes(api) && request['memberEpoch'] === 0);
}

export function isLeave({ api, request }: ClientRequest): boolean {
  return api === 'LeaveGroup' || (api.endsWith('GroupHeartbeat') && Number(request['memberEpoch']) < 0);
}

/**
 * The writes that `read_committed` consumers see, each followed by its retries. A leader stores only the first write
 * with a sequence number, and acknowledges the others with its offset.
 */
export function lastingWrites(
  recording: Recording & { readonly hit?: Hit },
  writes = writesOf(recording),
): (readonly [Write, ...Write[]])[] {
  const isCommitted = committedRequests(recording.requests);
  const wipes = recording.calls?.filter(({ name }) => name === 'reset' || name === 'clear') ?? [];
  const taken = writes.filter(
    (write) => write.offset !== null && !isDiscarded(write, recording.hit) && isCommitted(write.request),
  );
  const numbered = Map.groupBy(taken, (write) => {
    const { topic, partition, offset, producerId, producerEpoch, sequence, request } = write;
    const wipe = wipes.findLastIndex(({ endedAt }) => endedAt !== null && endedAt <= request.at);
    return producerId === -1 ? write : [topic, partition, offset, producerId, producerEpoch, sequence, wipe].join();
  });
  return [...numbered.values()];
}

export function isDiscarded({ request }: Write, hit: Hit | undefined): boolean {
  if (hit?.killedAt === undefined || hit.killedAt === null || request.broker !== hit.broker) return false;
  if (request.request['acks'] === -1 && succeeded(request)) return false;
  return request.fault === hit.faultId || (request.at >= hit.at && request.at <= hit.killedAt);
}

/** Returns whether a request is outside of transactions, or in one that was committed. */
export function committedRequests(requests: readonly ClientRequest[]): (request: ClientRequest) => boolean {
  const open = new Map<string, ClientRequest[]>();
  const committed = new Set<ClientRequest>();
  for (const request of requests) {
    const id = textIn(request, 'transactionalId');
    if (id === '') continue;
    const members = open.getOrInsert(id, []);
    if (request.api !== 'EndTxn' && request.api !== 'InitProducerId') members.push(request);
    else if (request.error === null) {
      if (request.request['committed'] === true) for (const each of members) committed.add(each);
      open.delete(id);
    }
  }
  return (request) => textIn(request, 'transactionalId') === '' || committed.has(request);
}

export function hasOpenTransaction(requests: readonly ClientRequest[]): boolean {
  const last = new Map(requests.map((request) => [textIn(request, 'transactionalId'), request.api]));
  return [...last].some(([id, api]) => id !== '' && api !== 'EndTxn' && api !== 'InitProducerId');
}

/** When a client last wrote a new message, committed a new offset, or got further in a share group. 0 if none has. */
export function lastProgressAt(requests: readonly ClientRequest[]): number {
  const seen = new Set<string>();
  let lastAt = 0;
  for (const { at, batches, commits, shared = [] } of requests) {
    const before = seen.size;
    for (const { topic, offset, digests } of batches) {
      if (offset !== null) for (const digest of digests) seen.add(`${topic} ${digest}`);
    }
    for (const { topic, partition, offset, error } of commits) {
      if (error === null) seen.add(`${topic} ${partition} ${offset}`);
    }
    for (const { topic, partition, to, deeds } of shared) seen.add(`${topic} ${partition} ${to} ${deeds.join()}`);
    if (seen.size > before) lastAt = at;
  }
  return lastAt;
}

/** The timestamp by which ListOffsets asks for the end of a log. */
const LATEST = -1;

/** A request of ListOffsets, or its response. */
interface Listing {
  readonly topics?: readonly {
    readonly name: string;
    readonly partitions: readonly { partitionIndex: number; timestamp: number; offset?: number }[];
  }[];
}

/** Log end offsets that a client looked up and then fetched from. */
export function endsFetchedFrom(
  requests: readonly ClientRequest[],
): { request: ClientRequest; topic: string; partition: number; offset: number }[] {
  // Newer versions of Fetch name a topic only by its id.
  const fetchedAt = new Map<string, number>();
  for (const { request, clientId, listener, at } of requests.filter(({ api }) => api === 'Fetch')) {
    const { topics = [] } = request as {
      topics?: { topic?: string; partitions: { partition: number; fetchOffset: number }[] }[];
    };
    for (const { topic, partitions } of topics) {
      for (const { partition, fetchOffset } of partitions)
        fetchedAt.set([listener, clientId, topic, partition, fetchOffset].join(), at);
    }
  }
  const entriesOf = ({ topics = [] }: Listing) =>
    topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ ...each, topic: name })));
  return requests
    .filter(({ api }) => api === 'ListOffsets')
    .flatMap((request) => {
      const asked = entriesOf(request.request).filter(({ timestamp }) => timestamp === LATEST);
      const names = new Set(asked.map(({ topic, partitionIndex }) => `${topic} ${partitionIndex}`));
      return entriesOf(request.answer ?? {}).flatMap(({ topic, partitionIndex: partition, offset = 0 }) => {
        const isFetched = [topic, ''].some(
          (name) =>
            (fetchedAt.get([request.listener, request.clientId, name, partition, offset].join()) ?? -1) >= request.at,
        );
        return isFetched && names.has(`${topic} ${partition}`) ? { request, topic, partition, offset } : [];
      });
    });
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
