/** Reads heartbeats of the consumer protocol. */
import { has } from '../../../base/versions/rules.ts';
import type { InputReader } from '../../input-reader.ts';
import {
  LONGEST_SESSION_MS,
  MAX_GENERATION,
  MAX_PARTITIONS_PER_TOPIC,
  MAX_PATTERN_LENGTH,
  MAX_REBALANCE_TIMEOUT_MS,
} from '../../limits.ts';
import { isTopicId } from '../../topic-id.ts';
import type { Assignment } from '../assignors.ts';
import { readClaims } from '../claims.ts';
import type { Claims } from '../operations.ts';
import { ASSIGNOR_NAMES } from '../assignors.ts';
import { limitOf, readClient, readGroupId, readInstanceId, readName, readSessionTimeout } from '../group-input.ts';
import type { ConsumerMember, GroupMember } from '../group-member.ts';
import { isTopicPattern } from './topic-pattern.ts';

/** The member epoch with which a member leaves the group. */
export const LEAVES = -1;
/** The member epoch with which a static member leaves temporarily. It will return under another member id. */
export const LEAVES_TEMPORARILY = -2;

/** A parsed heartbeat. Absent fields are unchanged since the previous heartbeat. */
export interface ParsedHeartbeat extends Pick<GroupMember, 'client'> {
  readonly groupType: 'consumer' | 'share';
  readonly isDelayed: boolean;
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly instanceId?: string;
  readonly sessionTimeoutMs?: number;
  readonly rebalanceTimeoutMs?: number;
  readonly changes: Partial<
    Pick<ConsumerMember, 'clientId' | 'rackId' | 'assignor' | 'topics' | 'pattern' | 'permitted'>
  >;
  /** ACLs restrict the member, but the heartbeat does not list the permitted topics. */
  readonly lacksPermitted: boolean;
  readonly claims: Claims;
  readonly owned: Assignment | null;
}

export function readConsumerHeartbeat(input: InputReader, maxSessionMs = LONGEST_SESSION_MS): ParsedHeartbeat {
  const ids = {
    groupId: readGroupId(input, { isJoined: true }),
    memberId: readName(input, 'memberId', 1),
    ...readInstanceId(input),
  };
  const memberEpoch = input.has('memberEpoch') ? input.integer('memberEpoch', LEAVES_TEMPORARILY, MAX_GENERATION) : 0;
  if (memberEpoch === LEAVES_TEMPORARILY && !input.has('instanceId')) {
    input.reportProblem('Only a static member can leave temporarily.');
  }
  const times = {
    ...readWhere(input, 'sessionTimeoutMs', () => readSessionTimeout(input, maxSessionMs)),
    ...readWhere(input, 'rebalanceTimeoutMs', (name) => input.integer(name, 1, MAX_REBALANCE_TIMEOUT_MS)),
  };
  const owned = input.has('owned') ? readPartitions(input, 'owned') : null;
  const lacksPermitted = has(input.rules, 'permittedTopics') && input.value('permitted') === null;
  const sender = { ...readClient(input), claims: readClaims(input), lacksPermitted };
  return { ...readGroupType(input), ...ids, memberEpoch, ...times, ...sender, changes: readChanges(input), owned };
}

function readGroupType(input: InputReader): Pick<ParsedHeartbeat, 'groupType' | 'isDelayed'> {
  const isGiven = has(input.rules, 'shareGroups') && input.has('groupType');
  if (!isGiven || input.choice('groupType', ['consumer', 'share']) !== 'share')
    return { groupType: 'consumer', isDelayed: false };
  for (const name of ['instanceId', 'pattern', 'permitted', 'assignor'])
    if (input.has(name)) input.reportProblem(`A share group member cannot have ${name}.`);
  return { groupType: 'share', isDelayed: input.flag('isDelayed') };
}

/** Reads the member's changeable fields. Also used for snapshots. */
export function readChanges(input: InputReader): ParsedHeartbeat['changes'] {
  const isRestricted = has(input.rules, 'permittedTopics') && (input.value('permitted') ?? null) !== null;
  return {
    ...readWhere(input, 'clientId', (name) => readName(input, name)),
    ...readWhere(input, 'rackId', (name) => readName(input, name)),
    ...readWhere(input, 'assignor', (name) => input.choice(name, ASSIGNOR_NAMES) ?? ''),
    ...readWhere(input, 'topics', (name) => readTopics(input, name)),
    ...(isRestricted ? { permitted: readTopics(input, 'permitted') } : {}),
    ...readWhere(input, 'pattern', (name) =>
      input.text(
        name,
        'a regular expression',
        (text) => text.length <= MAX_PATTERN_LENGTH && isTopicPattern(text, input.rules),
      ),
    ),
  };
}

export function readWhere<Name extends string, Value>(
  input: InputReader,
  name: Name,
  read: (name: Name) => Value,
): { readonly [Each in Name]?: Value } {
  return input.has(name) ? ({ [name]: read(name) } as { readonly [Each in Name]?: Value }) : {};
}

/** Distinct and sorted, so that another order is no change. */
function readTopics(input: InputReader, member: string): readonly string[] {
  const names = input.list(member, limitOf(input.rules, 'topics'));
  for (const name of names) {
    const isName = typeof name === 'string' && name.length <= limitOf(input.rules, 'topic');
    if (!isName) input.report(member, 'an array of names', name);
  }
  return [...new Set(names as readonly string[])].sort();
}

function readPartitions(input: InputReader, name: string): Assignment {
  const range = { from: 0, to: MAX_PARTITIONS_PER_TOPIC - 1 };
  const topics = input.readers(name, Number.MAX_SAFE_INTEGER).map((each) => {
    const topicId = each.text('topicId', 'the id of a topic', isTopicId);
    return [topicId, each.integers('partitions', range, MAX_PARTITIONS_PER_TOPIC)] as const;
  });
  return Object.fromEntries(topics);
}
