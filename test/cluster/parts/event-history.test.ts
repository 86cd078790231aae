/** The events that a cluster remembers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterText } from '../../../src/cli/output/event-lines.ts';
import { EventFeed } from '../../../src/cluster/events.ts';

const test = suite('event history');

test('the last 200 events are kept without a subscription, and findings are not', () => {
  const feed = new EventFeed(() => assert.unreachable('a subscription starts the polling'));
  for (let term = 1; term <= 205; term += 1) feed.emit('leader', { leader: 1, term });
  feed.emit('finding', { message: 'acks=1' });
  const terms = feed.history.map(({ event }) => event['term']);
  assert.equal([terms.length, terms[0], terms.at(-1)], [200, 6, 205]);
});

test('a subscription replays nothing', async () => {
  const feed = new EventFeed(() => undefined);
  feed.emit('node', { node: 1, change: 'started' });
  const events = feed.subscribe(null)[Symbol.asyncIterator]();
  feed.emit('node', { node: 1, change: 'paused' });
  assert.equal((await events.next()).value, feed.history[1]?.event);
  await events.return?.();
});

test('the event of a fault reads as a sentence', () => {
  const textOf = (faults: object, from: number | null = null): string =>
    clusterText({ at: 0, kind: 'link', ends: [1, 2], change: 'faults', from, faults });
  assert.is(textOf({ delayMs: 70 }), 'link 1-2 is delayed by 70 ms');
  assert.is(
    textOf({ delayMs: [5, 9], dropRate: 0.1 }, 2),
    'link 1-2 from node 2 is delayed by 5–9 ms and faulty: 10 % lost',
  );
  assert.is(textOf({}), 'link 1-2 has no faults');
});

test.run();
