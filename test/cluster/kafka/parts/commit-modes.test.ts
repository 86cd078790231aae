/** Which groups count as committing while they work, from drawn services whose kind is known. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Commit, Delivery } from '../../../../src/kafka/broker/clients/activity.ts';
import { CommitModes } from '../../../../src/cluster/kafka/waits/commit-modes.ts';
import type { Consumers } from '../../../../src/cluster/kafka/waits/consumers.ts';
import { createRandom, drawInteger } from '../../../../src/base/random/random.ts';

const test = suite('the commit habits of groups');

interface Circumstances {
  writtenAt?: number[];
  hadOutage?: boolean;
}

function snapshot(
  commitModes: CommitModes,
  delivered: Delivery[],
  commits: Commit[],
  { writtenAt = [], hadOutage }: Circumstances = {},
): void {
  const written = writtenAt.map((at) => deliveryOf(0, 1, at));
  const partitions = [{ topic: 'orders', partition: 0, delivered, commits, written }];
  const facts = { groups: [{ groupId: 'g' }], activity: { connections: [{ clientId: 'shop', partitions }] } };
  commitModes.update({ facts } as unknown as Consumers, () => true, hadOutage);
}

function deliveryOf(from: number, to: number, at: number): Delivery {
  return { from, to, count: to - from, firstAt: at, lastAt: at, groupId: null };
}

function commitOf(offset: number, at: number): Commit {
  return { groupId: 'g', offset, isTransactional: false, firstAt: at, lastAt: at };
}

function leastLagAfter(delivered: Delivery[], commits: Commit[], circumstances?: Circumstances): number {
  const commitModes = new CommitModes();
  snapshot(commitModes, delivered, commits, circumstances);
  return commitModes.leastLagOf('g');
}

test('a commit right after a delivery, after a write, or for each message shows work', () => {
  assert.is(leastLagAfter([deliveryOf(0, 1, 1_000)], [commitOf(1, 1_010)]), 1);
  assert.is(leastLagAfter([deliveryOf(0, 1, 1_000)], [commitOf(1, 3_010)], { writtenAt: [3_000] }), 1);
  assert.is(leastLagAfter([deliveryOf(0, 2, 1_000)], [commitOf(1, 2_000), commitOf(2, 3_000)]), 1);
});

test('no commit, a late one, and one for a flow of messages show nothing', () => {
  const flow = [0, 1, 2].map((offset) => deliveryOf(offset, offset + 1, 1_000 + 2_000 * offset));
  assert.is(leastLagAfter(flow, []), Infinity);
  assert.is(leastLagAfter([deliveryOf(0, 1, 1_000)], [commitOf(1, 3_000)]), Infinity);
  assert.is(leastLagAfter(flow, [commitOf(3, 5_001)], { writtenAt: [5_000] }), Infinity);
});

test('a group that commits the last offset instead of the next may lag by one', () => {
  assert.is(leastLagAfter([deliveryOf(0, 3, 1_000)], [commitOf(1, 1_001), commitOf(2, 1_002)]), 2);
});

test('a group that counts stays so, however slow its later commits are', () => {
  const commitModes = new CommitModes();
  snapshot(commitModes, [deliveryOf(0, 1, 1_000)], [commitOf(1, 1_010)]);
  for (let offset = 1; offset < 20; offset += 1) {
    snapshot(
      commitModes,
      [deliveryOf(offset, offset + 1, 5_000 * offset)],
      [commitOf(offset + 1, 5_000 * offset + 1_500)],
    );
    commitModes.missed('g');
    assert.is(commitModes.leastLagOf('g'), 1);
  }
});

test('after any number of late commits, two prompt ones in a row show work', () => {
  const commitModes = new CommitModes();
  const lags = [900, 900, 900, 900, 10, 900, 10, 10].map((workMs, offset) => {
    const at = 5_000 * (offset + 1);
    snapshot(commitModes, [deliveryOf(offset, offset + 1, at)], [commitOf(offset + 1, at + workMs)]);
    return commitModes.leastLagOf('g');
  });
  assert.equal(lags, [...new Array<number>(7).fill(Infinity), 1]);
});

test("a timer with Kafka's default interval is taken for work in fewer than one of 40 suites", () => {
  const random = createRandom(1);
  const intervalMs = 5_000;
  let mistaken = 0;
  for (let suites = 0; suites < 400; suites += 1) {
    const commitModes = new CommitModes();
    for (let offset = 0, at = drawInteger(random, 1, intervalMs); offset < 50; offset += 1) {
      const commitAt = Math.ceil(at / intervalMs) * intervalMs;
      const endAt = at + drawInteger(random, 100, 1_500);
      const commits = commitAt <= endAt ? [commitOf(offset + 1, commitAt)] : [];
      snapshot(commitModes, [deliveryOf(offset, offset + 1, at)], commits);
      if (commitAt > endAt) commitModes.missed('g');
      at = endAt + 1;
    }
    if (commitModes.leastLagOf('g') < Infinity) mistaken += 1;
  }
  assert.ok(mistaken < 10, `${mistaken} of 400`);
});

test('single commits of separate fetches show work, unless the first may have been delayed', () => {
  const fetches = [deliveryOf(0, 1, 1_000), deliveryOf(1, 2, 1_500)];
  const commits = [commitOf(1, 2_000), commitOf(2, 7_000)];
  assert.is(leastLagAfter(fetches, commits), 1);
  assert.is(leastLagAfter(fetches, commits, { hadOutage: true }), Infinity);
  assert.is(leastLagAfter(fetches.slice(1), commits), Infinity);
  assert.is(leastLagAfter([deliveryOf(0, 2, 1_000)], commits, { hadOutage: true }), 1);
});

/** How many of 50 tests wait for a group whose first commit was prompt. Each begins `gapMs` after the last commit. */
function countWaits(
  commitTimeOf: (deliveredAt: number) => number,
  gapMs: (test: number) => number = () => 120,
): number {
  const commitModes = new CommitModes();
  let committedAt = 30_000;
  snapshot(commitModes, [deliveryOf(0, 1, committedAt - 10)], [commitOf(1, committedAt)]);
  for (let offset = 1; offset < 50; offset += 1) {
    const at = committedAt + gapMs(offset) + (commitModes.mayHaveTimer('g') ? 500 : 0);
    committedAt = commitTimeOf(at);
    snapshot(commitModes, [deliveryOf(offset, offset + 1, at)], [commitOf(offset + 1, committedAt)]);
    if (commitModes.leastLagOf('g') === Infinity) return offset;
  }
  return 50;
}

