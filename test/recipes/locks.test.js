/** Tests the lock service of `locks.js` with uvu: on real threads under a partition, and in the simulator. */
import { simulate } from 'conclave/testing';
import { testCluster } from 'conclave/uvu';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import createLocks, { acquire, leaseOf, release } from './locks.js';

const cluster = testCluster(test, { stateMachine: new URL('./locks.js', import.meta.url), nodes: 3 });
const send = async (command) => (await cluster.propose(command, { timeoutMs: 60_000 })).result;

test('a lease outlives a partition, and its next owner gets a higher token', async () => {
  const first = await send(acquire('printer', 'alice', 1_000, 0));
  const leader = await cluster.waitForLeader();
  await cluster.partition([[leader.id], cluster.nodeIds.filter((id) => id !== leader.id)]);

  assert.equal(await send(acquire('printer', 'bob', 1_000, 999)), first);
  assert.is.not((await cluster.waitForLeader()).id, leader.id);
  const second = await send(acquire('printer', 'bob', 1_000, 1_000));
  assert.is(second.owner, 'bob');
  assert.ok(second.token > first.token);

  await cluster.heal();
  await cluster.waitForHealthy(); // the old leader has caught up, with the same results
  await cluster.transferLeadership(leader.id);
  assert.equal(await send(acquire('printer', 'alice', 1_000, 500)), second);
});

test('each test starts without locks, and only the owner can release one', async () => {
  assert.is(await cluster.query(leaseOf('printer')), null);
  const lease = await send(acquire('printer', 'alice', 600_000));
  assert.equal(await send(release('printer', 'bob')), lease);
  assert.is(await send(release('printer', 'alice')), null);
});

test('all nodes agree on every lease under simulated faults', () => {
  const locks = ['printer', 'scanner'];
  const { failure } = simulate({
    stateMachine: createLocks,
    operations(random) {
      const lock = random.pick(locks);
      const owner = random.pick(['alice', 'bob']);
      const now = random.integer(0, 10_000); // drawn, so that a seed can be replayed
      return random.chance(0.7) ? acquire(lock, owner, random.integer(1, 500), now) : release(lock, owner, now);
    },
    queries: (random) => leaseOf(random.pick(locks)),
    invariants: {
      'no expired lease is held'(machine) {
        const { now, leases } = machine.state();
        return [...leases.values()].every(({ expiresAt }) => expiresAt > now);
      },
    },
    seeds: 10,
  });
  assert.is(failure?.message, undefined);
});

test.run();
