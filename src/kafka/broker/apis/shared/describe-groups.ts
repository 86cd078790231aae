/** What the APIs that describe consumer, share and streams groups have in common. */
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import type { GroupDescription } from '../../../../metadata/groups/queries.ts';
import { callGroups, refuseGroup, withOperations } from './groups.ts';
import type { RequestContext } from './handler.ts';
import { mapConcurrently } from './map-concurrently.ts';

interface Refused {
  readonly groupId: string;
  readonly errorCode: ErrorNumber;
  readonly errorMessage?: string;
  readonly members: [];
}

interface Describing<Group> extends RequestContext {
  readonly request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean };
  readonly respond: (response: { groups: (Group | Refused)[] }) => void;
}

interface Protocol<Group> {
  readonly type: 'consumer' | 'share' | 'streams';
  /** False: the broker's settings disable this group protocol. */
  readonly isEnabled: boolean;
  /** Undefined: the group has another protocol. */
  describe(group: GroupDescription): Group | undefined;
}

export function describeGroups<Group extends { readonly groupId: string; readonly errorCode?: number | undefined }>(
  exchange: Describing<Group>,
  protocol: Protocol<Group>,
): void {
  const { broker, request, respond } = exchange;
  const describeOne = (groupId: string, done: (group: Group | Refused) => void): void => {
    const refusal = protocol.isEnabled ? refuseGroup(exchange, groupId) : ErrorCode.UNSUPPORTED_VERSION;
    if (refusal !== undefined) {
      done({ groupId, errorCode: refusal, members: [] });
      return;
    }
    callGroups(broker, 'describe', [groupId], (errorCode, found) => {
      const described = found ? protocol.describe(found) : undefined;
      if (described !== undefined) done(described);
      else if (errorCode !== ErrorCode.NONE) done({ groupId, errorCode, members: [] });
      else {
        const errorMessage = `Group ${groupId} ${found === undefined ? 'not found' : `is not a ${protocol.type} group`}.`;
        done({ groupId, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage, members: [] });
      }
    });
  };
  mapConcurrently([...new Set(request.groupIds)], describeOne, (all) => respond(withOperations(exchange, all)));
}
