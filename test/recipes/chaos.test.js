/**
 * Chaos for your own state machine, twice. First it is simulated: hundreds of faults take seconds, and a failure
 * repeats with its seed. Then it runs on real threads, where nodes fail and calls get errors under load.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from 'conclave';
import { simulate } from 'conclave/testing';
import createLedger, { people, transfer } from './ledger.js';

const total = (balances) => Object.values(balances).reduce((sum, balance) => sum + balance, 0);

test('simulated: no fault creates or loses money', () => {
  const { failure, faults } = simulate({
    stateMachine: createLedger,
    operations: (random) => transfer(random.pick(people), random.pick(people), random.integer(1, 50)),
    invariants: {
      'money is neither made nor lost': (ledger) => total(ledger.balances()) === 300,
      'nobody owes': (ledger) => Object.values(ledger.balances()).every((balance) => balance >= 0),
    },
    seeds: 10,
  });
  assert.equal(failure, undefined); // if it fails, `steps` are the few that cause the failure, and `replay` repeats it
  assert.ok(Object.keys(faults).length > 5);
});

test('on threads: every acknowledged transfer happened exactly once', async (context) => {
  const cluster = await startCluster({ nodes: 3, stateMachine: new URL('./ledger.js', import.meta.url) });
  context.after(() => cluster.stop());

  // Repeats a transfer until its outcome is known. Only the request id keeps an unknown one from counting twice.
  async function propose(entry, options = {}) {
    try {
      return (await cluster.propose(entry, options)).result;
    } catch (error) {
      if (error.code === 'OutcomeUnknown') return propose(entry, { requestId: error.details.requestId });
      if (error.retryable) return propose(entry, options);
      throw error;
    }
  }

  const books = { alice: 100, bob: 100, carol: 100 }; // the expected balances, from the results alone
  const chaos = await cluster.chaos({ seed: 1 });
  for (let count = 0; chaos.history.length < 4; count += 1) {
    const from = people[count % 3];
    const to = people[(count + 1) % 3];
    const amount = 1 + (count % 40);
    const { refused } = await propose(transfer(from, to, amount));
    if (refused !== undefined) continue;
    books[from] -= amount;
    books[to] += amount;
  }
  await chaos.stop();

  assert.deepEqual(await cluster.query(new Uint8Array()), books);
});