test('a timer stops counting after four more commits, even if it skips some', () => {
  for (const intervalMs of [1_000, 5_000, 30_000]) {
    const nextTick = (at: number): number => Math.ceil(at / intervalMs) * intervalMs;
    assert.is(countWaits(nextTick), 4);
    assert.is(
      countWaits(nextTick, (test) => 120 + (test % 2) * intervalMs),
      4,
    );
  }
});

test('a timer stops counting despite uneven tests, a delayed commit, or an unusual interval', () => {
  const nextSecond = (at: number): number => Math.ceil(at / 1_000) * 1_000;
  assert.is(
    countWaits(nextSecond, (test) => 1_120 + (test % 2) * 1_000),
    4,
  );
  assert.is(
    countWaits((at) => nextSecond(at) + (nextSecond(at) === 33_000 ? 200 : 0)),
    8,
  );
  assert.is(
    countWaits((at) => Math.ceil(at / 2_500) * 2_500),
    5,
  );
});

test('steady work is never taken for a timer, and random work in fewer than one of 40 suites', () => {
  for (const workMs of [300, 880, 2_000, 4_880])
    assert.is(
      countWaits((at) => at + workMs),
      50,
    );
  const random = createRandom(1);
  const suites = Array.from({ length: 400 }, () => countWaits((at) => at + drawInteger(random, 100, 3_000)));
  assert.ok(suites.filter((waits) => waits < 50).length < 10);
});

test.run();
