/** On etcd, the host acknowledges a result only once its hash is stored. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HeldResults } from '../../../src/consensus/client/held-results.js';
import type { ResultRun } from '../../../src/consensus/state-machine/result-runs.js';

const test = suite('held results');

test('results wait in their order, unless their hashes were published before they came', () => {
  let sent = '';
  const held = new HeldResults((runs) => (sent += runs.map(({ session }) => session).join('')));
  const add = (session: string, index?: number): void => {
    if (index !== undefined) held.awaitHashes(index);
    held.add([{ session } as ResultRun]);
  };
  add('a');
  add('b', 2);
  add('c');
  add('d', 5);
  assert.is(sent, 'a');
  held.published(4);
  assert.is(sent, 'abc');
  held.published(7);
  add('e', 7);
  assert.is(sent, 'abcde');
});

test.run();
