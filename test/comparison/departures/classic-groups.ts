/** Departures of classic groups, and of the offsets of all groups. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js';
import type { Departure } from '../departure.js';
import type { Json } from '../normaliser.js';

/** Kafka writes a record of the group when one of these succeeds. */
const WRITES_GROUP = /^(SyncGroup|ConsumerGroupHeartbeat|OffsetCommit) /;

function hasSucceeded(response: Json): boolean {
  return JSON.stringify(response).includes('"errorCode":0');
}

export const departures: readonly Departure[] = [
  {
    request: 'a look at a group that only a refused OffsetCommit has created',
    kafka: 'finds it after the next write to its coordinator',
    here: 'finds it at once',
    reason: 'that write may be one of any other group, so no client can rely on either',
    matches: ({ api, path, responses: [kafka], earlier }) =>
      (JSON.stringify(kafka).includes('"groupState":"Dead"') ||
        JSON.stringify(kafka).includes(`"errorCode":${ErrorCode.GROUP_ID_NOT_FOUND}`) ||
        (api === 'ListGroups' && path === 'groups')) &&
      /Describe|^ListGroups$/.test(api) &&
      earlier.some(
        ({ label, response }) =>
          label.startsWith('OffsetCommit') &&
          JSON.stringify(response).includes(`"errorCode":${ErrorCode.OFFSET_METADATA_TOO_LARGE}`),
      ) &&
      !earlier.some(({ label, response }) => WRITES_GROUP.test(label) && hasSucceeded(response)),
  },
  {
    request: 'JoinGroup that names a protocol twice',
    kafka: 'never responds',
    here: '`INCONSISTENT_GROUP_PROTOCOL`',
    reason: 'the client would wait for its timeout',
  },
  {
    request: 'JoinGroup that fails',
    kafka: 'may leave out the member id',
    here: 'repeats the id',
    reason: 'clients read the id only after `MEMBER_ID_REQUIRED`',
    matches: ({ api, path, kafka, responses }) =>
      api === 'JoinGroup' &&
      path === 'memberId' &&
      kafka === '' &&
      !JSON.stringify(responses).includes('"errorCode":0'),
  },
  {
    request: 'JoinGroup without protocols for a new group',
    kafka: 'refuses it, but creates the group',
    here: 'creates nothing',
    reason: 'an operation that is refused changes no metadata, and clients always name a protocol',
    matches: ({ api, earlier }) => {
      const joins = earlier.filter(({ label }) => /^(JoinGroup|ConsumerGroupHeartbeat|OffsetCommit) /.test(label));
      const hasNone = ({ request }: (typeof joins)[number]): boolean =>
        /"protocols":\[\]|"protocolType":""/.test(JSON.stringify(request));
      return api !== 'JoinGroup' && joins.some(hasNone) && !joins.some(({ response }) => hasSucceeded(response));
    },
    endsRun: true,
  },
  {
    request: 'a rebalance while a client has only received its member id',
    kafka: 'waits for that client',
    here: 'goes on, and begins again if it joins',
    reason: 'a consumer that a test has abandoned would block the next for a session',
  },
  {
    request: 'a tie between protocols, the next leader, and the shares of the uniform assignor',
    kafka: 'follow the order of a hash table',
    here: 'follow the order of the members',
    reason: 'every node must make the same choice',
    matches: ({ api, responses, earlier }) => {
      const last = earlier.findLast(({ label, response }) => label.startsWith('JoinGroup') && hasSucceeded(response));
      const leaders = [...responses, last?.response].map(
        (response) => (response as { leader?: string } | null)?.leader,
      );
      return api === 'JoinGroup' && last !== undefined && responses.every(hasSucceeded) && new Set(leaders).size === 3;
    },
    endsRun: true,
  },
  {
    request: 'DescribeGroups after a static member has restarted',
    kafka: 'its first client id and host',
    here: 'its present ones',
    reason: '`waitForConsumers` finds a consumer by its client id',
  },
  {
    request: 'OffsetDelete while members join',
    kafka: 'refuses the topics of the last generation',
    here: 'refuses those of the present members',
    reason: 'only they would commit the offsets again',
  },
  {
    request: 'a request about a group with two faults',
    kafka: 'the error of one',
    here: 'sometimes that of the other',
    reason: 'ACLs and the request are checked first, and one that has waited is judged by the present group',
    matches: ({ api, kafka, here }) =>
      /^(Join|Sync)Group$/.test(api) &&
      kafka === ErrorCode.REBALANCE_IN_PROGRESS &&
      here === ErrorCode.FENCED_INSTANCE_ID,
    endsRun: true,
  },
  {
    request: 'OffsetCommit of an offset beyond ±(2^53 − 1)',
    kafka: 'takes it',
    here: '`OFFSET_OUT_OF_RANGE`',
    reason: 'a number cannot hold it exactly',
  },
  {
    request: 'OffsetFetch or a description that names a group or a partition twice',
    kafka: 'responds twice',
    here: 'responds once',
    reason: 'a small request could fill the memory',
  },
  {
    request: 'OffsetFetch 1 with null for the topics',
    kafka: 'closes the connection',
    here: 'all committed offsets',
    reason: 'the codec reads the list alike in all versions',
    matches: ({ api, version, kafka }) => api === 'OffsetFetch' && version === 1 && kafka === 'closed',
  },
  {
    request: 'FindCoordinator 6 for a share group',
    kafka: 'its coordinator, or an error about the key',
    here: '`INVALID_REQUEST`',
    reason: 'there are no share groups',
    matches: ({ api, version, request }) =>
      api === 'FindCoordinator' && version === 6 && JSON.stringify(request).includes('"keyType":2'),
  },
];
