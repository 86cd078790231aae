/** What the host learns about connections as it happens, since that must outlive the broker. Types only. */
import type { Membership } from './activity.js';

/** Requests that only describe or administer something do not use it. */
/** `membership` names a group too, but only one in which the client has spoken as a member. */
export type UseKind = 'topic' | 'group' | 'membership' | 'transactionalId';

export type UseNotice = { readonly connection: string } & (
  | { readonly kind: 'connected'; readonly broker: number; readonly clientId: string }
  | { readonly kind: 'used'; readonly what: UseKind; readonly name: string }
  | { readonly kind: 'groupsReset' }
  | { readonly kind: 'closed'; readonly by: 'client' | 'idleClient' | 'broker' }
);

/** A member has closed its connection or lost it to another member, and stays in its group. */
export interface Disconnection {
  readonly kind: 'disconnection';
  readonly membership: Membership;
}

/** `firstClient`: this life of the broker has had a client. */
export type ClientNotice = UseNotice | Disconnection | { readonly kind: 'firstClient' };
