/** On etcd, the host acknowledges a result only once its hash is stored. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { PendingWrites } from '../../../src/consensus/client/router-extension.ts';
import type { ResultRun } from '../../../src/consensus/state-machine/result-runs.ts';
import { SharedLogClient } from '../../../src/etcd/shared-log-client.ts';

const test = suite('held results');

test('results wait in their order, unless their hashes were published before they came', () => {
  let sent = '';
  const client = new SharedLogClient();
  const writes: PendingWrites = {
    answered: (runs) => void (sent += runs.map(({ session }) => session).join('')),
    refused: () => assert.unreachable(),
  };
  const publish = (index: number): void => client.received({ kind: 'hashesPublished', index }, writes);
  const add = (session: string, index?: number): void => {
    if (index !== undefined) client.received({ kind: 'awaitHashes', index }, writes);
    client.received({ kind: 'answers', runs: [{ session } as ResultRun] }, writes);
  };
  add('a');
  add('b', 2);
  add('c');
  add('d', 5);
  assert.is(sent, 'a');
  publish(4);
  assert.is(sent, 'abc');
  publish(7);
  add('e', 7);
  assert.is(sent, 'abcde');
});

test.run();
