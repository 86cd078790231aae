/** Departures of classic groups, and of the offsets of all groups. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import { hasSucceeded, type Departure, type Difference } from '../departure.ts';
import type { Json } from '../normaliser.ts';
import { FORGETS_GROUP } from '../scenarios/shared/classic-operations.ts';

function hasError(response: Json, errorCode: number): boolean {
  return new RegExp(`"errorCode":${errorCode}\\b`).test(JSON.stringify(response));
}

function writesGroup({ label, request, response }: Difference['earlier'][number]): boolean {
  const isWrite = /^(SyncGroup|ConsumerGroupHeartbeat|(Txn)?OffsetCommit) /.test(label);
  return isWrite && JSON.stringify(request).includes('"groupId":"@g"') && hasSucceeded(response);
}

export const departures: readonly Departure[] = [
  {
    request: 'a request about a group that only a refused commit has created',
    kafka: 'finds it after the next write to its coordinator',
    here: 'finds it at once',
    reason: 'that write may be one of any other group, so no client can rely on either',
    matches: ({ api, path, responses: [kafka], earlier }) => {
      const isMissing = api === 'ListGroups' ? path === 'groups' : JSON.stringify(kafka).includes('"Dead"');
      const refused = earlier.findLastIndex(
        ({ label, response }) =>
          label.includes('OffsetCommit') && hasError(response, ErrorCode.OFFSET_METADATA_TOO_LARGE),
      );
      return isMissing && refused !== -1 && !earlier.slice(refused).some(writesGroup);
    },
  },
  {
    request: 'JoinGroup that names a protocol twice',
    kafka: 'never responds',
    here: '`INCONSISTENT_GROUP_PROTOCOL`',
    reason: 'the client would wait for its timeout',
  },
  {
    request: 'JoinGroup that fails after it has waited',
    kafka: 'names the member id or not, by the state of the group at that moment',
    here: 'goes by its present state',
    reason: 'clients read the id only after `MEMBER_ID_REQUIRED`',
    matches: ({ api, path, request, responses, earlier }) =>
      api === 'JoinGroup' &&
      path === 'memberId' &&
      !responses.some(hasSucceeded) &&
      earlier.some((each) => each.response === 'waiting' && JSON.stringify(each.request) === JSON.stringify(request)),
  },
  {
    request: 'JoinGroup with a member id for an empty group of the consumer protocol',
    kafka: 'refuses it, and forgets the group until its coordinator restarts',
    here: 'only refuses it',
    reason: 'the committed offsets would seem lost, from the next write of any other group on',
    matches: ({ earlier }) => earlier.some(({ label }) => label === FORGETS_GROUP),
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
    request: 'FindCoordinator 6 for the state of a share group',
    kafka: 'its coordinator, or an error about the key',
    here: '`INVALID_REQUEST`',
    reason: 'only brokers ask for it, and here leaders keep that state',
    matches: ({ api, version, request }) =>
      api === 'FindCoordinator' && version === 6 && JSON.stringify(request).includes('"keyType":2'),
  },
];
