/** The writes of the fixture with rules 18. Each has a request id, so a repetition returns its stored result. */
import type { MetadataStore } from '../../src/index.ts';

/** Changes a topic at a time before its creation, and moves a partition beside a replica that is out of sync. */
export async function moveAndChange(store: MetadataStore, name: string): Promise<unknown[]> {
  const results: unknown[] = [];
  const once = () => ({ requestId: `${name}-${results.length}` });
  results.push(await store.createTopic(name, { partitions: 1, replicationFactor: 3, assignment: [[1, 2, 3]] }, once()));
  const data = { name, config: { retentionMs: 5 } };
  results.push((await store.propose({ type: 'update_topic', data, timestamp: 1 }, once())).value);
  results.push(await store.alterReassignments([{ topic: name, partition: 0, replicas: [1, 3, 4] }], once()));
  results.push(await store.updateIsr(name, 0, [1, 2, 4], once()));
  return JSON.parse(JSON.stringify(results)) as unknown[];
}
