/** The typed client of a cluster: its inferred types, its options and its errors. */
import { rejects } from 'node:assert/strict';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterError } from '../../src/index.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import bank from '../support/machines/bank-machine.ts';
import slow from '../support/machines/slow-machine.ts';
import { eventually } from '../support/deadline.ts';
import { codeOf, equalState, leaderAndFollowers, startTestCluster, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('the client of a definition');
const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
const slowModule = new URL('../support/machines/slow-machine.ts', import.meta.url);
const withoutNote = new URL('?without=note', stateMachine);

test('calls keep their order, have inferred types, and see the index and the time', () =>
  withCluster('calls', { stateMachine, nodes: 1 }, async (cluster) => {
    const client = cluster.client(bank);
    const balances: number[] = await Promise.all([1, 2, 3].map((amount) => client.deposit('ann', amount)));
    assert.equal(balances, [1, 3, 6]);
    // @ts-expect-error -- a result is not `any`
    const balance: string = await client.balance('ann');
    assert.is(balance, 6);
    // @ts-expect-error -- an account is a string
    await rejects(client.balance(1), { message: '1 has no account', stack: /bank-machine\.[jt]s:\d+/ });
    // @ts-expect-error -- there is no such method
    assert.is(client['pay'], undefined);

    const before = Date.now();
    const { index, now } = await client.note(null);
    assert.ok(now >= before && now <= Date.now());
    const first = await cluster.client(bank, { requestId: 'once', now: 5 }).note(null);
    assert.equal(first, { position: 1, index: index + 1, now: 5 });
    assert.equal(await cluster.client(bank, { requestId: 'once', now: () => 60 }).note(null), first);
    await rejects(cluster.client(bank, { requestId: 'once' }).note(1), /belongs to another operation/);
  }));

test("a throw rejects with the command's line and the caller's, and the nodes stay equal", () =>
  withCluster('throw', { stateMachine }, async (cluster) => {
    const { followers } = await leaderAndFollowers(cluster);
    const client = cluster.client(bank);
    await client.deposit('ann', 5);
    const withdraw = async () => {
      await client.withdraw('ann', 9);
    };
    const error = (await withdraw().catch((thrown: unknown) => thrown)) as ClusterError;
    assert.match(error.stack ?? '', /ann has too little\n.*withdraw.*bank-machine\.[jt]s:\d+[^]*client\.test/);
    assert.equal([error.details['command'], (error.cause as { code: string }).code], ['withdraw', 'OVERDRAWN']);
    const onFollower = cluster.client(bank, { node: followers[0] ?? 0 });
    assert.is(await onFollower.balance('ann'), 5);
    await rejects(client.balance('bob'), ({ cause }: Error) => Reflect.get(cause as object, 'account') === 'bob');
    assert.is(await codeOf(onFollower.deposit('ann', 1)), 'NotLeader');
    await equalState(cluster);
    await cluster.waitForHealthy();
  }));

test("a throw keeps the command's line if its leader steps down, and another node lacks the entry", () =>
  withDataDir((folder) =>
    withCluster('steps down', { stateMachine: slowModule, proposalTimeoutMs: 60_000 }, async (cluster) => {
      const client = cluster.client(slow);
      const started = join(folder, 'started');
      const released = join(folder, 'released');
      await cluster.partition([[1], [2, 3]]);
      const failure = rejects(client.failLater(started, released), { stack: /failLater.*slow-machine\.[jt]s:\d+/ });
      await eventually(() => existsSync(started), 'the start of the command');
      await cluster.partition([[2], [3]]);
      const hasNoLeader = async () => (await codeOf(cluster.waitForLeader({ timeoutMs: 1 }))) !== '';
      await eventually(hasNoLeader, 'the end of the leadership');
      writeFileSync(released, '');
      await failure;
    }),
  ));

test('the first call finds the next leader if the known one is paused', () =>
  withCluster('paused', { stateMachine }, async (cluster) => {
    await (await cluster.waitForLeader()).pause();
    assert.is(await cluster.client(bank, { timeoutMs: 60_000 }).deposit('ann', 1), 1);
  }));

test('calls that the running definition cannot apply end no node', () =>
  withCluster('wrong calls', { stateMachine: withoutNote, nodes: 1 }, async (cluster) => {
    const other = defineStateMachine({ name: 'other', state: () => ({}), commands: { deposit: () => 1 } });
    await rejects(cluster.client(bank).note(1), /has no command "note"/);
    await rejects(cluster.client(other).deposit(), /is for the state machine "other", but "bank" is running/);
    await rejects(cluster.client(bank).note({ a: isNaN }), /arguments\[0\].a is a function/);
    await rejects(cluster.client(bank, { now: NaN }).notes(), /now must be a number/);
    // @ts-expect-error -- a module's URL is no definition
    assert.throws(() => cluster.client(stateMachine), /takes the result of defineStateMachine/);
    assert.match(JSON.stringify(await cluster.propose(Uint8Array.of(1))), 'Call it through client()');
    assert.is(await cluster.client(bank).deposit('ann', 1), 1);
  }));

test('a client writes nothing to a state machine with bytes', () =>
  withCluster('bytes', { stateMachine: new URL('counter-machine.ts', stateMachine), nodes: 1 }, async (cluster) => {
    await rejects(cluster.client(bank).deposit('ann', 1), /comes from defineStateMachine/);
    assert.is(await cluster.query(new Uint8Array()), 0);
  }));

test('a removed command stops the start until a snapshot covers it', () =>
  withDataDir(async (dataDir) => {
    const options = { stateMachine, dataDir, nodes: 1 };
    const changed = { ...options, stateMachine: withoutNote };
    await withCluster('first', options, (cluster) => cluster.client(bank).note('kept'));
    // As after a crash.
    const folder = join(dataDir, 'node-1');
    for (const name of readdirSync(folder)) if (name.startsWith('snapshot-')) rmSync(join(folder, name));
    await rejects(startTestCluster(changed), /entry \d+: The log contains the command "note"/);
    await withCluster('snapshot', options, (cluster) => cluster.node(1).takeSnapshot());
    await withCluster('changed', changed, async (cluster) =>
      assert.equal(await cluster.client(bank).notes(), ['kept']),
    );
  }));

test('a definition does not open the folder of a state machine with bytes and the same name', () =>
  withDataDir(async (dataDir) => {
    await (
      await startTestCluster({ stateMachine: new URL('counter-machine.ts', stateMachine), dataDir, nodes: 1 })
    ).stop();
    await rejects(
      startTestCluster({ stateMachine: new URL('?name=counter', stateMachine), dataDir }),
      /counter \(typed\)/,
    );
  }));

test.run();
