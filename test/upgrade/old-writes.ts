/**
 * The contents of the fixtures: writes of every kind, accepted and refused, in one order. Each is sent through the
 * public API of the program that makes the fixture.
 */
import type { MetadataStore, Operation } from '../../src/index.ts';

type Write = Operation | { readonly requestId: string; readonly operation: Operation };

const ORDERS = { topic: 'orders', partition: 0 };
const GROUP = { groupId: 'billing', memberId: '', protocolType: 'consumer' };
const MEMBER = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 60_000, protocols: [{ name: 'range', metadata: '' }] };

function broker(id: number, incarnationId?: string): Operation {
  const addr = `broker-${id}:9092`;
  return { type: 'register_broker', data: incarnationId === undefined ? { id, addr } : { id, addr, incarnationId } };
}

function topic(name: string, partitions: number, replicationFactor: number): { name: string } & Sizes {
  return { name, partitions, replicationFactor };
}

interface Sizes {
  partitions: number;
  replicationFactor: number;
}

function setStatus(id: number, status: 'alive' | 'dead' | 'draining'): Operation {
  return { type: 'update_broker', data: { id, change: { status } } };
}

function commit(groupId: string, topics: readonly string[]): Operation {
  const offsets = topics.map((name) => ({ topic: name, partition: 0, offset: 7 }));
  return { type: 'commit_offsets', data: { groupId, offsets } };
}

export const BEFORE_SNAPSHOT: readonly Write[] = [
  ...[1, 2, 3, 4].map((id) => broker(id, `first-${id}`)),
  broker(5),
  broker(5),
  broker(1, 'first-1'),
  broker(1, 'second-1'),
  { type: 'create_topic', data: topic('orders', 4, 3) },
  { type: 'create_topic', data: topic('orders', 4, 3) },
  { type: 'create_topic', data: topic('wide', 1, 9) },
  { type: 'create_topics', data: { topics: [topic('a.b', 1, 1), topic('a_b', 1, 1), topic('big', 2, 9)] } },
  { type: 'create_topics', data: { topics: [topic('only-asked', 1, 1)], validateOnly: true } },
  { requestId: 'payments', operation: { type: 'create_topic', data: topic('payments', 2, 2) } },
  { requestId: 'payments', operation: { type: 'create_topic', data: topic('payments', 2, 2) } },
  { requestId: 'payments', operation: { type: 'create_topic', data: topic('other', 1, 1) } },
  { requestId: 'no-topic', operation: { type: 'delete_topic', data: { name: 'nothing' } } },
  { type: 'unregister_broker', data: { id: 1 } },
  { type: 'unregister_broker', data: { id: 99 } },
  // A controlled shutdown, and a registration of the broker's next incarnation before it has ended.
  setStatus(2, 'draining'),
  broker(2, 'second-2'),
  { type: 'create_topic', data: topic('while-draining', 3, 3) },
  { type: 'update_leader', data: { ...ORDERS, leader: 99, leaderEpoch: 9 } },
  { type: 'update_leader', data: { ...ORDERS, partition: 3, leader: 1, leaderEpoch: 0 } },
  { type: 'update_isr', data: { ...ORDERS, partition: 77, isr: [1] } },
  commit('reports', ['orders']),
];

export const AFTER_SNAPSHOT: readonly Write[] = [
  broker(2, 'third-2'),
  setStatus(3, 'dead'),
  broker(3, 'second-3'),
  commit('reports', ['orders', 'unknown', 'payments']),
  commit('reports', ['payments']),
  { type: 'alter_reassignments', data: { changes: [{ ...ORDERS, replicas: [5, 1, 4] }] } },
  { type: 'alter_reassignments', data: { changes: [{ ...ORDERS, replicas: [5, 99] }] } },
  { type: 'alter_reassignments', data: { changes: [{ topic: 'payments', partition: 0, replicas: null }] } },
  { type: 'unregister_broker', data: { id: 2 } },
  { type: 'alter_isr', data: { ...ORDERS, brokerId: 1, brokerEpoch: 1, leaderEpoch: 0, partitionEpoch: 0, isr: [1] } },
  { type: 'fence_broker', data: { brokerId: 4, brokerEpoch: 1 } },
  { type: 'alter_topic_configs', data: { name: 'orders', changes: [{ key: 'retention.ms', op: 'set', value: '5' }] } },
  { type: 'alter_topic_configs', data: { name: 'nothing', changes: [{ key: 'retention.ms', op: 'delete' }] } },
  { type: 'add_partitions', data: { topic: 'payments', total: 2 } },
  { type: 'add_partitions', data: { topic: 'payments', total: 3 } },
  { type: 'elect_leaders', data: { kind: 'preferred' } },
  { type: 'join_group', data: { ...GROUP, ...MEMBER } },
  { type: 'join_group', data: { ...GROUP, ...MEMBER, memberId: 'nobody' } },
  { type: 'sync_group', data: { groupId: 'billing', memberId: 'nobody', generation: 1 } },
  { type: 'delete_group', data: { groupId: 'billing' } },
  { type: 'delete_group', data: { groupId: 'nothing' } },
  { type: 'create_partition', data: { ...ORDERS, replicas: [1] } },
  { type: 'delete_topic', data: { name: 'a.b' } },
  { type: 'delete_topic', data: { name: 'a.b' } },
  setStatus(4, 'draining'),
  { requestId: 'came-too-early', operation: broker(4, 'second-4') },
];

/** Waits for the answer to each write. The log shows whether it was refused. */
export async function writeAll(store: MetadataStore, writes: readonly Write[]): Promise<void> {
  for (const write of writes) {
    const [operation, options] = 'operation' in write ? [write.operation, { requestId: write.requestId }] : [write, {}];
    await store.propose(operation, options).catch(() => undefined);
  }
}
