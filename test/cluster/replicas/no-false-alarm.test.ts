/**
 * A correct state machine under seeded faults never fails its test, is never reported as diverged or blocked, and
 * becomes healthy again.
 * @long Each run has two faults on real threads. The full form has 200 runs.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import type { Cluster } from '../../../src/index.ts';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import { asOneTest } from '../../support/fixtures.ts';
import { isInFull } from '../../support/in-full.ts';
import { warningsOf } from '../../support/warnings.ts';
import { entryOf, scriptedMachine as stateMachine } from './scripted-machine.ts';

const RUNS = isInFull ? 200 : 10;
const OPTIONS = { stateMachine, snapshotEntries: 70, trailingEntries: 10, proposalTimeoutMs: 60_000 };

/** Begins a fault at one node, and returns the call that ends it. */
type Fault = (cluster: Cluster, id: number, others: number[]) => Promise<() => Promise<unknown>>;

const FAULTS: readonly Fault[] = [
  async (cluster, id) => {
    await cluster.node(id).kill();
    return () => cluster.node(id).restart();
  },
  async (cluster, id) => {
    await cluster.node(id).stop();
    return () => cluster.node(id).restart({ wipe: true });
  },
  async (cluster, id) => {
    await cluster.node(id).pause();
    return () => cluster.node(id).resume();
  },
  async (cluster, id, others) => {
    await cluster.partition([[id], others]);
    return () => cluster.heal();
  },
  async (cluster, id, others) => {
    const faults = { dropRate: 0.2, duplicateRate: 0.2, reorderRate: 0.2 };
    await Promise.all(others.map((other) => cluster.link(id, other).setFaults(faults)));
    return () => cluster.heal();
  },
  async (cluster, id) => {
    await cluster.transferLeadership(id);
    return () => cluster.node(id).takeSnapshot();
  },
  async (cluster, id) => {
    await cluster.removeNode(id);
    return () => cluster.addNode();
  },
];

async function run(cluster: Cluster, seed: number): Promise<void> {
  const random = createRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => must(items[drawInteger(random, 0, items.length)], 'item');
  const commands = ['count', 'text', 'bytes', 'object', 'slow'] as const;
  const write = async (): Promise<number> => {
    const results = await Promise.all(Array.from({ length: 20 }, () => cluster.propose(entryOf(pick(commands)))));
    return Math.max(...results.map(({ index }) => index));
  };
  for (const fault of [pick(FAULTS), pick(FAULTS)]) {
    const id = pick(cluster.nodeIds);
    const others = cluster.nodeIds.filter((other) => other !== id);
    const [, endFault] = await Promise.all([write(), fault(cluster, id, others)]);
    const acknowledged = await write();
    assert.not.match((await cluster.status()).problems.join(), /diverged|blocked/, `seed ${seed}`);
    await endFault();
    const { nodes } = await cluster.waitForHealthy();
    for (const { appliedIndex } of nodes) assert.ok(appliedIndex >= acknowledged, `seed ${seed}: a node is behind`);
  }
}

const test = suite('replicas: no false alarm');

for (let seed = 1; seed <= RUNS; seed += 1) {
  test(`seed ${seed}`, async () => {
    const warnings = await warningsOf(() => asOneTest({ ...OPTIONS, seed }, (cluster) => run(cluster, seed)));
    assert.equal(warnings, []);
  });
}

test.run();
