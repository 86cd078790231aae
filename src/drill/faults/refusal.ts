/** How Kafka temporarily refuses a write, which depends on the producer's `acks`. */
import type { Disturbance } from './fault.ts';
import { acksAt, type PlaceRequests } from '../places/request-kinds.ts';

export function refusalAt(placeRequests: PlaceRequests): Disturbance {
  const acks = acksAt(placeRequests);
  const when: Disturbance['when'] = ({ request }) => request['acks'] === acks;
  // Without a response, a broker reports an error by closing the connection.
  if (acks === 0) return { when, disconnect: true };
  return { when, error: acks === -1 ? 'NOT_ENOUGH_REPLICAS' : 'NOT_LEADER_OR_FOLLOWER' };
}
