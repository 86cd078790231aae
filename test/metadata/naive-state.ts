/** The one object of `naive-model.ts`: its initial state, and how it is restored when a rule is broken. */
import type { BrokerInfo, ClusterMetadata, PartitionInfo, TopicInfo } from '../../src/metadata/model.ts';

/** The maps accept names like `__proto__`. */
export function emptyState(): ClusterMetadata {
  return {
    brokers: Object.create(null) as Record<string, BrokerInfo>,
    topics: Object.create(null) as Record<string, TopicInfo>,
    partitions: Object.create(null) as Record<string, PartitionInfo>,
    version: 0,
    lastModified: 0,
  };
}

/** `before` is the earlier state as JSON. */
export function restoreState(state: ClusterMetadata, before: string): void {
  const restored = JSON.parse(before) as ClusterMetadata;
  for (const name of ['brokers', 'topics', 'partitions'] as const) {
    const record = Object.create(null) as Record<string, never>;
    for (const [key, value] of Object.entries(restored[name])) record[key] = value as never;
    state[name] = record;
  }
}
