/** Finds the entry of a partition in a list in constant time. */

interface OfPartition {
  readonly topic: string;
  readonly partition: number;
}

export type PartitionIndex<Entry = OfPartition> = (topic: string, partition: number) => Entry | undefined;

export function indexByPartition<Entry extends OfPartition>(entries: readonly Entry[]): PartitionIndex<Entry> {
  const topics = new Map<string, Map<number, Entry>>();
  for (const entry of entries) {
    topics.set(entry.topic, (topics.get(entry.topic) ?? new Map<number, Entry>()).set(entry.partition, entry));
  }
  return (topic, partition) => topics.get(topic)?.get(partition);
}
