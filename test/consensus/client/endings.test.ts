/**
 * How calls end without an answer: a write that was never sent certainly has no effect, and one that was sent has an
 * unknown outcome.
 */
import { getEventListeners } from 'node:events';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { eventually } from '../../support/deadline.ts';
import { clientLimits } from '../../../src/consensus/client/limits.ts';
import { invalid } from '../../../src/base/errors/errors.ts';
import { rejection, withBench } from './client-suite.ts';

const test = suite('calls that end without an answer');

test(
  'a write that was never sent ends at its deadline: NoLeader without a leader, Timeout if the leader takes none',
  withBench(async (bench) => {
    const error = await rejection(bench.write('a', { timeoutMs: 20 }), 'NoLeader');
    assert.is(error.retryable, true);
    const node = bench.node(1);
    await node.lead(1, null);
    assert.is((await rejection(bench.write('b', { timeoutMs: 20 }), 'Timeout')).retryable, true);
    await node.lead(1, 2);
    void bench.write('c');
    await node.receives(1);
    assert.equal(node.commands, ['c'], 'neither of the two is sent any more');
  }),
);

test(
  'a write that was sent ends at its deadline as OutcomeUnknown, with the id to repeat it under',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const error = await rejection(bench.write('a', { timeoutMs: 20 }), 'OutcomeUnknown');
    assert.is(error.retryable, false);
    assert.is(error.details['cause'], 'Timeout');
    assert.match(String(error.details['requestId']), /^[0-9a-f-]{36}:1$/);
    const own = await rejection(bench.write('b', { timeoutMs: 20, requestId: 'mine' }), 'OutcomeUnknown');
    assert.is(own.details['requestId'], 'mine');
  }),
);

test(
  'a write of unknown outcome is not sent again, but those after it are',
  withBench(async (bench) => {
    const first = bench.node(1);
    const second = bench.node(2);
    await first.lead(1);
    const lost = bench.write('a', { timeoutMs: 20 });
    const kept = bench.write('b');
    await rejection(lost, 'OutcomeUnknown');
    await second.lead(2);
    await second.receives(1);
    assert.equal(second.commands, ['b']);
    second.answer(...second.writes);
    assert.is((await kept).result, 'b');
  }),
);

test(
  'deadlines are kept, whatever the order of calls',
  withBench(async (bench) => {
    const ended: string[] = [];
    const calls = [600, 200, 400].map(async (timeoutMs) => {
      await rejection(bench.write('a', { timeoutMs }), 'NoLeader');
      ended.push(String(timeoutMs));
    });
    await Promise.all(calls);
    assert.equal(ended, ['200', '400', '600']);
  }),
);

test(
  'an abort ends a waiting write as Aborted and a sent one as OutcomeUnknown, and an aborted signal sends nothing',
  withBench(async (bench) => {
    const node = bench.node(1);
    const waiting = new AbortController();
    const never = bench.write('a', { signal: waiting.signal });
    waiting.abort();
    await rejection(never, 'Aborted');
    await rejection(bench.write('b', { signal: waiting.signal }), 'Aborted');
    await node.lead(1);
    const leaving = new AbortController();
    const left = bench.write('c', { signal: leaving.signal });
    await node.receives(1);
    leaving.abort();
    assert.is((await rejection(left, 'OutcomeUnknown')).details['cause'], 'Aborted');
    assert.equal(node.commands, ['c']);
  }),
);

test(
  'a write aborted while the window is full makes room for the next',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const filling = Array.from({ length: clientLimits.maxInFlightOperations - 1 }, () => bench.write('a'));
    await node.receives(filling.length);
    const controller = new AbortController();
    const aborted = bench.write('b', { signal: controller.signal });
    const next = bench.write('c');
    controller.abort();
    await rejection(aborted, 'Aborted');
    node.answer(...node.writes);
    await node.receives(filling.length + 1);
    assert.is(node.commands.at(-1), 'c');
    node.answer(...node.writes.slice(-1));
    assert.is((await next).result, 'c');
  }),
);

test(
  'a thousand calls share one listener on their signal, which is removed with the last of them',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const { signal } = new AbortController();
    const calls = Array.from({ length: 1000 }, () => bench.write('a', { signal }));
    assert.is(getEventListeners(signal, 'abort').length, 1);
    await node.receives(1000);
    node.answer(...node.writes);
    await Promise.all(calls);
    assert.is(getEventListeners(signal, 'abort').length, 0);
  }),
);

test(
  '10,000 pending calls all settle at a stop: those that were sent as OutcomeUnknown, the others as Stopped',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const sent = Array.from({ length: 5000 }, () => bench.write('a'));
    await node.receives(5000);
    await node.lead(1, null);
    const waiting = Array.from({ length: 4000 }, (_, position) => bench.write('b', { timeoutMs: 60_000 + position }));
    const reads = Array.from({ length: 1000 }, () => bench.read('c'));
    bench.router.stop();
    const unknown = await Promise.all(sent.map((call) => rejection(call, 'OutcomeUnknown')));
    assert.is(unknown.filter(({ details }) => details['cause'] === 'Stopped').length, 5000);
    await Promise.all([...waiting, ...reads].map((call) => rejection(call, 'Stopped')));
    await rejection(bench.write('d'), 'Stopped');
    await rejection(bench.read('e'), 'Stopped');
  }),
);

test(
  'a majority lost for good ends all calls at once, and later ones too',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const left = bench.write('a');
    await node.receives(1);
    await node.lead(1, null);
    const waiting = bench.write('b');
    const read = bench.read('c');
    bench.router.setPermanentlyLost(true);
    assert.is((await rejection(left, 'OutcomeUnknown')).details['cause'], 'Stopped');
    for (const call of [waiting, read, bench.write('d'), bench.read('e')]) {
      const error = await rejection(call, 'NoLeader');
      assert.is(error.details['permanent'], true);
      assert.is(error.retryable, false);
    }
    assert.throws(
      () => bench.router.checkNotLost(),
      (error: unknown) => (error as { code?: unknown }).code === 'NoLeader',
    );
    const local = bench.read('f', { consistency: 'local' });
    await eventually(() => node.localReads.length === 1, 'a local read still has someone to answer it');
    node.reply(1, () => 'still');
    assert.is(await local, 'still');
  }),
);

test(
  "a broker's heartbeat that was never sent ends as NoLeader, and one that was sent as OutcomeUnknown",
  withBench(async (bench) => {
    const beat = () => bench.store().heartbeat({ brokerId: 1, brokerEpoch: 1 }, { timeoutMs: 20 });
    await rejection(beat(), 'NoLeader');
    await bench.node(1).lead(1);
    await rejection(beat(), 'OutcomeUnknown');
  }),
);

test(
  'a divergence of all nodes ends a sent write as OutcomeUnknown, and only its retry gets the advice',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const sent = bench.write('a', { requestId: 'mine' });
    await node.receives(1);
    bench.router.setDivergence({
      nodeIds: [1],
      refusesCommands: true,
      describe: () => 'node 1 has diverged',
      toError: () => invalid('Node 1 has diverged. Correct the code.'),
    });
    assert.match((await rejection(sent, 'OutcomeUnknown')).message, /^Node 1 has diverged\. The write was sent/);
    const retry = await rejection(bench.write('a', { requestId: 'mine' }), 'InvalidArgument');
    assert.match(retry.message, /Correct the code\. An earlier attempt/);
  }),
);

test.run();
