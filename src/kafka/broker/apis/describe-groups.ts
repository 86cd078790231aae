/** DescribeGroups: the members and assignments of classic groups. */
import type { ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import type { Release } from '../../protocol/releases.ts';
import { describeGroups } from '../../protocol/schemas/groups.ts';
import { textToBytes } from '../../../metadata/groups/bytes-as-text.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { Operation } from '../security/access-rules.ts';
import { isWrongCoordinator } from './shared/brokers.ts';
import { callGroups, withOperations } from './shared/groups.ts';
import { defineHandler } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { clientOf } from './shared/member-ids.ts';

type DescribedGroup = ResponseOf<typeof describeGroups>['groups'][number];

/** Older clients treat a missing group as a dead one. */
const KNOWS_MISSING_GROUPS = 6;

export const describeGroupsHandler = defineHandler({
  api: describeGroups,
  authorize: (_, access) => ({ groups: (groupId) => access.group(Operation.Describe, groupId) }),
  errorResponse: ({ groups }, errorCode) => ({ groups: groups.map((groupId) => ({ errorCode, groupId })) }),
  handle(exchange) {
    const { broker, request, respond, header } = exchange;
    const describeOne = (groupId: string, described: (group: DescribedGroup) => void): void => {
      if (isWrongCoordinator(exchange, 'group', groupId)) {
        described({ ...describe(groupId, ErrorCode.NOT_COORDINATOR, null), groupState: '' });
        return;
      }
      callGroups(broker, 'describe', [groupId], (errorCode, group) => {
        // Only classic groups are described here. Every other group type has its own API.
        const found = group?.type === undefined ? group : undefined;
        if (found === undefined && header.version >= KNOWS_MISSING_GROUPS) {
          const errorMessage = `Group ${groupId} ${group ? 'is not a classic group' : 'not found'}.`;
          described({ ...describe(groupId, ErrorCode.GROUP_ID_NOT_FOUND, null), errorMessage });
        } else described(inRelease(describe(groupId, errorCode, found), broker.settings.release));
      });
    };
    mapConcurrently([...new Set(request.groups)], describeOne, (all) => respond(withOperations(exchange, all)));
  },
});

function inRelease(group: DescribedGroup, release: Release): DescribedGroup {
  if (release.has('newCoordinator') || group.groupState === 'Stable') return group;
  return { ...group, members: group.members.map((member) => ({ ...member, memberAssignment: new Uint8Array(0) })) };
}

/** Describes a classic group. As in Kafka, only a stable one shows its protocol and subscriptions. */
function describe(groupId: string, errorCode: ErrorNumber, found: GroupDescription | null | undefined): DescribedGroup {
  const isStable = found?.state === 'Stable';
  return {
    groupId,
    errorCode,
    groupState: found ? found.state : 'Dead',
    protocolType: found?.protocolType ?? '',
    protocolData: isStable ? found.protocol : '',
    members: (found?.members ?? []).map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.instanceId ?? null,
      clientId: clientOf(member).id,
      clientHost: clientOf(member).host,
      memberMetadata: textToBytes(isStable ? member.metadata : ''),
      memberAssignment: textToBytes(member.lastAssignment ?? member.assignment),
    })),
  };
}
