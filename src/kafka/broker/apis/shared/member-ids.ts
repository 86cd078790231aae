/**
 * Generates group member ids, and maps members back to their clients. As in Kafka, a member id begins with the client
 * id.
 */
import type { GroupMemberDescription } from '../../../../metadata/groups/queries.ts';
import type { Broker } from '../../broker.ts';
import type { RequestContext } from './handler.ts';

type Client = NonNullable<GroupMemberDescription['client']>;

const MADE_HERE = /-member[0-9a-z]+$/;
/** The longest client id within a member id, which leaves space for the rest. */
const MAX_CLIENT_ID = 200;

/** Returns null if the broker has just started and cannot generate unique ids yet. */
export function makeMemberId(broker: Broker, clientId: string | null): string | null {
  const unique = broker.takeProducerId();
  return unique === null ? null : `${(clientId ?? '').slice(0, MAX_CLIENT_ID)}-member${unique.toString(36)}`;
}

export function isMadeHere(memberId: string): boolean {
  return MADE_HERE.test(memberId);
}

/** Members that joined before metadata rules version 11, or through the store API, have no host. */
export function clientOf({ memberId, client, consumer }: GroupMemberDescription): Client {
  const id = isMadeHere(memberId) ? memberId.replace(MADE_HERE, '') : (consumer?.clientId ?? '');
  return client ?? { id, host: '' };
}

/**
 * The client id and host of a request. Kafka writes a host as Java does: after a slash, and with all eight parts of an
 * IPv6 address.
 */
export function senderOf({ header, access: { host } }: RequestContext): Client {
  const [first = [], last] = host.split('::').map((half) => half.split(':').filter((part) => part !== ''));
  const zeros = last === undefined ? [] : new Array<string>(Math.max(0, 8 - first.length - last.length)).fill('0');
  return { id: header.clientId ?? '', host: `/${[...first, ...zeros, ...(last ?? [])].join(':')}` };
}
