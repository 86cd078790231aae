/** A definition in a data folder starts again with changed code. */
import { rejects } from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { leaderAndFollowers, withCluster } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import till from '../support/machines/till-machine.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('a changed definition in a data folder');
let dataDir = '';

test.before.each(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'conclave-changed-'));
});
test.after.each(() => rmSync(dataDir, { recursive: true, force: true }));

function run<Result>(code: 'buggy' | 'fixed', nodes: number, body: (cluster: Cluster) => Promise<Result>) {
  const stateMachine = new URL(`../support/machines/till-machine.ts?${code}`, import.meta.url);
  return withCluster(code, { stateMachine, dataDir, nodes, proposalTimeoutMs: 60_000 }, body);
}

function snapshotsOf(id: number): string[] {
  const folder = join(dataDir, `node-${id}`);
  return readdirSync(folder).flatMap((name) => (name.startsWith('snapshot-') ? [join(folder, name)] : []));
}

function balancesOf(cluster: Cluster): Promise<number[]> {
  return Promise.all(cluster.nodeIds.map((node) => cluster.client(till, { node }).balance()));
}

test('a stop without a majority saves the writes, and every node starts from an intact snapshot of them', async () => {
  const { leader } = await run('buggy', 3, async (cluster) => {
    const roles = await leaderAndFollowers(cluster);
    const [behind = 0, killed = 0] = roles.followers;
    await cluster.node(behind).kill();
    await rejects(cluster.client(till).pay(30), /a typo/);
    await cluster.node(killed).kill();
    await cluster.node(roles.leader).pause();
    return roles;
  });
  const saved = snapshotsOf(leader);
  assert.is(saved.length, 1);
  await run('fixed', 3, async (cluster) => {
    assert.equal(await balancesOf(cluster), [100, 100, 100]);
    truncateSync(snapshotsOf(leader === 1 ? 2 : 1).join(), 5_000);
    await cluster.addNode();
    assert.equal(await balancesOf(cluster), [100, 100, 100, 100]);
  });
  assert.equal(snapshotsOf(leader), saved, 'a start without a write saves nothing');
});

test('a write is saved without a stop, and the replay of the wrong code is not', async () => {
  await run('buggy', 1, async (cluster) => {
    await cluster.client(till).pad(1);
    await eventually(() => snapshotsOf(1).length > 0, 'a snapshot');
    await rejects(cluster.client(till).pay(30), /a typo/);
    await cluster.node(1).stop();
  });
  assert.equal(await run('fixed', 1, balancesOf), [100]);
  for (const file of snapshotsOf(1)) rmSync(file);
  await rejects(run('fixed', 1, balancesOf), /start is refused.*"pay" at log index/);
  assert.equal(await run('buggy', 1, balancesOf), [100]);
});

test('a stop does not wait for a command that never returns, and warns', async () => {
  const warnings = await warningsOf(() =>
    run('buggy', 1, async (cluster) => {
      const marker = join(dataDir, 'hanging');
      cluster
        .client(till)
        .hang(marker)
        .catch(() => undefined);
      await eventually(() => existsSync(marker), 'the command to hang');
    }),
  );
  assert.match(warnings.join(), /without a snapshot of its last writes.*apply\(\) has not returned/);
});

test.run();
