/**
 * Chooses the replica that serves a consumer (KIP-392). Any replica does, but the leader may redirect the consumer to a
 * follower in its rack.
 */
import type { RequestOf } from '../../../protocol/api.ts';
import type { fetch } from '../../../protocol/schemas/records.ts';
import type { Broker } from '../../broker.ts';
import { isServing } from '../../../../metadata/coordinator-choice.ts';
import type { Replica } from '../../replication/replica.ts';
import type { RequestContext } from './handler.ts';

export const NAMES_RACK = 11;

export type FetchContext = RequestContext & { readonly request: RequestOf<typeof fetch> };

/**
 * Whether followers may serve this fetch. The test helpers and the schema registry must see every committed message, so
 * they stay with the leader.
 */
export function mayReadFollowers({ header, request, isOwn }: FetchContext): boolean {
  return header.version >= NAMES_RACK && isOwn !== true && (request.replicaState ?? request).replicaId < 0;
}

/** Undefined: this replica serves the consumer itself. */
export function preferredReplica(context: FetchContext, { leadership }: Replica, offset: number): number | undefined {
  const { broker, request } = context;
  if (broker.options.selectsByRack !== true || request.rackId === '' || !mayReadFollowers(context)) return undefined;
  const isNear = (id: number): boolean => isInRack(broker, id, request.rackId);
  return isNear(broker.options.id) ? undefined : leadership?.followerToRead(offset, isNear);
}

function isInRack({ image }: Broker, id: number, rack: string): boolean {
  const info = image.brokers.get(id);
  return info?.rack === rack && isServing(info);
}
