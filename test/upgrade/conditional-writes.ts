/** The writes of the fixture with rules 17. Each has a request id, so a repetition returns its stored result. */
import type { ClusterError, MetadataStore } from '../../src/index.ts';

/** Makes each conditional write with a false condition, and then with a true one. Returns the results as JSON data. */
export async function writeConditionally(store: MetadataStore, name: string, brokerId: number): Promise<unknown[]> {
  const deleted = `${name}-deleted`;
  for (const each of [name, deleted])
    await store.createTopic(each, { partitions: 1, replicationFactor: 2, assignment: [[1, 2]] }, { requestId: each });
  const writes: [(options: object) => Promise<unknown>, field: string, value: unknown][] = [
    [(o) => store.updateBroker(brokerId, { rack: name }, o), 'status', 'alive'],
    [(o) => store.unregisterBroker(brokerId, o), 'rack', name],
    [(o) => store.updateTopic(name, { config: { retentionMs: 5 } }, o), 'numPartitions', 1],
    [(o) => store.deleteTopic(deleted, o), 'name', deleted],
    [(o) => store.updateLeader(name, 0, 2, 7, o), 'leader', 1],
    [(o) => store.updateIsr(name, 0, [2], o), 'addingReplicas', undefined],
    [(o) => store.updateReplicas(name, 0, [2, 3], o), 'replicas', [1, 2]],
    [(o) => store.updatePartition(name, 0, { isr: [2, 3] }, o), 'partitionEpoch', 3],
  ];
  const results: unknown[] = [];
  const describe = ({ code, details }: ClusterError): object => ({ code, details });
  for (const [write, field, value] of writes) {
    for (const expected of [null, value])
      results.push(
        await write({ expect: { [field]: expected }, requestId: `${name}-${results.length}` }).catch(describe),
      );
  }
  return JSON.parse(JSON.stringify(results)) as unknown[];
}
