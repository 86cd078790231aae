/**
 * Finds the errors in a response that a user should know about, with the topic, partition or group that each concerns.
 */
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import type { Request } from '../../protocol/frames.ts';
import type { Broker } from '../broker.ts';
import type { ClientError } from './client-info.ts';
import { truncateString } from '../findings/truncate-string.ts';
import type { Values } from '../connection/dispatch.ts';

type Subject = Pick<ClientError, 'topic' | 'partition' | 'group'>;
type FoundError = Subject & Pick<ClientError, 'error' | 'message'>;

/** The limit per response, so that a request for a thousand partitions does not push out the client's other errors. */
const MAX_ERRORS_OF_RESPONSE = 5;
/** The field names that the APIs use for a partition index. */
const PARTITION_FIELDS = ['partitionIndex', 'index', 'partition', 'partitionId'];

/** Error codes that healthy clients receive as normal protocol steps, by API. */
const ROUTINE: Readonly<Record<string, readonly number[]>> = {
  ApiVersions: [ErrorCode.UNSUPPORTED_VERSION],
  JoinGroup: [ErrorCode.MEMBER_ID_REQUIRED, ErrorCode.REBALANCE_IN_PROGRESS],
  SyncGroup: [ErrorCode.REBALANCE_IN_PROGRESS],
  Heartbeat: [ErrorCode.REBALANCE_IN_PROGRESS],
  Fetch: [ErrorCode.FETCH_SESSION_ID_NOT_FOUND, ErrorCode.INVALID_FETCH_SESSION_EPOCH],
  ShareFetch: [ErrorCode.SHARE_SESSION_NOT_FOUND],
  // Admin clients try this API first, and then DescribeGroups.
  ConsumerGroupDescribe: [ErrorCode.GROUP_ID_NOT_FOUND],
  ElectLeaders: [ErrorCode.ELECTION_NOT_NEEDED],
};

export function findErrors(broker: Broker, request: Request, response: object): FoundError[] {
  const found: FoundError[] = [];
  const visit = (entry: Values, above: readonly Values[]): void => {
    const code = (entry['errorCode'] ?? entry['partitionErrorCode'] ?? ErrorCode.NONE) as number;
    if (code !== ErrorCode.NONE && !isRoutine(broker, request, code)) {
      const message = messageOf(broker, entry);
      found.push({ error: errorName(code), message, ...subjectOf(broker, [entry, ...above], request) });
    }
    for (const name in entry) {
      const list = entry[name];
      if (!Array.isArray(list) || typeof list[0] !== 'object') continue;
      // The partitions in Metadata describe the cluster, and there may be very many.
      if (name === 'partitions' && request.api.name === 'Metadata') continue;
      const path = [entry, ...above];
      for (const each of list) if (found.length < MAX_ERRORS_OF_RESPONSE) visit(each as Values, path);
    }
  };
  visit(response as Values, []);
  return found;
}

function messageOf({ hints }: Broker, entry: Values): string | null {
  const sent = textIn([entry], 'errorMessage');
  return sent === null ? null : hints.explain(sent);
}

function isRoutine({ options }: Broker, { api, message }: Request, code: number): boolean {
  if (code === ErrorCode.CONCURRENT_TRANSACTIONS) return true;
  if (api.name !== 'Metadata') return ROUTINE[api.name]?.includes(code) === true;
  const isCreated = options.autoCreateTopics && (message as Values)['allowAutoTopicCreation'] === true;
  return isCreated && (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || code === ErrorCode.LEADER_NOT_AVAILABLE);
}

/** `path`: the entry with the error, and then those that contain it. */
function subjectOf(broker: Broker, path: readonly Values[], { message }: Request): Subject {
  const [entry = {}] = path;
  const partition = PARTITION_FIELDS.map((name) => entry[name]).find((value) => typeof value === 'number');
  const topicId = textIn(path, 'topicId') ?? NO_UUID;
  const byId = topicId === NO_UUID ? null : (broker.findTopicById(topicId)?.info.name ?? topicId);
  return {
    topic: textIn(path, 'name') ?? textIn(path, 'topic') ?? byId,
    partition: partition ?? null,
    group: textIn([...path, (message ?? {}) as Values], 'groupId'),
  };
}

function textIn(entries: readonly Values[], name: string): string | null {
  const text = entries.map((entry) => entry[name]).find((value) => typeof value === 'string' && value !== '');
  return text === undefined ? null : truncateString(text as string);
}
