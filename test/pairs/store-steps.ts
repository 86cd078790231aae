/** The writes and faults from which `store.test.ts` draws its tests. A write without a row is a type error. */
import { must } from '../../src/base/errors/assert.ts';
import type { CallOptions, Cluster, MetadataStore } from '../../src/index.ts';

export type Draw = (lowest: number, highest: number) => number;
type Write = (store: MetadataStore, draw: Draw, options: CallOptions) => Promise<unknown>;

type Read = `get${string}` | `list${string}` | 'allocatePartitions' | 'metadata' | 'health' | 'query' | 'fetchOffsets';
type Other = 'describe' | 'watch' | 'view' | 'close' | 'groups' | symbol;
type WriteName =
  | Exclude<keyof MetadataStore, Read | Other>
  | `groups.${Exclude<keyof MetadataStore['groups'], Read | Other>}`;

const ONE = { partitions: 1, replicationFactor: 1 };
const LONG = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
const OFFSET = { topic: 'events', partition: 0 };
const NO_INTERNAL_TOPICS = { repartitionSinkTopics: [], repartitionSourceTopics: [], stateChangelogTopics: [] };

export async function setUp(store: MetadataStore): Promise<void> {
  for (const id of [1, 2, 3, 4]) await store.registerBroker({ id, addr: `broker-${id}:9092` });
  const assignment = Array.from({ length: 6 }, () => [1, 2, 3]);
  await store.createTopic('events', { partitions: 6, replicationFactor: 3, assignment });
  await store.createTopic('planned', { partitions: 2, replicationFactor: 1, assignment: 'none' });
  await store.createTopic('old', ONE);
  for (const groupId of ['simple', 'old'])
    await store.groups.commitOffsets({ groupId, offsets: [{ ...OFFSET, offset: 1 }] });
}

async function join(store: MetadataStore, groupId: string, options?: CallOptions) {
  const request = { groupId, memberId: '', protocolType: 'test', protocols: [{ name: 'any', metadata: '' }], ...LONG };
  const { memberId, generation } = await store.groups.join(request, options);
  return { groupId, memberId, generation };
}

async function epochOf(store: MetadataStore, brokerId: number) {
  return { brokerId, brokerEpoch: must(await store.getBroker(brokerId), 'the set-up has it').brokerEpoch };
}

export const WRITES: Readonly<Record<WriteName, Write>> = {
  registerBroker: (store, draw, o) => store.registerBroker({ id: draw(5, 6), addr: 'new:9092' }, o),
  unregisterBroker: (store, _, o) => store.unregisterBroker(4, o),
  updateBroker: (store, draw, o) => store.updateBroker(draw(1, 3), { rack: `rack-${draw(1, 9)}` }, o),
  heartbeat: async (store, draw) => store.heartbeat(await epochOf(store, draw(1, 3))),
  createTopic: (store, draw, o) => store.createTopic('new', { ...ONE, partitions: draw(1, 4) }, o),
  createTopics: (store, draw, o) => store.createTopics([{ name: `many-${draw(1, 2)}`, ...ONE }], o),
  deleteTopic: (store, _, o) => store.deleteTopic('old', o),
  updateTopic: (store, draw, o) => store.updateTopic('events', { config: { retentionMs: draw(1, 9) * 1e9 } }, o),
  alterTopicConfigs: (store, draw, o) =>
    store.alterTopicConfigs('events', [{ key: 'max.message.bytes', op: 'set', value: `${draw(1, 9)}000` }], o),
  createPartition: (store, draw, o) =>
    store.createPartition({ topic: 'planned', partition: 0, replicas: [draw(1, 3)] }, o),
  createPartitions: (store, draw, o) =>
    store.createPartitions([{ topic: 'planned', partition: 1, replicas: [draw(1, 3)] }], o),
  updatePartition: (store, draw, o) => store.updatePartition('events', 0, { isr: [1, draw(2, 3)] }, o),
  updateLeader: (store, draw, o) => store.updateLeader('events', 1, draw(2, 3), draw(2, 9), o),
  updateIsr: (store, draw, o) => store.updateIsr('events', 2, [1, draw(2, 3)], o),
  updateReplicas: (store, draw, o) => store.updateReplicas('events', 3, [draw(2, 3)], o),
  addPartitions: (store, draw, o) => store.addPartitions('events', draw(7, 9), o),
  async alterIsr(store, draw, o) {
    const { leaderEpoch, partitionEpoch } = must(await store.getPartition('events', 4), 'the set-up has it');
    const partition = { topic: 'events', partition: 4, leaderEpoch, partitionEpoch };
    return store.alterIsr({ ...partition, ...(await epochOf(store, 1)), isr: [1, draw(2, 3)] }, o);
  },
  electLeaders: (store, _, o) => store.electLeaders('preferred', undefined, o),
  alterReassignments: (store, draw, o) =>
    store.alterReassignments([{ topic: 'events', partition: 5, replicas: [draw(2, 3)] }], o),
  propose: async (store, draw, o) =>
    (await store.propose({ type: 'register_broker', data: { id: draw(7, 8), addr: 'other:9092' } }, o)).value,
  'groups.join': (store, _, o) => join(store, 'joined', o),
  'groups.sync': async (store, _, o) => store.groups.sync(await join(store, 'synced'), o),
  'groups.heartbeat': async (store) => store.groups.heartbeat(await join(store, 'beating')),
  'groups.leave': async (store, _, o) =>
    store.groups.leave({ groupId: 'left', memberId: (await join(store, 'left')).memberId }, o),
  'groups.consumerHeartbeat': (store, draw, o) =>
    store.groups.consumerHeartbeat(
      { groupId: 'consumer', memberId: `member-${draw(1, 2)}`, topics: ['events'], ...LONG },
      o,
    ),
  'groups.streamsHeartbeat'(store, draw, o) {
    const subtopologies = [{ subtopologyId: '0', sourceTopics: ['events'], copartitioned: [], ...NO_INTERNAL_TOPICS }];
    const member = { groupId: 'streams', memberId: `member-${draw(1, 2)}`, processId: 'process', ...LONG };
    return store.groups.streamsHeartbeat({ ...member, topology: { epoch: 0, subtopologies } }, o);
  },
  'groups.commitOffsets': (store, draw, o) =>
    store.groups.commitOffsets({ groupId: 'simple', offsets: [{ ...OFFSET, partition: 1, offset: draw(1, 99) }] }, o),
  'groups.deleteOffsets': (store, _, o) => store.groups.deleteOffsets({ groupId: 'simple', offsets: [OFFSET] }, o),
  'groups.delete': (store, _, o) => store.groups.delete('old', o),
};

/** Each is left in force when its test ends. */
export const FAULTS: readonly ((cluster: Cluster) => Promise<unknown>)[] = [
  async (cluster) => (await cluster.waitForLeader()).kill(),
  async (cluster) => {
    await cluster.addNode();
    await cluster.removeNode(1);
    await cluster.node(2).pause();
  },
  async (cluster) => {
    await cluster.partition([[1], [2], [3]]);
    cluster
      .store()
      .deleteTopic('events')
      .catch(() => undefined);
  },
  async (cluster) => {
    await cluster.link(1, 2).setFaults({ dropRate: 1 });
    await cluster.node(2).kill();
    await cluster.node(3).kill();
  },
];
