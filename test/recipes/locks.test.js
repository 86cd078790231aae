/** Tests the lock service of `locks.js` with uvu: on real threads under a partition, and in the simulator. */
import { rejects } from 'node:assert/strict';
import { simulate } from 'conclave/testing';
import { testCluster } from 'conclave/uvu';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import definition from './locks.js';

const cluster = testCluster(test, { stateMachine: new URL('./locks.js', import.meta.url), proposalTimeoutMs: 60_000 });
const locks = cluster.client(definition);
/** A client whose clock shows this time. */
const at = (now) => cluster.client(definition, { now });

test('a lease outlives a partition, and its next owner gets a higher token', async () => {
  const first = await at(0).acquire('printer', 'alice', 1_000);
  const leader = await cluster.waitForLeader();
  await cluster.partition([[leader.id], cluster.nodeIds.filter((id) => id !== leader.id)]);

  assert.equal(await at(999).acquire('printer', 'bob', 1_000), first);
  const second = await at(1_000).acquire('printer', 'bob', 1_000);
  assert.is(second.owner, 'bob');
  assert.ok(second.token > first.token);

  // A local read in the minority is stale.
  const isolated = cluster.client(definition, { node: leader.id, consistency: 'local', now: 500 });
  assert.equal(await isolated.leaseOf('printer'), first);
  await cluster.heal();
  await cluster.waitForHealthy();
  assert.equal(await isolated.leaseOf('printer'), second);
});

test('each test starts without locks, and only the owner can release one', async () => {
  assert.is(await at(1_000).leaseOf('printer'), null);
  await locks.acquire('printer', 'alice', 600_000);
  await rejects(locks.release('printer', 'bob'), /bob does not hold the lock printer/);
  await locks.release('printer', 'alice');
  assert.is(await locks.leaseOf('printer'), null);
});

/** Waits for the lock without polling: until its owner releases it, or until the lease can have expired. */
async function waitForLock(lock, owner, leaseMs) {
  for (;;) {
    const lease = await locks.acquire(lock, owner, leaseMs);
    if (lease.owner === owner) return lease;
    const signal = AbortSignal.timeout(Math.max(0, lease.since + lease.leaseMs - Date.now()));
    for await (const current of cluster.watch(definition, { signal }).leaseOf(lock)) if (current === null) break;
  }
}

test('a waiting client gets the lock once it is released, or once its lease has expired', async () => {
  await locks.acquire('printer', 'alice', 600_000);
  const waiting = waitForLock('printer', 'bob', 200);
  await locks.release('printer', 'alice');
  assert.is((await waiting).owner, 'bob');
  assert.is((await waitForLock('printer', 'carol', 200)).owner, 'carol');
});

test('leases expire although one clock is far ahead', async () => {
  await at(1e15).acquire('printer', 'alice', 1_000);
  assert.is((await at(0).acquire('printer', 'bob', 1_000)).owner, 'alice');
  assert.is((await at(1_000).acquire('printer', 'bob', 1_000)).owner, 'bob');
  assert.is(await at(2_000).leaseOf('printer'), null);
});

test('all nodes agree on every lease under simulated faults', () => {
  const names = ['printer', 'scanner'];
  const { failure } = simulate({
    stateMachine: definition,
    operations(random, { acquire, release }) {
      const lock = random.pick(names);
      const owner = random.pick(['alice', 'bob']);
      return random.chance(0.7) ? acquire(lock, owner, 1_000 * random.integer(1, 6)) : release(lock, owner);
    },
    queries: (random, { leaseOf }) => leaseOf(random.pick(names)),
    invariants: {
      'tokens are unique': ({ leases }) => new Set([...leases.values()].map(({ token }) => token)).size === leases.size,
    },
    postconditions: {
      'a lock is free from its deadline on': ({ before, command, args: [lock, owner], result, now }) => {
        const lease = before.leases.get(lock);
        const isHeld = lease !== undefined && now < lease.since + lease.leaseMs;
        return command !== 'acquire' || result.owner === (isHeld ? lease.owner : owner);
      },
    },
    maxClockStepMs: 10_000,
    // Leases last whole seconds too, so some calls arrive exactly at a deadline.
    clockTickMs: 1_000,
    seeds: 5,
  });
  assert.is(failure?.message, undefined);
});

test.run();
