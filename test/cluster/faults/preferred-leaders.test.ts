/**
 * Writes continue under seeded kills, pauses, one-way cuts and member changes, with preferred leaders.
 * @long Each run has several faults on real threads.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import type { Cluster, ClusterEvent } from '../../../src/index.ts';
import { whileWriting, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { isInFull } from '../../support/in-full.ts';
import uneven, { stateMachine } from '../../support/machines/uneven-machine.ts';

const SEEDS = isInFull ? 20 : 1;
/** The last one is the replacement of a removed node. */
const PREFERRED = [4, 5, 6];
const OPTIONS = { stateMachine, nodes: 5, preferredLeaders: PREFERRED, proposalTimeoutMs: 120_000 };

/** Begins a fault at one node, and returns the call that ends it. */
type Fault = (cluster: Cluster, id: number, others: number[]) => Promise<() => Promise<unknown>>;

const FAULTS: readonly Fault[] = [
  async (cluster, id) => {
    await cluster.node(id).kill();
    return () => cluster.node(id).restart();
  },
  async (cluster, id) => {
    await cluster.node(id).pause();
    return () => cluster.node(id).resume();
  },
  async (cluster, id, others) => {
    await Promise.all(others.map((other) => cluster.link(id, other).cut({ from: id })));
    return () => cluster.heal();
  },
  async (cluster, id, others) => {
    await Promise.all(others.map((other) => cluster.link(id, other).cut({ from: other })));
    return () => cluster.heal();
  },
  async (cluster, id) => {
    await cluster.removeNode(id);
    return () => cluster.addNode();
  },
];

async function waitForPreferred(cluster: Cluster): Promise<void> {
  await eventually(async () => PREFERRED.includes((await cluster.waitForLeader()).id), 'a preferred leader');
}

/** Each fault comes once, in a seeded order, and most of them hit the leader. */
async function runFaults(cluster: Cluster, seed: number, write: () => Promise<unknown>): Promise<void> {
  const random = createRandom(seed);
  for (const left = [...FAULTS]; left.length > 0;) {
    const fault = must(left.splice(drawInteger(random, 0, left.length), 1)[0], 'a fault');
    const { nodeIds } = cluster;
    const id = nodeIds[drawInteger(random, 0, 3 * nodeIds.length)] ?? (await cluster.waitForLeader()).id;
    const endFault = await fault(
      cluster,
      id,
      nodeIds.filter((other) => other !== id),
    );
    await write();
    await endFault();
    await waitForPreferred(cluster);
  }
}

async function collectLeaders(cluster: Cluster, leaders: ClusterEvent[]): Promise<void> {
  for await (const event of cluster.events())
    if (event.kind === 'leader' && event['leader'] !== null) leaders.push(event);
}

const test = suite('preferred leaders under faults');

for (let seed = 1; seed <= SEEDS; seed += 1) {
  test(`seed ${seed}`, () =>
    withCluster(`seed ${seed}`, { ...OPTIONS, seed }, async (cluster) => {
      const leaders: ClusterEvent[] = [];
      void collectLeaders(cluster, leaders);
      const list = cluster.client(uneven);
      let count = 0;
      const write = () => list.add(count++);
      await whileWriting(write, () => runFaults(cluster, seed, write));
      await waitForPreferred(cluster);

      const items = (await list.items()).toSorted((one, other) => one - other);
      assert.ok(
        items.length === count && items.every((item, position) => item === position),
        'each write is there once',
      );
      const transfers = leaders.filter(({ reason }) => reason !== undefined);
      const elections = leaders.filter(
        ({ reason, leader }) => reason === undefined && !PREFERRED.includes(leader as number),
      );
      const counts = `${count} writes, ${transfers.length} transfers, ${elections.length} elections of other nodes`;
      assert.ok(transfers.length <= elections.length, counts);
      assert.ok(transfers.every(({ leader }) => PREFERRED.includes(leader as number)));
      console.log(`seed ${seed}: ${counts}`);
    }));
}

test.run();
