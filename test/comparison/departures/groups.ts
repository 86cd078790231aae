/** Departures of consumer groups and their offsets. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js';
import type { Departure, Difference } from '../departure.js';
import type { Json } from '../normaliser.js';

interface Heartbeat {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly instanceId: string | null;
  readonly subscribedTopicNames?: readonly string[] | null;
}

function heartbeatsIn(earlier: Difference['earlier']): Heartbeat[] {
  return earlier
    .filter(({ label, response }) => label.startsWith('ConsumerGroupHeartbeat') && hasSucceeded(response))
    .map(({ request }) => request as unknown as Heartbeat);
}

function hasSucceeded(response: Json): boolean {
  return JSON.stringify(response).includes('"errorCode":0');
}

export const departures: readonly Departure[] = [
  {
    request: 'a KIP-848 heartbeat for a group that is gone',
    kafka: '`GROUP_ID_NOT_FOUND`',
    here: '`UNKNOWN_MEMBER_ID`',
    reason: 'the member joins again after `reset()`',
    matches: ({ api, kafka, here }) =>
      api === 'ConsumerGroupHeartbeat' &&
      kafka === ErrorCode.GROUP_ID_NOT_FOUND &&
      here === ErrorCode.UNKNOWN_MEMBER_ID,
  },
  {
    request: 'a KIP-848 heartbeat that changes the assignment',
    kafka: 'assigns once per second, and resolves a regular expression later',
    here: 'does both at once',
    reason: 'tests need not wait',
  },
  { request: 'the heartbeat interval of KIP-848', kafka: '5 seconds', here: '500 ms', reason: 'tests need not wait' },
  {
    request: 'a KIP-848 member without topics joins just after another has left',
    kafka: 'may assign as if all members had the topics of one of them',
    here: 'assigns each its own topics',
    reason: 'nobody would read some partitions',
    matches: ({ api, path, request, earlier }) => {
      if (!api.startsWith('ConsumerGroup') || !/ssignment|memberEpoch/.test(path)) return false;
      const beats = [...heartbeatsIn(earlier), request as unknown as Heartbeat];
      const left = beats.findIndex(({ memberEpoch }) => memberEpoch === -1);
      return (
        left !== -1 &&
        beats.slice(left).some((each) => each.memberEpoch === 0 && each.subscribedTopicNames?.length === 0)
      );
    },
    endsRun: true,
  },
  {
    request: 'a KIP-848 member joins again under its id, but with another instance id',
    kafka: 'forgets what it had, and gives it partitions later',
    here: 'leaves it its partitions; `UNRELEASED_INSTANCE_ID` if another member has that instance id',
    reason: 'a client keeps its instance id as long as its member id, and the group would have it twice',
    matches: ({ api, path, request, earlier }) => {
      if (api !== 'ConsumerGroupHeartbeat' || !/^(assignment|errorCode)/.test(path)) return false;
      const { memberId, memberEpoch, instanceId } = request as unknown as Heartbeat;
      const last = heartbeatsIn(earlier).findLast((each) => each.memberId === memberId && each.memberEpoch <= 0);
      const isMember = last !== undefined && last.memberEpoch !== -1;
      return memberEpoch === 0 && instanceId !== null && isMember && last.instanceId !== instanceId;
    },
    endsRun: true,
  },
  {
    request: 'a regular expression with `{01}`, or a repetition after flags',
    kafka: 'reads `{01}` as text, and repeats what precedes the flags',
    here: 'reads a count, and repeats nothing',
    reason: 'stored subscriptions keep their topics',
  },
  {
    request: 'a regular expression with a count after `\\E`',
    kafka: 'repeats the last quoted character',
    here: '`INVALID_REGULAR_EXPRESSION`; without `strict`, the count is text',
    reason: 'stored subscriptions keep their topics',
    matches: ({ request, here }) =>
      here === ErrorCode.INVALID_REGULAR_EXPRESSION && /\\E\{\d/.test(JSON.stringify(request)),
    endsRun: true,
  },
  {
    request: 'a return to the classic protocol while partitions move',
    kafka: 'gives the members their targets',
    here: 'leaves them their partitions, and rebalances',
    reason: 'two members could read one partition',
  },
];
