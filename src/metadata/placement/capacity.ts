/**
 * Estimates what a broker can carry from the resources it reported: its weight relative to other brokers, and how many
 * more partitions of a topic fit on its disk. A resource that a broker did not report counts as the average of the
 * others, and is ignored if none reported it. The sizes of partitions are estimates.
 */
import type { BrokerInfo, BrokerResources, TopicConfig } from '../model.ts';

/**
 * The weight of each resource. The disk counts most, since a partition occupies it even when nothing is read or
 * written.
 */
const SHARES = { disk: 2, cpu: 1, memory: 1, network: 1 };
type Amounts = { readonly [Resource in keyof typeof SHARES]: number | undefined };
const RESOURCES = Object.keys(SHARES) as (keyof typeof SHARES)[];

/** A broker with almost nothing free still has this weight. */
const MIN_WEIGHT = 0.01;

/**
 * A partition without a size limit is assumed to need this fraction of its disk, since Kafka recommends at most 4,000
 * partitions for each broker.
 */
const PARTITIONS_PER_DISK = 4_000;

/** Relative weights: brokers with equal resources have equal weights, and the average is usually 1. */
export function weighBrokers(brokers: readonly Readonly<BrokerInfo>[]): number[] {
  const amounts = brokers.map(({ resources }) => amountsOf(resources));
  const weights = brokers.map(() => 0);
  let shares = 0;
  for (const resource of RESOURCES) {
    const known = amounts.map((amount) => amount[resource]).filter((amount) => amount !== undefined);
    const mean = known.reduce((sum, amount) => sum + amount, 0) / Math.max(known.length, 1);
    if (mean === 0) continue;
    shares += SHARES[resource];
    amounts.forEach((amount, index) => {
      weights[index] = (weights[index] ?? 0) + (SHARES[resource] * (amount[resource] ?? mean)) / mean;
    });
  }
  return weights.map((weight) => (shares === 0 ? 1 : Math.max(weight / shares, MIN_WEIGHT)));
}

/**
 * The maximum size of a partition on such a disk, in whole bytes. Kafka's retention.bytes limits a single partition.
 */
export function estimatePartitionBytes(config: Readonly<TopicConfig>, resources: Readonly<BrokerResources>): number {
  const { retentionBytes } = config;
  // Kafka's largest long also means "unlimited", and is stored here as the largest safe integer.
  if (retentionBytes >= 0 && retentionBytes < Number.MAX_SAFE_INTEGER) return retentionBytes;
  return Math.floor((resources.diskTotalBytes || resources.diskAvailableBytes) / PARTITIONS_PER_DISK);
}

/**
 * How many more partitions of this size fit on the disk. `promisedBytes`: the size that the existing partitions may
 * reach. Their current data also counts as used, and so twice, since its size is unknown. A refusal is better than a
 * full disk. A disk of unknown size has space for any number.
 */
export function countRoom(resources: Readonly<BrokerResources>, promisedBytes: number, partitionBytes: number): number {
  const freeBytes = freeDiskOf(resources);
  if (freeBytes === undefined) return Infinity;
  const leftBytes = freeBytes - promisedBytes;
  return leftBytes <= 0 ? 0 : Math.floor(leftBytes / partitionBytes);
}

/** The used fraction of the disk, from 0 to 1. Undefined without a disk size. */
export function usedDiskShare(resources: Readonly<BrokerResources>): number | undefined {
  const freeBytes = freeDiskOf(resources);
  const { diskTotalBytes } = resources;
  return freeBytes === undefined || diskTotalBytes === 0 ? undefined : 1 - freeBytes / diskTotalBytes;
}

function amountsOf(resources: Readonly<BrokerResources>): Amounts {
  const { memoryTotalBytes, memoryUsedBytes, cpuCores, networkBandwidthBytesPerSecond } = resources;
  return {
    disk: freeDiskOf(resources),
    cpu: cpuCores === 0 ? undefined : cpuCores,
    memory: memoryTotalBytes === 0 ? undefined : Math.max(memoryTotalBytes - memoryUsedBytes, 0),
    network: networkBandwidthBytesPerSecond === 0 ? undefined : networkBandwidthBytesPerSecond,
  };
}

/**
 * Undefined if neither the size nor the free bytes are known. If they contradict each other, the smaller value counts.
 */
function freeDiskOf(resources: Readonly<BrokerResources>): number | undefined {
  const { diskTotalBytes, diskUsedBytes, diskAvailableBytes } = resources;
  if (diskTotalBytes === 0) return diskAvailableBytes === 0 ? undefined : diskAvailableBytes;
  const unusedBytes = Math.max(diskTotalBytes - diskUsedBytes, 0);
  return diskAvailableBytes === 0 ? unusedBytes : Math.min(diskAvailableBytes, unusedBytes);
}
