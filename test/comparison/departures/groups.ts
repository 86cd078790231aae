/** Departures of groups of the consumer protocol (KIP-848), and of those with members of both protocols. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import type { Departure, Difference } from '../departure.ts';
import { SITUATION, type Situation } from '../scenarios/shared/group-situations.ts';
import { errorsIn } from '../sequence.ts';

/** The errors of each request that was sent in this situation, up to the one that differs. */
function outcomesOf(situation: Situation, { earlier, responses: [kafka] }: Difference): (number | string)[][] {
  return earlier.flatMap(({ label, response }, place) =>
    label === SITUATION && response === situation ? [errorsIn(earlier[place + 1]?.response ?? kafka)] : [],
  );
}

function follows(situation: Situation): (difference: Difference) => boolean {
  return (difference) => outcomesOf(situation, difference).some((errors) => errors.length === 0);
}

export const departures: readonly Departure[] = [
  {
    request: 'a KIP-848, share or streams heartbeat for a group that is gone',
    kafka: '`GROUP_ID_NOT_FOUND`',
    here: '`UNKNOWN_MEMBER_ID`',
    reason: 'the member joins again after `reset()`',
    matches: ({ api, kafka, here }) =>
      /^(Consumer|Share|Streams)GroupHeartbeat$/.test(api) &&
      kafka === ErrorCode.GROUP_ID_NOT_FOUND &&
      here === ErrorCode.UNKNOWN_MEMBER_ID,
  },
  {
    request: 'a KIP-848, share or streams heartbeat that changes the assignment',
    kafka: 'assigns once per second, and resolves a regular expression later',
    here: 'does both at once',
    reason: 'tests need not wait',
  },
  {
    request: 'the heartbeat interval of KIP-848, share groups and streams groups',
    kafka: '5 seconds',
    here: '500 ms',
    reason: 'tests need not wait',
  },
  {
    request: 'a streams heartbeat in a group with hosts, while a source topic is missing or a topic does not fit',
    kafka: '`UNKNOWN_SERVER_ERROR`',
    here: 'names the problem in a status',
    reason: 'Kafka does so too without `application.server`',
    matches: ({ api, kafka, responses: [, here] }) =>
      api === 'StreamsGroupHeartbeat' &&
      kafka === ErrorCode.UNKNOWN_SERVER_ERROR &&
      /"statusCode":[12]/.test(JSON.stringify(here)),
    endsRun: true,
  },
  {
    request: 'a heartbeat of a static streams member, after one with its instance id was fenced',
    kafka: 'may take all its tasks until the next generation',
    here: 'leaves them',
    reason: 'a refused request should change nothing',
    matches: ({ api, path, kafka, earlier }) =>
      api === 'StreamsGroupHeartbeat' &&
      /(active|standby)(Tasks|Partitions)$/.test(path) &&
      kafka === 0 &&
      earlier.some(({ response }) => JSON.stringify(response).includes(`"errorCode":${ErrorCode.FENCED_INSTANCE_ID}`)),
    endsRun: true,
  },
  {
    request: 'StreamsGroupDescribe of a new group whose topics exist, before its second heartbeat',
    kafka: 'gives the internal topics 0 partitions',
    here: 'gives their number',
    reason: 'Kafka does so too from the second heartbeat on',
    matches: ({ path, kafka, responses: [, here] }) =>
      /^groups.topology.subtopologies.\w+Topics.partitions$/.test(path) &&
      kafka === 0 &&
      JSON.stringify(here).includes('"groupEpoch":2,'),
  },
  {
    request: 'the offsets of tasks that a member of a streams group has reported',
    kafka: 'may forget them, since it keeps them only in memory',
    here: 'keeps them with the member',
    reason: 'any broker can describe the group',
    matches: ({ path, kafka }) => path === 'groups.members.taskOffsets' && JSON.stringify(kafka) === '[]',
  },
  {
    request: 'a member without topics joins a KIP-848 group just after another has left',
    kafka: 'may assign as if all members had the topics of one of them',
    here: 'assigns each its own topics',
    reason: 'nobody would read some partitions',
    matches: follows('no topics'),
    endsRun: true,
  },
  {
    request: 'a KIP-848 member joins again under its id, but with another instance id',
    kafka: 'forgets what it had, and gives it partitions later',
    here: 'leaves it its partitions; `UNRELEASED_INSTANCE_ID` if another member has that instance id',
    reason: 'a client keeps its instance id as long as its member id, and the group would have it twice',
    matches: (difference) =>
      outcomesOf('another instance id', difference).some(([error]) =>
        [undefined, ErrorCode.UNRELEASED_INSTANCE_ID, ErrorCode.UNKNOWN_SERVER_ERROR].some((each) => each === error),
      ),
    endsRun: true,
  },
  {
    request: 'a return to the classic protocol while partitions move',
    kafka: 'gives the members their targets',
    here: 'leaves them their partitions, and rebalances',
    reason: 'two members could read one partition',
    // LeaveGroup may refuse one member and remove another.
    matches: (difference) => outcomesOf('return while moving', difference).length > 0,
    endsRun: true,
  },
  {
    request: 'the ranges of two classic members without instance ids in a KIP-848 group',
    kafka: 'follow the order of its random member ids',
    here: 'follow that of ids which begin with the client id',
    reason: 'Kafka itself does not repeat that order',
    matches: (difference) => outcomesOf('two generated ids', difference).length > 0,
    endsRun: true,
  },
  {
    request: 'a KIP-848 member cannot join since the classic members are changing their assignor',
    kafka: 'also fails the JoinGroup requests that wait',
    here: 'lets them wait for the rebalance',
    reason: 'an operation that is refused changes no metadata',
    matches: ({ earlier }) => {
      const refused = earlier.findLastIndex(
        ({ label, response }) =>
          label.startsWith('ConsumerGroupHeartbeat') && errorsIn(response).includes(ErrorCode.UNKNOWN_SERVER_ERROR),
      );
      const isWaiting = ({ label, response }: (typeof earlier)[number]): boolean =>
        label.startsWith('JoinGroup') && response === 'waiting';
      return refused !== -1 && earlier.slice(0, refused).some(isWaiting);
    },
    endsRun: true,
  },
];
