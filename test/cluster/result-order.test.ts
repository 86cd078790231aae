/** The order in which the writes of one client settle, and what their errors say. */
import { rejects } from 'node:assert/strict';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, MetadataStore } from '../../src/index.ts';
import { withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import bank from '../support/machines/bank-machine.ts';

const test = suite('results of calls');
const PATIENT = { nodes: 1, proposalTimeoutMs: 60_000 };
const BANK = { ...PATIENT, stateMachine: new URL('../support/machines/bank-machine.ts', import.meta.url) };
/** More than the number of calls whose stack is captured. */
const CALLS = 420;

async function assertOrder(call: (position: number) => Promise<unknown>): Promise<void> {
  const positions = Array.from({ length: CALLS }, (_, position) => position);
  const settled: number[] = [];
  const calls = positions.map((position) => {
    const note = () => settled.push(position);
    return call(position).then(note, note);
  });
  await Promise.all(calls);
  assert.equal(settled, positions);
}

/** With and without a value, and refused. */
const WRITES: readonly ((store: MetadataStore) => Promise<unknown>)[] = [
  (store) => store.registerBroker({ id: 1, addr: 'one:9092' }),
  (store) => store.createTopic('events', { partitions: 1, replicationFactor: 1 }),
  (store) => store.groups.commitOffsets({ groupId: 'g', offsets: [{ topic: 'events', partition: 0, offset: 1 }] }),
  (store) => store.deleteTopic('missing'),
  (store) => store.groups.delete('g'),
  (store) => store.deleteTopic('events'),
  (store) => store.unregisterBroker(1),
];

for (const hasView of [false, true])
  test(`the writes of a store ${hasView ? 'with' : 'without'} a view settle in their order`, () =>
    withCluster('order', PATIENT, async (cluster) => {
      const store = cluster.store();
      if (hasView) await store.view();
      await assertOrder((position) => WRITES[position % WRITES.length]?.(store) ?? Promise.resolve());
    }));

test('the commands of a client resolve in their order', () =>
  withCluster('order', BANK, (cluster) => {
    const client = cluster.client(bank);
    return assertOrder(() => client.deposit('ann', 1));
  }));

test('a finished call does not keep its caller in memory', () =>
  withCluster('memory', BANK, async (cluster) => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    setFlagsFromString('--no-expose-gc');
    const client = cluster.client(bank);
    await client.deposit('ann', 1);
    class Upload {
      async record(): Promise<WeakRef<Upload>> {
        await client.deposit('ann', 1);
        return new WeakRef(this);
      }
    }
    const upload = await new Upload().record();
    await eventually(async () => {
      await client.balance('ann');
      collect();
      return upload.deref() === undefined;
    }, 'the caller is collected');
  }));

test('misplaced arguments get the form of the call', () =>
  withCluster('forms', PATIENT, async (cluster) => {
    const store = cluster.store() as unknown as Record<keyof MetadataStore, (...given: unknown[]) => Promise<unknown>>;
    const ofTopic = { code: 'InvalidArgument', message: /must be an object.* createTopic\(name, \{ partitions, / };
    await rejects(store.createTopic('events'), ofTopic);
    await rejects(store.createTopic('events', 3, 2, {}), ofTopic);
    await rejects(store.registerBroker(1), { message: /registerBroker\(\{ id, addr \}\)/ });
  }));

for (const [cause, fault] of [
  ['nodes \\d, \\d are stopped', (cluster, id) => cluster.node(id).kill()],
  ['nodes \\d, \\d are paused', (cluster, id) => cluster.node(id).pause()],
  ['links 1-2, 1-3, 2-3 are cut', (cluster) => cluster.partition([[1], [2], [3]])],
] satisfies [string, (cluster: Cluster, id: number) => Promise<unknown>][])
  test(`a timeout names the method, its duration, and that ${cause}`, () =>
    withCluster('majority', { nodes: 3 }, async (cluster) => {
      const store = cluster.store();
      const leader = await cluster.waitForLeader();
      for (const id of cluster.nodeIds) if (id !== leader.id) await fault(cluster, id);
      const naming = (method: string) => ({
        message: new RegExp(`timeout of ${method}\\(\\) was 50 ms. .*majority.* 2 of 3 voters: ${cause}`),
      });
      await rejects(store.deleteTopic('events', { timeoutMs: 50 }), naming('deleteTopic'));
      await rejects(store.groups.list({ timeoutMs: 50 }), naming('groups.list'));
    }));

test.run();
