/** What the service derives from the counters: the busy share of the actors, and the groups of a network partition. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterMetrics } from '../../../src/index.ts';
import { actorsBetween } from '../../../src/service/results/actors.ts';
import { partitionIn } from '../../../src/service/results/network-partition.ts';

const test = suite('service: actors and partitions');

test('the busy share is that between two readings, or since a restart', () => {
  const reading = (activeSeconds: number, idleSeconds: number): ClusterMetrics => {
    const thread = { activeSeconds, idleSeconds, heapUsedBytes: 7 };
    const nodes = [{ node: 1, up: true, paused: false, raft: { thread }, store: null }];
    const brokers = [{ broker: 4, state: 'paused', counts: null }];
    return { process: { thread }, nodes, links: [], brokers } as unknown as ClusterMetrics;
  };
  const rows = (after: ClusterMetrics): string[] =>
    actorsBetween(reading(90, 10), after, true).map((row) => Object.values(row).join(' ').trim());
  assert.equal(rows(reading(91, 13)), [
    'host  running 0.25 7',
    'node 1 running 0.25 7',
    'store 1 unresponsive',
    'broker 4 paused',
  ]);
  assert.is(rows(reading(1, 1))[1], 'node 1 running 0.5 7');
});

test('only cuts in both directions that separate nodes completely are a partition', () => {
  const groupsWith = (...cuts: string[]): number[][] | null => {
    const nodes = [4, 3, 2, 1].map((node) => ({ node }));
    const links = cuts.map(([a, way, b]) => ({
      ends: [Number(a), Number(b)],
      directions: [{ cut: true }, { cut: way === '-' }],
    }));
    return partitionIn({ nodes, links } as unknown as ClusterMetrics);
  };
  assert.equal(groupsWith('1-2', '1-4', '2-3', '3-4'), [
    [1, 3],
    [2, 4],
  ]);
  assert.equal(groupsWith('1-2', '1-4', '2-4', '3-4'), [[1, 2, 3], [4]]);
  assert.is(groupsWith('1-2', '1-3'), null);
  assert.is(groupsWith('1-2', '1-3', '1>4'), null);
});

test.run();
