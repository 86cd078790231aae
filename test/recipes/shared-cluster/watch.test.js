/** Another file that shares the cluster of `setup.js`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from 'conclave';
import definition from '../locks.js';

test('a watch sees a release', async () => {
  await using cluster = await connect(process.env.CONCLAVE_URL);
  await cluster.client(definition).acquire('watch/printer', 'ann', 600_000);
  const leases = cluster.watch(definition).leaseOf('watch/printer');
  assert.equal((await leases.next()).value.owner, 'ann');
  await cluster.client(definition).release('watch/printer', 'ann');
  assert.equal((await leases.next()).value, null);
});
