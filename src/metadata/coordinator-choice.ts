/** Chooses the coordinator of a group or transactional id. Brokers and the controller make the same choice. */
import { hashOf } from './buckets.ts';
import type { Image } from './image.ts';
import { settingsKey, type BrokerInfo } from './model.ts';
import { coordinatorResource, type CoordinatorKind } from './settings/resource-settings.ts';

/** The cluster's first brokers, whether they started with its nodes or were added together afterwards. */
export type InitialIds = Pick<readonly number[], 'includes'>;

/** Whether the broker serves clients, which a draining broker still does. */
export function isServing(info: Readonly<BrokerInfo> | undefined): boolean {
  return info?.status === 'alive' || info?.status === 'draining';
}

/** The broker that `moveCoordinator` has chosen. */
export function chosenCoordinatorId(
  { settings }: Pick<Image, 'settings'>,
  kind: CoordinatorKind,
  key: string,
): number | undefined {
  const id = settings.get(settingsKey(coordinatorResource(kind, key)))?.values['broker'];
  return id === undefined ? undefined : Number(id);
}

/**
 * Each key ranks the brokers in its own order (rendezvous hashing), so a broker failure moves only that broker's
 * keys. As in Kafka, a broker that is added later takes no keys from the others.
 */
export function chooseCoordinator(
  key: string,
  serving: readonly Readonly<BrokerInfo>[],
  initialIds: InitialIds,
): Readonly<BrokerInfo> | undefined {
  const initial = serving.filter(({ id }) => initialIds.includes(id));
  const candidates = initial.length > 0 ? initial : serving;
  const hash = hashOf(key);
  return candidates.toSorted((one, other) => rankOf(hash, one.id) - rankOf(hash, other.id))[0];
}

/** The finalizer of MurmurHash3. Without it, keys that differ only at their end would rank the brokers alike. */
function rankOf(hash: number, brokerId: number): number {
  let rank = hash ^ Math.imul(brokerId, 0x9e3779b9);
  rank = Math.imul(rank ^ (rank >>> 16), 0x85ebca6b);
  rank = Math.imul(rank ^ (rank >>> 13), 0xc2b2ae35);
  return (rank ^ (rank >>> 16)) >>> 0;
}
