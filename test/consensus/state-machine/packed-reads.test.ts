import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { INDEX_REQUEST } from '../../../src/consensus/engine.ts';
import { packReads, unpackReads } from '../../../src/consensus/state-machine/packed-reads.ts';

const test = suite('packed reads');

test('queries travel in one buffer, and each arrives with a buffer of its own', () => {
  const requests = [Uint8Array.of(1, 2), new Uint8Array(), new Uint8Array(100).fill(7), Uint8Array.of(3)];
  const posted = structuredClone(packReads({ id: 5, requests }));
  assert.equal(posted.requests, []);
  const arrived = unpackReads(posted);
  assert.equal(arrived, { id: 5, requests });
  assert.equal(
    arrived.requests.map((request) => (request as Uint8Array).buffer.byteLength),
    [2, 0, 100, 1],
  );
});

test('a batch with another request keeps all of them', () => {
  const batch = { id: 1, requests: [Uint8Array.of(1), INDEX_REQUEST] };
  assert.equal(unpackReads(packReads(batch)), batch);
});

test.run();
