/** The kinds of requests at which faults strike, and where a quiet run has them. */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import type { Acknowledged } from '../../kafka/broker/share/deliveries.ts';
import type { TopicInfo } from '../../metadata/model.ts';
import {
  COMMIT_APIS,
  finishedBy,
  isCommit,
  isJoinOrHeartbeat,
  succeeded,
  textIn,
  writesOf,
  type Recording,
} from '../recording.ts';

/** What one request did with one topic, group or transactional id. */
export interface Occurrence {
  readonly request: ClientRequest;
  readonly subject: string;
  /** Null if the subject is not a topic. */
  readonly partition: number | null;
  readonly messages: number;
}

/** The requests of one client about one subject in a quiet run. */
export interface PlaceRequests {
  readonly occurrences: readonly Occurrence[];
  /** The label of the test to which the occurrences and `own` are limited. Absent if they are those of all tests. */
  readonly test?: string;
  /** The whole quiet run. */
  readonly recording: Recording;
  /** The service's requests in that run, or all requests if the drill has no service. */
  readonly own: readonly ClientRequest[];
  /** Undefined if the subject is not a topic. */
  readonly topic: TopicInfo | undefined;
  /** Some of the topic's keys, if it is compacted. */
  readonly keys: readonly string[];
  /** How many messages each partition had. */
  readonly messages: ReadonlyMap<number | null, number>;
}

/** The requests at which a fault can strike, such as writes or commits. */
export interface RequestKind {
  readonly api: readonly string[];
  /** The field of `RequestFault` that selects the subject. */
  readonly subject: 'topic' | 'group' | 'transactionalId';
  /** The unit in which a client's progress is measured. */
  readonly progress: 'messages' | 'offsets' | 'requests';
  /** Why a fault has no place if the test sends no such request. */
  readonly absence: string;
  /** Few tests send such requests, so a report does not mention their absence. */
  readonly isRare?: true;
  occurrences(recording: Recording): Occurrence[];
  /** The subjects of a request that is held at a broker. Empty if the request is not of this kind. */
  subjectsOf(request: Pick<ClientRequest, 'request'> & { readonly partitions: readonly NamedOffset[] }): string[];
}

interface NamedOffset {
  readonly topic: string;
  readonly offset: number | null;
}

export const WRITES: RequestKind = {
  api: ['Produce'],
  subject: 'topic',
  progress: 'messages',
  absence: 'no client writes messages',
  occurrences: (recording) =>
    writesOf(recording)
      .filter(({ error }) => error === null)
      .map(({ request, topic, partition, count }) => ({ request, subject: topic, partition, messages: count })),
  subjectsOf: ({ partitions }) => partitions.map(({ topic }) => topic),
};

export const READS: RequestKind = {
  api: ['Fetch'],
  subject: 'topic',
  progress: 'offsets',
  absence: 'no client reads messages',
  occurrences: ({ requests }) =>
    requests.flatMap((request) =>
      request.delivered.map(({ topic, partition, from, to }) => ({
        request,
        subject: topic,
        partition,
        messages: to - from,
      })),
    ),
  subjectsOf: (request) => WRITES.subjectsOf(request),
};

/** The last delivery before each lookup of a schema. */
export const READS_WITH_LOOKUPS: RequestKind = {
  ...READS,
  absence: 'no client looks up a schema after it has got messages',
  isRare: true,
  occurrences(recording) {
    const reads = READS.occurrences(recording).sort((one, other) => one.request.answeredAt - other.request.answeredAt);
    const lookups = (recording.lookups ?? []).toReversed();
    return reads.filter(({ request }, at) => {
      while ((lookups.at(-1) ?? Infinity) < request.answeredAt) lookups.pop();
      return (lookups.at(-1) ?? Infinity) < (reads[at + 1]?.request.answeredAt ?? Infinity);
    });
  },
};

