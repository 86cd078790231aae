/**
 * The situations in which a group of the consumer protocol departs from Kafka's. The difference may show only many
 * requests later, so the transcript notes where such a situation begins.
 */
import type { ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import { consumerGroupDescribe } from '../../../../src/kafka/protocol/schemas/groups.ts';
import type { Clients } from '../../clients.ts';

export type Situation = 'no topics' | 'another instance id' | 'return while moving' | 'two generated ids';
export const SITUATION = 'situation';

type Group = ResponseOf<typeof consumerGroupDescribe>['groups'][number];
type Member = Group['members'][number];

interface Named {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

const CLASSIC_MEMBER = 0;

/** Undefined: the release has no consumer protocol. */
export async function findConsumerGroup(clients: Clients, groupId: string): Promise<Group | undefined> {
  if (!clients.offers(consumerGroupDescribe)) return undefined;
  const route = { broker: await clients.coordinatorOf('group', groupId) };
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  return (await clients.look(consumerGroupDescribe, 1, request, route)).groups[0];
}

async function note(
  clients: Clients,
  groupId: string,
  situationsIn: (group: Group) => Partial<Record<Situation, boolean>>,
): Promise<void> {
  const group = await findConsumerGroup(clients, groupId);
  if (group === undefined || group.errorCode) return;
  for (const [situation, isSo] of Object.entries(situationsIn(group))) if (isSo) clients.observe(SITUATION, situation);
}

/** Before a heartbeat with the epoch 0. */
export function noteFirstBeat(clients: Clients, groupId: string, named: Named, hasTopics: boolean): Promise<void> {
  return note(clients, groupId, (group) => {
    const own = group.members.find(({ memberId }) => memberId === named.memberId);
    const holder = holderIn(group, named);
    const isChanged = own !== undefined && named.groupInstanceId !== null && own !== holder;
    const departs =
      holder === undefined ? group.groupState === 'Reconciling' : holder.memberEpoch === -2 || isClassic(holder);
    return { 'no topics': !hasTopics && joinsEquals(group, named), 'another instance id': isChanged && departs };
  });
}

export async function noteJoin(clients: Clients, groupId: string, named: Named, hasTopics: boolean): Promise<void> {
  const getsId = named.memberId === '' && named.groupInstanceId === null;
  if (hasTopics && named.groupInstanceId === null && !getsId) return;
  await note(clients, groupId, (group) => {
    const holder = holderIn(group, named);
    const replaces = holder !== undefined && !isClassic(holder) && isNamed(holder, named);
    return {
      'no topics': !hasTopics && joinsEquals(group, named),
      'two generated ids': getsId && group.members.some(isSortedByGeneratedId),
      'return while moving':
        replaces && group.groupState !== 'Stable' && group.members.every((each) => each === holder || isClassic(each)),
    };
  });
}

export function noteLeave(clients: Clients, groupId: string, leaving: readonly Named[]): Promise<void> {
  return note(clients, groupId, ({ groupState, members }) => {
    const left = members.filter((member) => !leaving.some((named) => isNamed(member, named)));
    const returns = left.length > 0 && left.length < members.length && left.every(isClassic);
    return { 'return while moving': returns && groupState !== 'Stable' };
  });
}

/** A new member comes before the first heartbeat after a leave, and all others have the same topics. */
function joinsEquals(group: Group, named: Named): boolean {
  const { groupState, members } = group;
  const isNew = holderIn(group, named) === undefined && members.every(({ memberId }) => memberId !== named.memberId);
  const subscriptions = new Set(members.map(({ subscribedTopicNames }) => subscribedTopicNames.toSorted().join()));
  return groupState === 'Assigning' && isNew && subscriptions.size === 1 && !subscriptions.has('');
}

function holderIn({ members }: Group, { groupInstanceId }: Named): Member | undefined {
  return members.find(({ instanceId }) => instanceId !== null && instanceId === groupInstanceId);
}

function isNamed(member: Member, { memberId, groupInstanceId }: Named): boolean {
  if (groupInstanceId === null) return member.memberId === memberId;
  return member.instanceId === groupInstanceId && (memberId === '' || member.memberId === memberId);
}

/** The ids that scenarios make up begin with a tilde. */
function isSortedByGeneratedId({ memberId, instanceId }: Member): boolean {
  return instanceId === null && !memberId.startsWith('~');
}

function isClassic({ memberType }: Member): boolean {
  return memberType === CLASSIC_MEMBER;
}
