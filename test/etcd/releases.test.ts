/**
 * Processes of 1.4.0 share a prefix with this build, and are killed at any moment of their uploads.
 * @proof It builds that release from the git history.
 */
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine } from '../../src/index.ts';
import bank from '../support/machines/bank-machine.ts';
import { startWriter } from '../support/etcd/bank-writer.ts';
import { keysInEtcd } from '../support/etcd/etcd-gateway.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';
import { runsOf } from '../support/in-full.ts';
import { buildRelease } from '../support/project/releases.ts';

const test = suite('1.4.0 in the same prefix');
const onCluster = onEtcd(test, '1.4.0 in the same prefix', { size: 1 });

onCluster('no acknowledged command is lost or repeated, and both releases can start', async (etcd) => {
  // The release comes first, since it can only follow a prefix in its own format.
  const programs = [join(await buildRelease('b917b637'), 'dist/test/support/etcd/bank-program.js'), undefined];
  const positions = new Map<string, number>();
  const options = optionsAt(etcd, 0, { prefix: '/mixed', snapshotEntries: 50, trailingEntries: 10 });
  const stateMachine = new URL('../support/machines/bank-machine.ts', import.meta.url);
  const connect = () => connectStateMachine({ ...options, proposalTimeoutMs: 60_000, stateMachine });
  const start = (id: number) => startWriter(`writer-${id}`, options, positions, programs[id % programs.length]);
  const writers = [start(0)];
  const uploads = new Set<string>();
  try {
    await writers[0]?.acknowledges(1);
    {
      await using replica = await connect();
      for (const letter of 'ab') await replica.client(bank).deposit(letter.repeat(900_000), 1);
    }
    writers.push(...[1, 2, 3].map(start));
    for (let round = 0; round < runsOf(12); round += 1) {
      await Promise.all(writers.map((writer) => writer.acknowledges(40)));
      for (const key of await keysInEtcd(etcd.endpoints[0] ?? '', '/mixed/snapshots/'))
        uploads.add(key.split('/')[4] ?? '');
      await writers.shift()?.kill();
      writers.push(start(programs.length + round));
    }
  } finally {
    await Promise.all(writers.map((writer) => writer.kill()));
  }
  await using reader = await connect();
  const notes = await reader.client(bank).notes();
  assert.is(new Set(notes).size, notes.length, 'no command is repeated');
  for (const [note, position] of positions) assert.is(notes[position], note);
  assert.is((await reader.status()).divergence, undefined);
  console.log(`${positions.size} acknowledged commands, and ${uploads.size} uploads seen`);
});

test.run();
