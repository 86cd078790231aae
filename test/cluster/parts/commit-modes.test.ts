/** Which groups count as committing while they work, from drawn services whose kind is known. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Commit, Delivery } from '../../../src/broker/clients/activity.js';
import { CommitModes } from '../../../src/cluster/waits/commit-modes.js';
import type { Consumers } from '../../../src/cluster/waits/consumers.js';
import { createRandom, drawInteger } from '../../../src/random/random.js';

const test = suite('the commit habits of groups');

function snapshot(commitModes: CommitModes, delivered: Delivery[], commits: Commit[], writtenAt: number[] = []): void {
  const written = writtenAt.map((at) => deliveryOf(0, 1, at));
  const partitions = [{ topic: 'orders', partition: 0, delivered, commits, written }];
  const facts = { groups: [{ groupId: 'g' }], activity: { connections: [{ clientId: 'shop', partitions }] } };
  commitModes.update({ facts } as unknown as Consumers, () => true);
}

function deliveryOf(from: number, to: number, at: number): Delivery {
  return { from, to, count: to - from, firstAt: at, lastAt: at, groupId: null };
}

function commitOf(offset: number, at: number): Commit {
  return { groupId: 'g', offset, isTransactional: false, firstAt: at, lastAt: at };
}

function leastLagAfter(delivered: Delivery[], commits: Commit[], writtenAt?: number[]): number {
  const commitModes = new CommitModes();
  snapshot(commitModes, delivered, commits, writtenAt);
  return commitModes.leastLagOf('g');
}

test('a commit right after a delivery, after a write, or for each message shows work', () => {
  assert.is(leastLagAfter([deliveryOf(0, 1, 1_000)], [commitOf(1, 1_010)]), 1);
  assert.is(leastLagAfter([deliveryOf(0, 1, 1_000)], [commitOf(1, 3_010)], [3_000]), 1);
  assert.is(leastLagAfter([deliveryOf(0, 2, 1_000)], [commitOf(1, 2_000), commitOf(2, 3_000)]), 1);
});

test('no commit, a late one, and one for a flow of messages show nothing', () => {
  const flow = [0, 1, 2].map((offset) => deliveryOf(offset, offset + 1, 1_000 + 2_000 * offset));
  assert.is(leastLagAfter(flow, []), Infinity);
  assert.is(leastLagAfter([deliveryOf(0, 1, 1_000)], [commitOf(1, 3_000)]), Infinity);
  assert.is(leastLagAfter(flow, [commitOf(3, 5_001)], [5_000]), Infinity);
});

test('a group that commits the last offset instead of the next may lag by one', () => {
  assert.is(leastLagAfter([deliveryOf(0, 3, 1_000)], [commitOf(1, 1_001), commitOf(2, 1_002)]), 2);
});

test('a timer is taken for work in fewer than one of 200 tests', () => {
  const random = createRandom(1);
  let mistaken = 0;
  for (let suites = 0; suites < 200; suites += 1) {
    const commitModes = new CommitModes();
    const intervalMs = [1_000, 5_000][suites % 2] ?? 0;
    for (let offset = 0, at = drawInteger(random, 1, intervalMs); offset < 50; offset += 1) {
      const commitAt = Math.ceil(at / intervalMs) * intervalMs;
      const endAt = at + drawInteger(random, 100, 1_500);
      if (commitModes.leastLagOf('g') < Infinity) mistaken += 1;
      snapshot(
        commitModes,
        [deliveryOf(offset, offset + 1, at)],
        commitAt <= endAt ? [commitOf(offset + 1, commitAt)] : [],
      );
      if (commitAt > endAt) commitModes.missed('g');
      at = endAt + 1;
    }
  }
  assert.ok(mistaken < 50, `${mistaken} of 10,000`);
});

test.run();
