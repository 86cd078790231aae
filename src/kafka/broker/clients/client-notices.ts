/** Connection events that a broker sends to the host immediately, since they must outlive the broker. Types only. */
import type { Membership } from './activity.ts';
import type { ClientInfo } from './client-info.ts';

/**
 * What a client can use. Requests that only describe or administer a resource do not count as using it. `output` also
 * names a topic, but only one that the client writes. `membership` names a group in which it has acted as a member.
 */
export type UseKind = 'topic' | 'output' | 'group' | 'membership' | 'transactionalId';

export type UseNotice = { readonly connection: string } & (
  | { readonly kind: 'connected'; readonly broker: number; readonly clientId: string }
  | { readonly kind: 'used'; readonly what: UseKind; readonly name: string }
  | { readonly kind: 'groupsReset' }
  | { readonly kind: 'leftGroup'; readonly groupId: string }
  | { readonly kind: 'closed'; readonly by: 'client' | 'idleClient' | 'broker' }
);

/**
 * A member has closed its connection, or another member has taken the connection over. The member is still in its
 * group.
 */
export interface Disconnection {
  readonly kind: 'disconnection';
  readonly membership: Membership;
}

/**
 * `clientRecord`: a connection's record has changed. Once it is closed, the record covers all closed connections of its
 * client. `clientsReset`: the broker has forgotten its records.
 */
export type RecordNotice = { readonly broker: number } & (
  | { readonly kind: 'clientRecord'; readonly connection: string; readonly client: ClientInfo }
  | { readonly kind: 'clientsReset' }
);

/** `firstClient`: this incarnation of the broker has seen its first client. */
export type ClientNotice = UseNotice | Disconnection | RecordNotice | { readonly kind: 'firstClient' };
