/** One of the files that share the cluster of `setup.js`. An idle client keeps no process alive. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from 'conclave';
import definition from '../locks.js';

const locks = (await connect(process.env.CONCLAVE_URL)).client(definition);

test('a lock has one owner', async () => {
  const leases = await Promise.all(['ann', 'bob'].map((owner) => locks.acquire('owners/printer', owner, 600_000)));
  assert.deepEqual(
    leases.map(({ owner }) => owner),
    ['ann', 'ann'],
  );
  await assert.rejects(locks.release('owners/printer', 'bob'), /bob does not hold/);
});
