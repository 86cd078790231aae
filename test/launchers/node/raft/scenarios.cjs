/** Tests of Raft clusters for every runner. Some leave faults and other members behind, and three fail. */
/* oxlint-disable typescript/no-require-imports -- Jest loads it as CommonJS */
const assert = require('node:assert/strict');
const { mkdtempSync, rmSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { startCluster } = require('conclave');
const { default: definition } = require('./diary.cjs');

const stateMachine = pathToFileURL(join(__dirname, 'sum.cjs'));
const diaryModule = pathToFileURL(join(__dirname, 'diary.cjs'));

module.exports = function declare({ testCluster, testStore, test, beforeAll, beforeEach }) {
  const machine = testCluster({ stateMachine, proposalTimeoutMs: 60_000 });
  const metadata = testCluster({ brokers: 0, nodes: 3 });
  const diary = testCluster({ stateMachine: diaryModule, nodes: 1, proposalTimeoutMs: 60_000 }).client(definition);
  const fresh = testStore({ nodes: 1, proposalTimeoutMs: 60_000 });
  const store = fresh.store();
  const { propose } = machine;
  beforeAll(async () => void (await propose(Uint8Array.of(100))));
  beforeAll(async () => void (await store.registerBroker({ id: 9, addr: 'nine:9092' })));
  beforeEach(async () => void (await store.registerBroker({ id: 1, addr: 'one:9092' })));
  beforeEach(async () => void (await propose(Uint8Array.of(1))));

  for (const name of ['first', 'second']) {
    test(`the ${name} test has an empty machine and the original members`, async () => {
      assert.equal((await propose(Uint8Array.of(2))).result, 3);
      assert.equal((await fresh.store().listBrokers()).map(({ id }) => id).join(), '1');
      const entry = new Map([[name, { at: new Date(1), bytes: [Buffer.of(1), Uint8Array.of(2)] }]]);
      // In Jest, the clone belongs to another realm.
      assert.deepEqual(await diary.add([entry, structuredClone(new Set([{}]))]), [[entry, new Set([{}])]]);
      await assert.rejects(diary.add(), { stack: /an entry is needed\n.*diary\.cjs:10/ });
      for (const cluster of [machine, metadata]) {
        const { nodes } = await cluster.inProcess.waitForHealthy({ timeoutMs: 60_000 });
        assert.equal(nodes.map(({ id }) => id).join(), '1,2,3');
        const added = await cluster.addNode();
        await cluster.removeNode(1);
        await cluster.partition([[2], [3, added.id]]);
        await cluster.node(2).pause();
        await cluster.node(3).kill();
      }
    });
  }

  test('an unseen crash fails', async () => void (await propose(Uint8Array.of(1, 3, 1))));

  test('an unseen divergence fails', async () => void (await propose(Uint8Array.of(1, 3))));

  test('a divergence that was seen passes', async () => {
    await propose(Uint8Array.of(1, 3));
    await assert.rejects(machine.waitForHealthy(), /diverged/);
  });

  test('a machine has a data folder', async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'conclave-sum-'));
    try {
      await (await startCluster({ stateMachine, dataDir, nodes: 1 })).stop();
      await assert.rejects(startCluster({ dataDir }), /the data folder holds sum/);
      await assert.rejects(startCluster({ dataDir, stateMachine: diaryModule }), /diary \(typed\)/);
    } finally {
      rmSync(dataDir, { recursive: true });
    }
  });

  test('a failure shows the nodes', async () => {
    await machine.node(2).kill();
    throw new Error('on purpose');
  });
};
