/** Which calls the faults of calls hit, and which of them are slow. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CallSelector } from '../../../src/cluster/faults/call-selector.ts';

const test = suite('call selector');

const nextHits = (selector: CallSelector, length: number) =>
  Array.from({ length }, () => selector.hit({ name: 'read', args: [], requestId: undefined }, 'read', true));

test('a call that an older fault has hit counts for skip', () => {
  const selector = new CallSelector();
  selector.add({ error: 'Timeout' }, () => 1);
  selector.add({ error: 'Overloaded', skip: 2 }, () => 1);
  assert.equal(
    nextHits(selector, 4).map((hit) => hit?.error),
    ['Timeout', undefined, 'Overloaded', undefined],
  );
});

test('after a slow call of a chaos, the next ones are not slow', () => {
  const selector = new CallSelector();
  selector.add({ rate: 1 }, () => 1, { delayMs: 60_000, pauseMs: 0 });
  assert.equal(
    nextHits(selector, 3).map((hit) => hit?.delayMs),
    [60_000, 0, 0],
  );
});

test.run();
