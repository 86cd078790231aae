/**
 * Sessions and request ids: the contents of each write's envelope, and the outcome of writes whose session the cluster
 * no longer knows (thesis 6.3).
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { StoreSession } from '../../../src/consensus/client/store-session.ts';
import { clientLimits } from '../../../src/consensus/client/limits.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { sealOpening } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { eventually } from '../../support/deadline.ts';
import { rejection, withBench } from './client-suite.ts';
import { ManualClock } from './manual-clock.ts';

const test = suite('sessions');

test(
  'the lowest unanswered sequence follows the answers, and stays at a write of unknown outcome',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const first = bench.write('a');
    await node.receives(1);
    node.answer(...node.openings, ...node.writes);
    await first;
    await rejection(bench.write('b', { timeoutMs: 20 }), 'OutcomeUnknown');
    const third = bench.write('c');
    await node.receives(3);
    // The answer to the second write is too late for its caller, but not for a repeat.
    node.answer(...node.writes.slice(1));
    await third;
    void bench.write('d');
    await node.receives(4);
    assert.equal(
      node.writes.map(({ lowestUnanswered }) => lowestUnanswered),
      [1, 2, 2, 2],
    );
  }),
);

function answerOne(session: StoreSession<never>): void {
  session.takeSequence();
  session.countAnswer();
}

test('neither unsent nor earlier writes age an unknown outcome', () => {
  const session = new StoreSession<string>();
  const earlier = Array.from({ length: 2 * clientLimits.minUnknownAge }, () => session.takeSequence());
  for (const sequence of earlier.slice(2)) session.pending.add(sequence, 'pending');
  session.addUnknown(1);
  for (const sequence of earlier.slice(2)) {
    session.pending.delete(sequence);
    session.countAnswer();
    session.takeSequence();
  }
  assert.is(session.lowestUnanswered(), 1);
});

test(
  'a retry of unknown outcome takes no place among the remembered writes',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1, 1);
    const { details } = await rejection(bench.write('a', { timeoutMs: 20 }), 'OutcomeUnknown');
    const length = clientLimits.maxUnknownWrites / 2;
    for (const round of [1, 2]) {
      await node.lead(1, 1 + round);
      const end = new AbortController();
      const options = { requestId: String(details['requestId']), signal: end.signal };
      const retries = Array.from({ length }, () => bench.write('a', options));
      await node.receives(1 + round * length);
      end.abort();
      await Promise.allSettled(retries);
    }
    await node.lead(1, 4);
    void bench.write('b');
    await eventually(() => node.commands.at(-1) === 'b', 'the next write');
    assert.is(node.writes.at(-1)?.lowestUnanswered, 1);
  }),
);

test('unknown outcomes are limited in number and age', () => {
  const many = new StoreSession<never>();
  for (let count = 0; count < clientLimits.maxUnknownWrites + 10; count += 1) many.addUnknown(many.takeSequence() + 1);
  assert.is(many.lowestUnanswered(), 11);
  const old = new StoreSession<never>();
  const take = (count: number): void => {
    for (let taken = 0; taken < count; taken += 1) answerOne(old);
  };
  take(clientLimits.maxPendingOperations);
  old.addUnknown(1);
  take(clientLimits.minUnknownAge);
  assert.is(old.lowestUnanswered(), 1, 'however many waited behind it');
  take(1);
  assert.ok(old.lowestUnanswered() > 1);
});

test(
  'unknown outcomes of a leader that is gone are forgotten from the oldest on',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1, 1);
    const total = clientLimits.maxUnknownWrites + 10;
    // One leader cannot get that many.
    for (const half of [1, 2]) {
      const end = new AbortController();
      const lost = Array.from({ length: total / 2 }, () => bench.write('a', { signal: end.signal }));
      await node.receives((half * total) / 2);
      end.abort();
      await Promise.all(lost.map((call) => rejection(call, 'OutcomeUnknown')));
      await node.lead(1, 1 + half);
    }
    void bench.write('b');
    await node.receives(total + 1);
    assert.is(node.writes.at(-1)?.lowestUnanswered, 11);
  }),
);

test(
  'writes of a lost session that were sent once are sent again under a new one, in order, with waiting ones',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const calls = ['a', 'b', 'c'].map((text) => bench.write(text));
    await node.receives(3);
    const lost = [...node.writes];
    node.answer(...node.openings);
    node.refuse('unknownSession', ...lost);
    await node.receives(6);
    calls.push(bench.write('d'));
    await node.receives(7);
    assert.equal(node.commands.slice(3), ['a', 'b', 'c', 'd']);
    assert.is(node.openings.length, 2);
    assert.is.not(node.writes[3]?.session, lost[0]?.session);
    node.answer(...node.writes.slice(3));
    assert.equal(
      (await Promise.all(calls)).map(({ result }) => result),
      ['a', 'b', 'c', 'd'],
    );
  }),
);

test(
  'a client whose cluster has forgotten sessions opens one at the second try',
  withBench(async (bench) => {
    const node = bench.node(1);
    const state = createReplicatedState(createMetadataMachine(), { voters: [], learners: [] }, { sessions: 1 });
    const others = ['a', 'b', 'c'].map((name) => sealOpening(name.repeat(16), 0));
    others.forEach((entry, position) => {
      state.applyRuns([{ firstIndex: position + 1, term: 1, ...packPayloads([entry]) }]);
    });
    node.state = state;
    await node.lead(1);
    const store = bench.store();
    await Promise.all([1, 2].map((id) => store.registerBroker({ id, addr: 'localhost:9092' })));
    assert.is(node.openings.length, 2);
  }),
);

test(
  'a write of a lost session that was sent twice may have had an effect: OutcomeUnknown',
  withBench(async (bench) => {
    const first = bench.node(1);
    const second = bench.node(2);
    await first.lead(1);
    const call = bench.write('a');
    await first.receives(1);
    await second.lead(2);
    await second.receives(1);
    second.refuse('unknownSession', ...second.writes);
    await rejection(call, 'OutcomeUnknown');
  }),
);

test('a write of a lost session that only a former leader has received may have had an effect too', () => {
  const clock = new ManualClock();
  return withBench(async (bench) => {
    const first = bench.node(1);
    const second = bench.node(2);
    await first.lead(1);
    // Each fills a batch, and the third batch waits for the clock.
    const calls = ['a', 'b', 'c'].map((text) => bench.write(text.repeat(0.6 * clientLimits.maxBatchBytes)));
    await first.receives(2);
    clock.advance(clientLimits.batchIntervalMs);
    await first.receives(3);
    await second.lead(2);
    await second.receives(2);
    second.refuse('unknownSession', ...second.writes);
    for (const call of calls) await rejection(call, 'OutcomeUnknown');
    assert.is(second.writes.length, 2);
  }, clock)();
});

test(
  'a write whose session is never found ends, and is not sent again for ever',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const call = bench.write('a');
    await node.receives(1);
    node.refuse('unknownSession', ...node.writes);
    await node.receives(2);
    node.refuse('unknownSession', ...node.writes.slice(1));
    await rejection(call, 'OutcomeUnknown');
  }),
);

test(
  'a forgotten answer is an unknown outcome, and another operation under a known id is InvalidArgument',
  withBench(async (bench) => {
    const node = bench.node(1);
    await node.lead(1);
    const calls = [bench.write('a'), bench.write('b', { requestId: 'mine' })] as const;
    await node.receives(2);
    assert.is(node.writes[1]?.requestId, 'mine');
    node.refuse('forgotten', ...node.writes.slice(0, 1));
    node.refuse('differentOperation', ...node.writes.slice(1));
    await rejection(calls[0], 'OutcomeUnknown');
    await rejection(calls[1], 'InvalidArgument');
  }),
);

test(
  'a write of unknown outcome, repeated under the id in its error, has one effect and the first answer',
  withBench(async (bench) => {
    const state = createReplicatedState(createMetadataMachine(), { voters: [], learners: [] });
    const silent = bench.node(1);
    const next = bench.node(2);
    const store = bench.store();
    await silent.lead(1);
    const broker = { id: 1, addr: 'localhost:9092' };
    const error = await rejection(store.registerBroker(broker, { timeoutMs: 20 }), 'OutcomeUnknown');
    const requestId = String(error.details['requestId']);
    next.state = state;
    await next.lead(2);
    const registered = await store.registerBroker(broker, { requestId });
    await eventually(() => Date.now() > registered.registeredAt, 'another timestamp');
    assert.equal(await store.registerBroker(broker, { requestId }), registered);
    await rejection(store.registerBroker(broker), 'BrokerExists');
    await rejection(store.registerBroker({ ...broker, rack: 'b' }, { requestId }), 'InvalidArgument');
  }),
);

test(
  'an id of the user gives the first answer from another store too',
  withBench(async (bench) => {
    const node = bench.node(1);
    node.state = createReplicatedState(createMetadataMachine(), { voters: [], learners: [] });
    await node.lead(1);
    const broker = { id: 1, addr: 'localhost:9092' };
    const registered = await bench.store().registerBroker(broker, { requestId: 'mine' });
    assert.equal(await bench.store().registerBroker(broker, { requestId: 'mine' }), registered);
    const own = { type: 'register_broker', data: broker, timestamp: 5 };
    await rejection(bench.store().propose(own, { requestId: 'mine' }), 'InvalidArgument');
  }),
);

test('every write that can be in flight keeps its result until all of them were retried', () => {
  const session = new StoreSession<never>();
  session.takeSequence();
  const sent = Array.from({ length: clientLimits.maxInFlightOperations }, () => session.takeSequence());
  for (const sequence of sent) session.addUnknown(sequence);
  for (let retry = 0; retry <= sent.length; retry += 1) answerOne(session);
  assert.is(session.lowestUnanswered(), 1);
  for (const sequence of sent.slice(1)) session.dropUnknown(sequence);
  assert.is(session.lowestUnanswered(), 1, 'also if its retry comes last');

  session.dropUnknown(1);
  const single = session.takeSequence();
  session.addUnknown(single);
  for (let later = 0; later <= clientLimits.minUnknownAge; later += 1) answerOne(session);
  assert.ok(session.lowestUnanswered() > single, 'a single one keeps few results, since all sessions share a limit');
});

test.run();
