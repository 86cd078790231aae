/** The rows for the metadata store, its groups and its views. `propose` and `query` stand for all writes and reads. */
import * as assert from 'uvu/assert';
import type { GroupApi, MetadataStore, MetadataView } from '../../src/index.ts';
import { codeOf } from '../support/clusters.ts';
import { registerBrokers } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { needsQuorum, onNodes, write } from './raft-rows.ts';
import { PATIENT, PLAIN, waitsUntil, type MethodRows } from './rows.ts';

export const STORE: MethodRows<MetadataStore> = {
  propose: {
    'waits for a quorum': needsQuorum(write),
  },
  query: { 'waits for a quorum': needsQuorum((cluster) => cluster.store().query({ type: 'list_topics' })) },
  view: {
    'waits for its node': onNodes(async (cluster) => {
      await cluster.node(3).pause();
      const view = await waitsUntil(cluster.store({ node: 3 }).view(), () => cluster.node(3).resume());
      view.close();
    }),
  },
  watch: {
    'waits for a change': onNodes(async (cluster) => {
      const store = cluster.store();
      const { index } = await store.query({ type: 'list_topics' });
      const changes = store.watch({ fromIndex: index })[Symbol.asyncIterator]();
      assert.not.ok((await waitsUntil(changes.next(), () => registerBrokers(store, 1))).done);
      await store.close();
    }),
  },
  registerBroker: PLAIN,
  unregisterBroker: PLAIN,
  updateBroker: PLAIN,
  heartbeat: PLAIN,
  createTopic: PLAIN,
  createTopics: PLAIN,
  deleteTopic: PLAIN,
  updateTopic: PLAIN,
  alterTopicConfigs: PLAIN,
  allocatePartitions: PLAIN,
  createPartition: PLAIN,
  createPartitions: PLAIN,
  updatePartition: PLAIN,
  updateLeader: PLAIN,
  updateIsr: PLAIN,
  updateReplicas: PLAIN,
  addPartitions: PLAIN,
  alterIsr: PLAIN,
  electLeaders: PLAIN,
  alterReassignments: PLAIN,
  listReassignments: PLAIN,
  getBroker: PLAIN,
  listBrokers: PLAIN,
  getTopic: PLAIN,
  listTopics: PLAIN,
  getPartition: PLAIN,
  listPartitions: PLAIN,
  metadata: PLAIN,
  health: PLAIN,
  close: PLAIN,
};

const groupId = 'billing';
const JOINING = {
  groupId,
  memberId: '',
  sessionTimeoutMs: PATIENT.timeoutMs,
  rebalanceTimeoutMs: PATIENT.timeoutMs,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: '{"topics":[]}' }],
};

const rebalances = onNodes(async (cluster) => {
  const { groups } = cluster.store();
  const { memberId: leader } = await groups.join(JOINING);
  const { memberId, generation } = await waitsUntil(groups.join(JOINING), async () => {
    await eventually(async () => (await groups.describe(groupId))?.members.length === 2, 'the second member');
    await groups.join({ ...JOINING, memberId: leader });
  });
  await waitsUntil(groups.sync({ groupId, memberId, generation }), () =>
    groups.sync({ groupId, memberId: leader, generation }),
  );
});

export const GROUPS: MethodRows<GroupApi> = {
  join: { 'waits for the other members': rebalances },
  sync: { 'waits for the group leader': rebalances },
  heartbeat: PLAIN,
  consumerHeartbeat: PLAIN,
  streamsHeartbeat: PLAIN,
  leave: PLAIN,
  commitOffsets: PLAIN,
  deleteOffsets: PLAIN,
  fetchOffsets: PLAIN,
  listTopics: PLAIN,
  list: PLAIN,
  describe: PLAIN,
  delete: PLAIN,
};

export const VIEW: MethodRows<MetadataView> = {
  waitFor: {
    'waits for the condition': onNodes(async (cluster) => {
      using view = await cluster.store().view();
      const register = async (): Promise<void> => {
        for (const id of [71, 72]) await cluster.store().registerBroker({ id, addr: `broker-${id}:9092` });
      };
      assert.is(
        (
          await waitsUntil(
            view.waitFor(() => view.getBroker(72)),
            register,
          )
        ).id,
        72,
      );
    }),
    'ends at its timeout, an abort, an error of the condition, and a close': onNodes(async (cluster) => {
      const view = await cluster.store().view();
      const waits = [
        view.waitFor(() => Promise.resolve(false), { timeoutMs: 20 }),
        view.waitFor(() => false, { signal: AbortSignal.timeout(1) }),
        view.waitFor(() => view.getBroker('1' as never)),
        view.waitFor(() => true, { consistency: 'local' } as never),
      ];
      const untilClosed = codeOf(view.waitFor(() => false));
      assert.equal(await Promise.all(waits.map(codeOf)), ['Timeout', 'Aborted', 'InvalidArgument', 'InvalidArgument']);
      view.close();
      assert.is(await untilClosed, 'Stopped');
    }),
  },
  waitForIndex: {
    'waits for the entry': onNodes(async (cluster) => {
      const view = await cluster.store().view();
      // Further ahead than elections could take the log by themselves.
      const entries = 20;
      const index = view.index + entries;
      await waitsUntil(view.waitForIndex(index), async () => {
        for (let count = 0; count < entries; count += 1) await write(cluster);
      });
      assert.ok(view.index >= index);
      view.close();
    }),
  },
  getBroker: PLAIN,
  listBrokers: PLAIN,
  getTopic: PLAIN,
  listTopics: PLAIN,
  getPartition: PLAIN,
  listPartitions: PLAIN,
  close: PLAIN,
};
