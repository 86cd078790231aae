/** Reports why a member says that it joins or leaves. */
import type { Broker } from '../../broker.ts';
import type { GivenReason } from '../../findings/given-reasons.ts';
import { truncateString } from '../../findings/truncate-string.ts';
import type { NamedMember } from './groups.ts';

/** Call this before the metadata write, so that the reason's timestamp is never later than its effect. */
export function noteReason(
  { shell }: Broker,
  request: GivenReason['request'],
  { groupId, memberId, groupInstanceId, reason }: NamedMember & { readonly reason: string | null },
): void {
  shell.sendReason?.({
    kind: 'reason',
    request,
    groupId: truncateString(groupId),
    member: truncateString(groupInstanceId ?? memberId),
    text: reason ? truncateString(reason) : null,
    unixMs: shell.unixMs(),
  });
}
