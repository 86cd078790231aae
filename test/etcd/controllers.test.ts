/**
 * The controller of several processes on one etcd. There is one at a time, any process can ask it, and another one
 * takes over when its process is killed. Brokers and members of groups send heartbeats through any process.
 * @long Controllers on a real etcd are replaced after seconds of silence.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { connectStore, type BrokerInfo, type ConnectedStore } from '../../src/index.ts';
import { codeOf } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import type { StoreProcess } from '../support/etcd/store-process.ts';
import { controllerOf, equalStores, onEtcd, optionsAt, withStores } from '../support/etcd/stores-in-etcd.ts';

const test = suite('the controller of several processes');
const onCluster = onEtcd(test, 'the controller of several processes', { size: 1 });

/** Heartbeats pass through etcd twice, and a busy machine delays them. */
const session = { brokerSessionTimeoutMs: 4_000 };

const patient = { timeoutMs: 20_000 };

async function beat({ store }: StoreProcess, brokers: readonly BrokerInfo[]): Promise<void> {
  await Promise.all(brokers.map(({ id, brokerEpoch }) => store.heartbeat({ brokerId: id, brokerEpoch }, patient)));
}

/** The statuses of all brokers, as this process knows them. */
async function statusesOf({ store }: StoreProcess): Promise<string> {
  return (await store.listBrokers()).map(({ status }) => status).join(' ');
}

/**
 * Sends heartbeats of these brokers through that process until a silent one is fenced. `before` are the statuses at the
 * start.
 */
async function untilFenced(
  process: StoreProcess,
  brokers: readonly BrokerInfo[],
  reader: StoreProcess,
  before: string,
): Promise<void> {
  const isFenced = async (): Promise<boolean> => {
    await beat(process, brokers);
    return (await statusesOf(reader)) !== before;
  };
  await eventually(isFenced, 'a silent broker to be fenced');
}

/** The controller, and the two others. */
async function parts(processes: readonly StoreProcess[]): Promise<[StoreProcess, StoreProcess, StoreProcess]> {
  const controller = await controllerOf(processes);
  return [controller, ...processes.filter((process) => process !== controller)] as Awaited<ReturnType<typeof parts>>;
}

const IDLE_MS = 10_000;
let idle: ConnectedStore | undefined;
let idleSinceMs = 0;
const warnings: string[] = [];
test.after(async () => {
  await idle?.close();
});

onCluster('a store that nobody calls still has a controller', async (etcd) => {
  const logger = { level: 'warn' as const, write: (line: string) => void warnings.push(line) };
  idle = await connectStore(optionsAt(etcd, 0, { prefix: '/idle', controllerTimeoutMs: 600_000, logger }));
  idleSinceMs = performance.now();
});

onCluster(
  'brokers send heartbeats through any process, and silent ones are fenced, also by the next controller',
  (etcd) =>
    withStores(etcd, '/brokers', session, async (processes) => {
      const [controller, other, third] = await parts(processes);
      const brokers = await other.store.listBrokers();
      await beat(other, brokers);
      const { term } = (await other.store.status()).head;
      await untilFenced(other, brokers.slice(0, 2), third, 'alive alive alive');
      assert.is(await statusesOf(third), 'alive alive unreachable');

      await controller.kill();
      // The second broker is silent from now on. The next controller gives it a full session, but receives no heartbeat
      // of it.
      await beat(other, brokers.slice(0, 1));
      const next = await controllerOf([other, third]);
      assert.ok((await next.store.status()).head.term > term);
      await untilFenced(other, brokers.slice(0, 1), third, 'alive alive unreachable');
      assert.is(await statusesOf(third), 'alive unreachable unreachable');
      await beat(third, brokers);
      await eventually(async () => (await statusesOf(other)) === 'alive alive alive', 'all to be back');
      await equalStores([other, third]);
    }),
);

const groupId = 'readers';
const joining = {
  groupId,
  memberId: '',
  sessionTimeoutMs: 5_000,
  rebalanceTimeoutMs: 60_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: '{"topics":["orders"]}' }],
};

onCluster('members of a group join, sync and send heartbeats through two processes', (etcd) =>
  withStores(etcd, '/groups', { processes: 2 }, async (processes) => {
    // The other process is never the controller, so heartbeats that it receives must be forwarded.
    const controller = await controllerOf(processes);
    const one = controller.store;
    const { store: other } = must(
      processes.find((process) => process !== controller),
      'another process',
    );
    await one.createTopic('orders', { partitions: 4, replicationFactor: 1 });
    const first = await one.groups.join(joining);
    const second = other.groups.join(joining, patient);
    await eventually(async () => (await one.groups.describe(groupId))?.state === 'PreparingRebalance', 'a rebalance');
    const rejoined = await one.groups.join({ ...joining, memberId: first.memberId });
    const { generation, memberId } = await second;
    assert.equal([rejoined.generation, generation], [2, 2]);
    const waiting = other.groups.sync({ groupId, memberId, generation }, patient);
    const mine = await one.groups.sync({ groupId, memberId: first.memberId, generation });
    const assigned = [mine, await waiting].map(({ assignment }) => JSON.parse(assignment) as unknown);
    assert.equal(assigned, [{ partitions: { orders: [0, 1] } }, { partitions: { orders: [2, 3] } }]);

    for (const store of [one, other]) {
      await store.groups.heartbeat({ groupId, memberId, generation });
      assert.is(await codeOf(store.groups.heartbeat({ groupId, memberId, generation: 1 })), 'IllegalGeneration');
    }
    for (const store of [one, other]) {
      const isAsked = async (): Promise<boolean> =>
        (await codeOf(store.groups.heartbeat({ groupId, memberId, generation }))) === 'RebalanceInProgress';
      await eventually(isAsked, 'the silent member to be removed, and the other one to be asked to join anew');
    }
    assert.is((await other.groups.join({ ...joining, memberId })).members.length, 1);
    await equalStores(processes);
  }),
);

onCluster('the store that nobody called has kept its connection', async () => {
  await eventually(() => performance.now() - idleSinceMs > IDLE_MS, 'etcd to be tired of it', 2 * IDLE_MS);
  await idle?.listTopics();
  assert.equal(warnings, []);
});

test.run();