/** Fetches by group members. A client with the same id may read other topics by manual assignment. */
export const GROUP_READS: RequestKind = {
  ...READS,
  absence: 'no member of a group reads messages',
  occurrences(recording) {
    const key = ({ clientId }: ClientRequest, name: string): string => JSON.stringify([clientId, name]);
    const joined = new Set(
      recording.requests.filter(isJoinOrHeartbeat).map((request) => key(request, textIn(request, 'groupId'))),
    );
    const subscribed = new Set(
      recording.requests.flatMap((request) =>
        topicsByGroup(request).flatMap(([group, topic]) =>
          joined.has(key(request, group)) ? [key(request, topic)] : [],
        ),
      ),
    );
    return READS.occurrences(recording).filter(({ request, subject }) => subscribed.has(key(request, subject)));
  },
};

interface AskedGroup {
  readonly groupId?: string;
  readonly topics?: readonly { readonly name?: string }[] | null;
  readonly groups?: readonly AskedGroup[];
  readonly subscribedTopicNames?: readonly string[] | null;
}

/**
 * Finds the topics that a group reads from its offset requests, since the subscription in JoinGroup is not recorded.
 */
export function topicsByGroup({ api, request, commits }: ClientRequest): (readonly [group: string, topic: string])[] {
  const asked = request as AskedGroup;
  return [asked, ...(api === 'OffsetFetch' ? (asked.groups ?? []) : [])].flatMap(({ groupId = '', topics }) => {
    const fetched = api === 'OffsetFetch' ? (topics ?? []).map(({ name = '' }) => name) : [];
    const names = [...fetched, ...commits.map(({ topic }) => topic), ...(asked.subscribedTopicNames ?? [])];
    return names.map((name) => [groupId, name] as const);
  });
}

/** Offset commits. A commit of offset 0 does not count, since some clients send one before they have read anything. */
export const COMMITS: RequestKind = {
  api: COMMIT_APIS,
  subject: 'group',
  progress: 'offsets',
  absence: 'no client commits offsets',
  occurrences: ({ requests }) =>
    requests
      .filter((request) => isCommit(request) && succeeded(request))
      .flatMap((request) => occurrencesOf(COMMITS, request, request.commits)),
  subjectsOf: (request) =>
    request.partitions.some(({ offset }) => (offset ?? 0) > 0) ? [textIn(request, 'groupId')] : [],
};

export const TRANSACTION_COMMITS: RequestKind = {
  api: ['EndTxn'],
  subject: 'transactionalId',
  progress: 'requests',
  absence: 'no client commits a transaction',
  occurrences: ({ requests }) =>
    requests
      .filter((request) => request.api === 'EndTxn' && succeeded(request))
      .flatMap((request) => occurrencesOf(TRANSACTION_COMMITS, request, [])),
  subjectsOf: (request) => (request.request['committed'] === true ? [textIn(request, 'transactionalId')] : []),
};

const ACCEPT = 1;
const REJECT = 3;

interface Acknowledging {
  readonly topics?: readonly {
    readonly partitions: readonly { readonly acknowledgementBatches: readonly Acknowledged[] }[];
  }[];
}

/** Requests in which a share group member accepts or rejects messages: ShareAcknowledge, or its next ShareFetch. */
export const ACCEPTANCES: RequestKind = {
  api: ['ShareFetch', 'ShareAcknowledge'],
  subject: 'group',
  progress: 'requests',
  absence: 'no member of a share group accepts messages',
  isRare: true,
  occurrences: ({ requests }) =>
    requests
      .filter((request) => finishedBy(request).length > 0 && succeeded(request))
      .flatMap((request) => occurrencesOf(ACCEPTANCES, request, [])),
  subjectsOf(request) {
    const { topics = [] } = request.request as Acknowledging;
    const batches = topics.flatMap(({ partitions }) => partitions).flatMap((each) => each.acknowledgementBatches);
    const types = batches.flatMap(({ acknowledgeTypes }) => acknowledgeTypes);
    const finishes = types.includes(ACCEPT) || types.includes(REJECT);
    return finishes ? [textIn(request, 'groupId')] : [];
  },
};

function occurrencesOf(
  requestKind: RequestKind,
  request: ClientRequest,
  partitions: readonly NamedOffset[],
): Occurrence[] {
  const subjects = requestKind.subjectsOf({ request: request.request, partitions });
  return subjects.map((subject) => ({ request, subject, partition: null, messages: 0 }));
}

/** The `acks` of the first write: -1 (all), 0 or 1. */
export function acksAt({ occurrences }: PlaceRequests): number {
  return Number(occurrences[0]?.request.request['acks']);
}
