/** While a node does not respond, further batches follow at an interval, within the node's credit. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clientLimits } from '../../../src/consensus/client/limits.ts';
import { write } from '../../simulation/detectors/client.ts';
import { eventually } from '../../support/deadline.ts';
import { withBench, type Bench } from './client-suite.ts';
import type { FakeNode } from './fake-node.ts';
import { ManualClock } from './manual-clock.ts';

const test = suite('pacing');
const { batchIntervalMs, maxInFlightBatches, maxInFlightReads } = clientLimits;

function withLeader(body: (bench: Bench, node: FakeNode, clock: ManualClock) => Promise<void>): () => Promise<void> {
  const clock = new ManualClock();
  return withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    await body(bench, node, clock);
  }, clock);
}

/** Lets the router flush, and its messages arrive. */
async function flushed(): Promise<void> {
  for (let turn = 0; turn < 3; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}

test(
  'a timer sends the third batch of each lane, and a stop leaves no timer',
  withLeader(async (bench, node, clock) => {
    const callAll = (): Promise<void> => {
      void bench.write('write');
      void bench.read('read');
      void bench.read('local', { consistency: 'local' });
      return flushed();
    };
    const received = (): number[] => [node.writes.length, node.reads.length, node.localReads.length];
    for (let round = 0; round < 4; round += 1) await callAll();
    clock.advance(batchIntervalMs - 1);
    await flushed();
    assert.equal(received(), [2, 2, 2]);
    clock.advance(1);
    await eventually(() => received().every((count) => count === 4), 'the third batches');
    assert.is(node.proposals.length, 3);
    await callAll();
    assert.is(clock.timers.size, 3);
    bench.router.stop();
    assert.is(clock.timers.size, 0);
  }),
);

test(
  'batches stop at their limit, and a new leader gets all their writes once, in order',
  withLeader(async (bench, node, clock) => {
    const texts = Array.from({ length: maxInFlightBatches + 5 }, (_, number) => String(number));
    const writes = [];
    for (const text of texts) {
      clock.advance(batchIntervalMs);
      writes.push(bench.write(text));
      void bench.read(text);
      await flushed();
    }
    assert.equal([node.proposals.length, node.openReads.length], [maxInFlightBatches, maxInFlightBatches]);
    assert.is(clock.timers.size, 0);
    const next = bench.node(2);
    await next.lead(2);
    await next.receives(texts.length);
    assert.equal(
      next.writes.map(({ sequence }) => String(sequence - 1)),
      texts,
    );
    node.answer(...node.writes.slice(0, 50));
    next.answer(...next.writes);
    assert.equal(
      (await Promise.all(writes)).map(({ result }) => result),
      texts,
    );
  }),
);

test(
  'reads that were given up use credit until the node has refused them',
  withLeader(async (bench, node, clock) => {
    const end = new AbortController();
    for (let read = 0; read < maxInFlightReads; read += 1) void bench.read('early', { signal: end.signal });
    await node.receivesReads(maxInFlightReads);
    end.abort();
    clock.advance(batchIntervalMs);
    void bench.read('late');
    await flushed();
    assert.is(node.reads.length, maxInFlightReads);
    node.refuseReads();
    await node.receivesReads(maxInFlightReads + 1);
  }),
);

test(
  'a flush that is slow enough for several batches stays within the credit of reads',
  withLeader(async (bench, node, clock) => {
    let nowMs = 0;
    clock.now = () => (nowMs += batchIntervalMs);
    for (let read = 0; read <= maxInFlightReads; read += 1) void bench.read('many');
    await eventually(() => node.reads.length >= maxInFlightReads, 'the reads');
    await flushed();
    assert.is(node.reads.length, maxInFlightReads);
  }),
);

test('paced writes take effect once and in order, while leaders change and sessions are evicted', async () => {
  for (let seed = 1; seed <= 100; seed += 1) await write(seed, 1 + (seed % batchIntervalMs));
});

test(
  'an expired call holds back no other call',
  withLeader(async (bench, node, clock) => {
    const callAll = async (options = {}): Promise<unknown[]> => {
      clock.advance(batchIntervalMs);
      const calls = [bench.write('write', options), bench.read('read', options)];
      await flushed();
      return calls;
    };
    await Promise.allSettled(await callAll({ timeoutMs: 200 }));
    for (let round = 0; round < 4; round += 1) await callAll();
    await eventually(() => node.writes.length === 5 && node.reads.length === 5, 'all calls at the node');
  }),
);

test(
  'requests that no controller answers hold back no read of the state',
  withLeader(async (bench, node, clock) => {
    const store = bench.store();
    for (let batch = 0; batch < maxInFlightBatches; batch += 1) {
      clock.advance(batchIntervalMs);
      store.heartbeat({ brokerId: 1, brokerEpoch: 1 }).catch(() => undefined);
      await flushed();
    }
    await node.receivesReads(maxInFlightBatches);
    store.getBroker(1).catch(() => undefined);
    await node.receivesReads(maxInFlightBatches + 1);
  }),
);

test.run();
