/**
 * How evenly the cluster is loaded: the replicas and leaders of each broker and rack, the disks, and the partitions
 * that depend on one rack without need. Includes all registered brokers in any state. Only reads.
 */
import type { Image } from '../image.ts';
import { listBrokers, nameOfTopic } from '../image.ts';
import { sorted, type LongWork } from '../long-work.ts';
import type { BrokerInfo, BrokerStatus, PartitionInfo } from '../model.ts';
import type { BrokerLoad } from './broker-loads.ts';
import { countLoads } from './broker-loads.ts';
import { usedDiskShare } from './capacity.ts';
import { groupByRack, isUsable } from './usable-brokers.ts';

/** All 0 if there are no values. */
export interface Spread {
  min: number;
  max: number;
  mean: number;
  /** The standard deviation of the whole population. */
  standardDeviation: number;
}

export interface BrokerBalance {
  id: number;
  rack: string;
  status: BrokerStatus;
  replicas: number;
  leaders: number;
  /** 0 to 1. Null if the broker reported no disk size. */
  diskUsed: number | null;
}

export interface RackBalance {
  /** '' = the brokers without a rack. */
  rack: string;
  brokers: number;
  replicas: number;
  leaders: number;
}

export interface BalanceReport {
  /** Sorted by id. */
  brokers: BrokerBalance[];
  /** Sorted by name. */
  racks: RackBalance[];
  perBroker: { replicas: Spread; leaders: Spread; diskUsed: Spread };
  perRack: { replicas: Spread; leaders: Spread };
  /** Partitions with several replicas in one rack, although another rack with a usable broker has none. */
  sharingRack: number;
  /** The first 1,000 of them, sorted by topic and number. */
  examples: { topic: string; partition: number }[];
}

const MAX_EXAMPLES = 1_000;

export function* balanceOf(image: Image): LongWork<BalanceReport> {
  const infos = listBrokers(image);
  const loads = yield* countLoads(image, infos);
  const brokers = infos.map((info) => balanceOfBroker(info, loads.get(info.id)));
  const racks = [...groupByRack(brokers)].map(([rack, members]): RackBalance => ({
    rack,
    brokers: members.length,
    replicas: sumOf(members.map(({ replicas }) => replicas)),
    leaders: sumOf(members.map(({ leaders }) => leaders)),
  }));
  const sharing = yield* findSharingRack(image, infos);
  return {
    brokers,
    racks,
    perBroker: {
      replicas: spreadOf(brokers.map(({ replicas }) => replicas)),
      leaders: spreadOf(brokers.map(({ leaders }) => leaders)),
      diskUsed: spreadOf(brokers.flatMap(({ diskUsed }) => diskUsed ?? [])),
    },
    perRack: {
      replicas: spreadOf(racks.map(({ replicas }) => replicas)),
      leaders: spreadOf(racks.map(({ leaders }) => leaders)),
    },
    sharingRack: sharing.length,
    examples: sharing.slice(0, MAX_EXAMPLES).map(({ topic, partition }) => ({ topic, partition })),
  };
}

function balanceOfBroker(info: Readonly<BrokerInfo>, load: BrokerLoad | undefined): BrokerBalance {
  return {
    id: info.id,
    rack: info.rack,
    status: info.status,
    replicas: load?.replicas ?? 0,
    leaders: load?.leaders ?? 0,
    diskUsed: usedDiskShare(info.resources) ?? null,
  };
}

function* findSharingRack(image: Image, infos: readonly Readonly<BrokerInfo>[]): LongWork<PartitionInfo[]> {
  const rackOf = new Map(infos.map(({ id, rack }) => [id, rack]));
  const usableRacks = new Set(infos.filter(isUsable).map(({ rack }) => rack));
  // One set is reused for all partitions, since allocating one for each would take most of the time.
  const racks = new Set<string | undefined>();
  const sharesRack = ({ replicas }: PartitionInfo): boolean => {
    racks.clear();
    for (const id of replicas) racks.add(rackOf.get(id));
    if (racks.size === replicas.length) return false;
    for (const rack of usableRacks) if (!racks.has(rack)) return true;
    return false;
  };
  const sharing: PartitionInfo[] = [];
  for (const { chunks } of yield* sorted(image.topics, nameOfTopic)) {
    for (const chunk of chunks) {
      for (const partition of chunk) if (partition !== null && sharesRack(partition)) sharing.push(partition);
      yield null;
    }
  }
  return sharing;
}

function spreadOf(values: readonly number[]): Spread {
  if (values.length === 0) return { min: 0, max: 0, mean: 0, standardDeviation: 0 };
  const mean = sumOf(values) / values.length;
  const variance = sumOf(values.map((value) => (value - mean) ** 2)) / values.length;
  const [min, max] = values.reduce(
    ([low, high], value) => [Math.min(low, value), Math.max(high, value)],
    [Infinity, -Infinity],
  );
  return { min, max, mean, standardDeviation: Math.sqrt(variance) };
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}
