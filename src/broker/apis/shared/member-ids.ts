/**
 * The ids that this broker gives to group members. As in Kafka they begin with the client's id, which appears in the
 * description of a group.
 */
import type { Broker } from '../../broker.js';

const MADE_HERE = /-member[0-9a-z]+$/;
/** Leaves space for the rest of the id. */
const MAX_CLIENT_ID = 200;

/** Null: the broker has just started, and cannot tell its own ids from others yet. */
export function makeMemberId(broker: Broker, clientId: string | null): string | null {
  const unique = broker.takeProducerId();
  return unique === null ? null : `${(clientId ?? '').slice(0, MAX_CLIENT_ID)}-member${unique.toString(36)}`;
}

export function isMadeHere(memberId: string): boolean {
  return MADE_HERE.test(memberId);
}

/** '' for members that joined through this program's own API. */
export function clientIdIn(memberId: string): string {
  return isMadeHere(memberId) ? memberId.replace(MADE_HERE, '') : '';
}
