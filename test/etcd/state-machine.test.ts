/**
 * A user's state machine on a real etcd.
 * @proof Processes write to a real etcd while they and its leader are killed.
 * @quick
 */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, connectStore, upgradeRules } from '../../src/index.ts';
import bank from '../support/machines/bank-machine.ts';
import { startWriter } from '../support/etcd/bank-writer.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { putInEtcd } from '../support/etcd/etcd-gateway.ts';
import { SLOW_LINK } from '../support/etcd/relay.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import { runsOf } from '../support/in-full.ts';
import { checkStoredBank, storedKeys } from '../support/machines/stored-bank.ts';

const test = suite("a user's state machine on etcd");
const onCluster = onEtcd(test, "a user's state machine on etcd");
const relayed = suite('kills of etcd and of replicas, over a slow link');
const onRelayed = onEtcd(relayed, 'kills over a slow link', { link: SLOW_LINK });

const onBoth: typeof onCluster = (name, body) => {
  onCluster(name, body);
  onRelayed(name, body);
};

function connect(etcd: EtcdCluster, prefix: string, module = 'bank-machine.ts') {
  const stateMachine = new URL(`../support/machines/${module}`, import.meta.url);
  return connectStateMachine({ ...optionsAt(etcd, 0, { prefix, proposalTimeoutMs: 60_000 }), stateMachine });
}

onBoth("three processes lose and repeat no command while they and etcd's leader are killed", async (etcd) => {
  const positions = new Map<string, number>();
  const options = { prefix: '/kills', snapshotEntries: 200, trailingEntries: 20 };
  const start = (id: number) => startWriter(`writer-${id}`, optionsAt(etcd, id, options), positions);
  const writers = [0, 1, 2].map(start);
  const allContinue = () => Promise.all(writers.map((writer) => writer.acknowledges(50)));
  try {
    await allContinue();
    for (let round = 0; round < runsOf(9); round += 1) {
      const leader = await etcd.leader();
      await Promise.all([leader.kill(), writers.shift()?.kill()]);
      writers.push(start(3 + round));
      await allContinue();
      await leader.start();
    }
  } finally {
    await Promise.all(writers.map((writer) => writer.kill()));
  }
  await using reader = await connect(etcd, options.prefix);
  const notes = await reader.client(bank).notes();
  assert.is(new Set(notes).size, notes.length, 'no command is repeated');
  for (const [note, position] of positions) assert.is(notes[position], note);
  assert.ok((await reader.status()).snapshotIndex > 0);
  console.log(`${positions.size} acknowledged commands`);
});

onCluster('a prefix refuses every other state machine', async (etcd) => {
  const prefix = '/counter';
  await using counter = await connect(etcd, prefix, 'counter-machine.ts');
  const refusal = { code: 'InvalidArgument', message: /holds the state machine "counter", not / };
  await rejects(connect(etcd, prefix), refusal);
  await rejects(connectStore(optionsAt(etcd, 0, { prefix })), refusal);
  await rejects(upgradeRules({ endpoints: etcd.endpoints, prefix }), refusal);
  assert.is((await counter.propose(Uint8Array.of(2))).result, 2);
  assert.is(await counter.query(new Uint8Array()), 2);
  await (await connectStore(optionsAt(etcd, 0, { prefix: '/metadata' }))).close();
  await rejects(connect(etcd, '/metadata'), /holds Kafka's metadata/);
});

onCluster('of several state machines that start on an empty prefix, exactly one gets it', async (etcd) => {
  const starts = await Promise.allSettled(
    ['a', 'b', 'c'].map((name) => connect(etcd, '/race', `bank-machine.ts?name=${name}`)),
  );
  for (const start of starts) if (start.status === 'fulfilled') await start.value.close();
  deepStrictEqual(starts.map(({ status }) => status).sort(), ['fulfilled', 'rejected', 'rejected']);
});

onCluster('a command that a definition lacks ends its replica, and stops its next start', async (etcd) => {
  const connectOlder = () => connect(etcd, '/changed', 'bank-machine.ts?without=note');
  await using older = await connectOlder();
  await using newer = await connect(etcd, '/changed');
  // After a large snapshot, the next one is not due for long, so the command must be replayed.
  await newer.client(bank).deposit('a'.repeat(900_000), 1);
  await newer.takeSnapshot();
  await newer.client(bank).note(1);
  const cause = /The log contains the command "note"/;
  await rejects(older.client(bank).notes(), cause);
  await rejects(older.status(), cause);
  await rejects(connectOlder(), cause);
  await rejects(newer.client(bank).withdraw('ann', 1), { stack: /too little\n.*bank-machine/ });
});

onCluster('a throw in apply explains the call that caused it', async (etcd) => {
  await using counter = await connect(etcd, '/throw', 'counter-machine.ts');
  await rejects(counter.propose(Uint8Array.of(255)), {
    code: 'OutcomeUnknown',
    stack: /255 is too much.*\n.*counter-machine/,
  });
});

onCluster('a prefix in the first format opens whole', async (etcd) => {
  const { endpoint } = await etcd.leader();
  for (const { key, value } of storedKeys) await putInEtcd(endpoint, `/stored/${key}`, value);
  await using replica = await connect(etcd, '/stored');
  await checkStoredBank(replica);
});

test.run();
relayed.run();
