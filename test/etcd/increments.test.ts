/**
 * Eight controllers increment one field with conditional writes while leaders fail, on both engines. No increment may
 * be lost or repeated.
 * @long It waits for elections, also of a real etcd.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { ClusterError, connectStore, type BrokerInfo, type MetadataStore } from '../../src/index.ts';
import { equalState, registerBrokers, rethrowPrintable, withCluster } from '../support/clusters.ts';
import { eventually, withDeadline } from '../support/deadline.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('conditional increments under faults');
const withEtcd = onEtcd(test, 'conditional increments on etcd');

const CONTROLLERS = 8;
const INCREMENTS = isInFull ? 1_000 : 48;
/** The controllers share these connections to etcd, since each has its own threads and its own replica. */
const CONNECTIONS = 2;
const FAULTS = isInFull ? 10 : 2;
/** Shorter than an election, so that writes end with an unknown outcome. It doubles, since a machine may be slow. */
const FIRST_TIMEOUT_MS = 200;

/** Begins a fault, and returns the function that ends it. */
type Fault = () => Promise<() => unknown>;

async function untilDecided<T>(call: (timeoutMs: number) => Promise<T>): Promise<T> {
  for (let timeoutMs = FIRST_TIMEOUT_MS; ; timeoutMs *= 2) {
    try {
      return await call(timeoutMs);
    } catch (error) {
      if (!(error instanceof ClusterError && (error.retryable || error.code === 'OutcomeUnknown'))) throw error;
    }
  }
}

async function incrementUnder(stores: readonly MetadataStore[], faults: readonly Fault[]): Promise<void> {
  const first = must(stores[0], 'a store');
  await registerBrokers(first, 1);
  const initial = must(await first.getBroker(1), 'the broker');
  const written: number[] = [];
  let conflicts = 0;
  let attempts = 0;

  async function increment(store: MetadataStore, known: BrokerInfo): Promise<BrokerInfo> {
    const options = { expect: known, requestId: `attempt-${(attempts += 1)}` };
    const resources = { cpuCores: known.resources.cpuCores + 1 };
    try {
      return await untilDecided((timeoutMs) => store.updateBroker(1, { resources }, { ...options, timeoutMs }));
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code !== 'StaleEpoch') throw error;
      conflicts += 1;
      return await increment(store, error.details['current'] as BrokerInfo);
    }
  }

  for (let round = 0; round < FAULTS; round += 1) {
    const before = written.length;
    let left = INCREMENTS / FAULTS;
    const controllers = stores.map(async (store) => {
      for (let known = initial; left > 0; written.push(known.resources.cpuCores)) {
        left -= 1;
        known = await increment(store, known);
      }
    });
    const disturb = async (): Promise<() => unknown> => {
      await eventually(() => written.length > before, 'the controllers to be under way');
      return await must(faults[round % faults.length], 'a fault')();
    };
    const [endFault] = await Promise.all([disturb(), ...controllers]);
    await endFault();
  }
  const counted = Array.from({ length: INCREMENTS }, (_, position) => position + 1);
  assert.equal(
    written.toSorted((a, b) => a - b),
    counted,
  );
  for (const store of stores) assert.is((await untilDecided(() => store.getBroker(1)))?.resources.cpuCores, INCREMENTS);
  assert.ok(conflicts > 0, 'the controllers have competed');
}

test('on Raft nodes', () =>
  withCluster('increments', { nodes: 3, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const faults = { delayMs: 2, dropRate: 0.02, duplicateRate: 0.05 };
    await Promise.all(
      [cluster.link(1, 2), cluster.link(1, 3), cluster.link(2, 3)].map((link) => link.setFaults(faults)),
    );
    const stores = Array.from({ length: CONTROLLERS }, () => cluster.store());
    await incrementUnder(stores, [
      async () => {
        const leader = await cluster.waitForLeader();
        await leader.kill();
        return () => leader.restart();
      },
      async () => {
        const leader = await cluster.waitForLeader();
        await leader.pause();
        return () => leader.resume();
      },
    ]);
    await equalState(cluster);
  }));

withEtcd('on etcd', async (etcd) => {
  const connect = (_: unknown, place: number) => connectStore(optionsAt(etcd, place, { prefix: '/increments' }));
  const stores = await Promise.all(Array.from({ length: CONNECTIONS }, connect));
  const controllers = Array.from({ length: CONTROLLERS / CONNECTIONS }, () => stores).flat();
  const faults: Fault[] = [
    async () => {
      const leader = await etcd.leader();
      await leader.kill();
      return () => leader.start();
    },
    async () => {
      const leader = await etcd.leader();
      await leader.pause();
      return () => leader.resume();
    },
  ];
  try {
    await withDeadline('increments', 240_000, incrementUnder(controllers, faults)).catch(rethrowPrintable);
  } finally {
    for (const member of etcd.members) member.resume();
    await Promise.all(stores.map((store) => store.close()));
  }
});

test.run();
