/** The races of waiting calls. The test decides when each query and each watch gets its result. */
import { EventEmitter, on } from 'node:events';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError } from '../../../src/index.ts';
import { serviceLimits, type ServiceLimits } from '../../../src/service/limits.ts';
import { ENCODED } from '../../../src/service/requests/route-table.ts';
import { withTag } from '../../../src/service/waiting/tagged-result.ts';
import { WaitingCalls } from '../../../src/service/waiting/waiting-calls.ts';
import { eventually } from '../../support/deadline.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('waiting calls');

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

function open(limits: Partial<ServiceLimits> = {}) {
  const stopping = new AbortController();
  const calls = new WaitingCalls({ ...serviceLimits, sharedQueryMs: 60_000, ...limits }, stopping.signal);
  const queries: ((result: unknown) => void)[] = [];
  const watches: { signal: AbortSignal; results: EventEmitter }[] = [];
  const query = {
    key: 'key',
    run: () => new Promise((resolve) => queries.push(resolve)),
    async *watch(signal: AbortSignal) {
      const results = new EventEmitter();
      watches.push({ signal, results });
      try {
        for await (const [result] of on(results, 'result', { signal })) yield result as unknown;
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    },
  };
  return {
    queries,
    watches,
    /** `outcome` becomes the result, or the error's message. */
    call(known: unknown, waitMs = 60_000, options = {}) {
      const call: { outcome?: unknown; isClosed?: true } = {};
      const closeConnection = () => void (call.isClosed = true);
      calls
        .respond(query, {
          waitMs,
          after: withTag(known).tag,
          options,
          signal: new AbortController().signal,
          closeConnection,
        })
        .then(
          ({ result }) => (call.outcome = result),
          (error: unknown) => (call.outcome = (error as Error).message),
        );
      return call;
    },
    async answer(result: unknown) {
      queries.shift()?.(result instanceof Error ? Promise.reject(result) : result);
      await nextTurn();
    },
    async emit(result: unknown) {
      watches.at(-1)?.results.emit(result instanceof Error ? 'error' : 'result', result);
      await nextTurn();
    },
    [Symbol.dispose]() {
      stopping.abort();
      for (const resolve of queries) resolve(null);
    },
  };
}

test('calls share the next query, and never one that began before their arrival', async () => {
  using bench = open();
  const calls = [bench.call('a'), bench.call('a'), bench.call('a')];
  await bench.answer('old');
  assert.is(bench.queries.length, 1);
  await bench.answer('new');
  assert.equal(calls, [{ outcome: 'old' }, { outcome: 'new' }, { outcome: 'new' }]);
  assert.is(bench.queries.length, 0);
});

test('a query that hangs holds back the next only for a while', async () => {
  using bench = open({ sharedQueryMs: 1 });
  bench.call('a');
  bench.call('a');
  await eventually(() => bench.queries.length === 2, 'the second query', 5_000);
});

test('a watch serves no call that arrived after it began', async () => {
  using bench = open();
  const early = bench.call('a');
  await bench.answer('a');
  const late = bench.call('c');
  await bench.answer('c');
  await bench.emit('b');
  assert.equal([early, late], [{ outcome: 'b' }, {}]);
  await bench.emit('c');
  await bench.emit('d');
  assert.equal(late, { outcome: 'd' });
  assert.ok(bench.watches.at(-1)?.signal.aborted, 'the last call ends the watch');
});

test('a call sees a return to the result that the watch has yielded last', async () => {
  using bench = open();
  const early = bench.call('held');
  await bench.answer('held');
  await bench.emit('held');
  const late = bench.call('expired');
  await bench.answer('expired');
  assert.equal(
    bench.watches.map(({ signal }) => signal.aborted),
    [true, false],
  );
  await bench.emit('held');
  assert.equal([early, late], [{}, { outcome: 'held' }]);
});

test('the failure of a watch reaches the calls that it serves', async () => {
  using bench = open();
  const early = bench.call('a');
  await bench.answer('a');
  const late = bench.call('a');
  await bench.answer('a');
  await bench.emit(new Error('thrown'));
  await bench.emit('b');
  assert.equal([early, late], [{ outcome: 'thrown' }, { outcome: 'b' }]);
});

test('at the deadline, an ordinary query gives the result', async () => {
  using bench = open();
  const call = bench.call('held', 50);
  await bench.answer('held');
  await eventually(() => bench.queries.length === 1, 'the last query', 5_000);
  await bench.answer('expired');
  assert.equal(call, { outcome: 'expired' });
});

test('calls with different timeouts share no query, since it would end too early or too late for one', async () => {
  using service = open();
  service.call('known');
  service.call('known', 60_000, { timeoutMs: 1 });
  await nextTurn();
  assert.is(service.queries.length, 2);
});

test('at the limit, a call gets a changed result or a throw, is otherwise refused, and loses its connection', async () => {
  using bench = open({ waitingCalls: 0, surplusQueryMs: 60_000 });
  const refusal = '0 calls are already waiting for a change. Retry later, or use another process.';
  const outcomes = [
    ['new', 'new'],
    ['known', refusal],
    [new ClusterError('NoLeader', 'no leader'), refusal],
    [new ClusterError('InvalidArgument', 'thrown'), 'thrown'],
  ];
  const warnings = await warningsOf(async () => {
    for (const [result, outcome] of outcomes) {
      const call = bench.call('known');
      await bench.answer(result);
      assert.equal(call, { isClosed: true, outcome });
    }
  });
  assert.equal([warnings.length, bench.watches.length], [1, 0]);
});

test('at the limit, a query that hangs is refused', async () => {
  using bench = open({ waitingCalls: 0, surplusQueryMs: 1 });
  const call = bench.call('known');
  await eventually(() => String(call.outcome).includes('already waiting'), 'the refusal', 5_000);
});

test('the shared encoding of a result is the JSON of its response', () => {
  for (const value of [undefined, 'a "é" \ud800', new Map([[1n, new Date(0)]])]) {
    const tagged = withTag(value);
    assert.is(Buffer.from(tagged[ENCODED]).toString(), JSON.stringify(tagged));
  }
});

test.run();
