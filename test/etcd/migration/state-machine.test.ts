/**
 * Moves the data of a user's state machine to etcd and back, and through a snapshot file.
 * @long It starts etcd, and runs the command.
 */
import { rejects } from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, migrateFromEtcd, migrateToEtcd } from '../../../src/index.ts';
import { printed, runCommand } from '../../support/cli/command.ts';
import { withCluster } from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { onEtcd, optionsAt } from '../../support/etcd/stores-in-etcd.ts';
import jobs from '../../support/machines/jobs-machine.ts';
import { crashShop, SHOP_MODULE } from '../../support/storage/crashed-shop.ts';
import { eventually } from '../../support/deadline.ts';
import shop from '../../support/machines/shop-machine.ts';
import { moduleOf, v2 } from '../../support/machines/till.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite("moving a user's data");
const onCluster = onEtcd(test, "moving a user's data");
const stateMachine = new URL('../../support/machines/jobs-machine.ts', import.meta.url);
const withModule = ['--state-machine', fileURLToPath(stateMachine)];

onCluster('state, request ids and indexes arrive in etcd, and come back', (etcd) =>
  withDataDir(async (folder) => {
    const place = { endpoints: etcd.endpoints, prefix: '/jobs' };
    const dataDir = join(folder, 'first');
    const id = await withCluster('first', { stateMachine, dataDir, nodes: 1 }, (cluster) =>
      cluster.client(jobs, { requestId: 'once' }).add('mail'),
    );
    await rejects(migrateToEtcd(dataDir, place), /belongs to the state machine "jobs \(typed\)"/);
    await rejects(migrateToEtcd(dataDir, place, { stateMachine: moduleOf('v1') }), /not to "till \(typed\)"/);
    const warnings = await warningsOf(async () =>
      assert.ok((await migrateToEtcd(dataDir, place, { stateMachine })).equal),
    );
    assert.match(warnings.join(), 'this.index can repeat');

    await using replica = await connectStateMachine({ ...optionsAt(etcd, 0, place), stateMachine });
    assert.is(await replica.client(jobs, { requestId: 'once', timeoutMs: 60_000 }).add('mail'), id);
    const counts = replica.watch(jobs).count('mail');
    assert.is((await counts.next()).value, 1);
    const next = counts.next();
    const secondId = await replica.client(jobs, { timeoutMs: 60_000 }).add('mail');
    assert.equal([secondId > id, (await next).value], [true, 2]);
    assert.ok((await replica.metrics()).nodes[0]?.store);

    const back = join(folder, 'back');
    const command = [
      'migrate',
      '--from',
      'etcd',
      '--endpoints',
      etcd.endpoints.join(),
      '--prefix',
      '/jobs',
      '--data',
      back,
    ];
    assert.match((await runCommand(command)).stderr, 'Pass its module with --state-machine');
    await replica.close();
    assert.equal([await replica.ended, (await counts.next()).done], [null, true]);
    assert.match(await printed(...command, '--nodes', '1', ...withModule), '1 request id');
    await withCluster('back', { stateMachine, dataDir: back }, async (cluster) => {
      assert.ok((await cluster.client(jobs).add('mail')) > secondId);
      assert.is(await cluster.client(jobs).count('mail'), 3);
    });
  }),
);

onCluster('the version moves with the state, and older code cannot move it', (etcd) =>
  withDataDir(async (dataDir) => {
    const place = { endpoints: etcd.endpoints, prefix: '/till' };
    const options = { stateMachine: moduleOf('v2') };
    await using replica = await connectStateMachine({ ...optionsAt(etcd, 0, place), ...options });
    await replica.client(v2, { timeoutMs: 60_000 }).pay(5);
    await rejects(migrateFromEtcd(place, dataDir, { stateMachine: moduleOf('v1') }), { code: 'UnsupportedVersion' });
    assert.ok((await migrateFromEtcd(place, dataDir, { ...options, nodes: 1 })).equal);
    await withCluster('back', { stateMachine: moduleOf('v2Alone'), dataDir }, async (cluster) =>
      assert.is(await cluster.client(v2).cents(), 500),
    );
  }),
);

onCluster('a copy whose replay has other results writes nothing, in both directions', (etcd) =>
  withDataDir(async (folder) => {
    const migrate = (direction: string, prefix: string, data: string): string[] => {
      const place = ['--endpoints', etcd.endpoints.join(), '--prefix', prefix];
      return [
        'migrate',
        direction,
        'etcd',
        ...place,
        '--data',
        join(folder, data),
        '--state-machine',
        fileURLToPath(SHOP_MODULE),
      ];
    };
    await crashShop(join(folder, 'first'));
    const wrong = await runCommand(migrate('--to', '/shop', 'first'), { SHOP: 'closed' });
    assert.match(`${wrong.exitCode} ${wrong.stderr}`, /^1 .*Nothing was written.*"sell"/);
    const right = await runCommand(migrate('--to', '/shop', 'first'));
    assert.is(right.exitCode, 0, right.stderr);
    assert.not.match(right.stdout + right.stderr, /differs|diverged/);

    await using replica = await connectStateMachine({
      ...optionsAt(etcd, 0, { prefix: '/shop' }),
      stateMachine: SHOP_MODULE,
    });
    await replica.client(shop, { timeoutMs: 60_000 }).sell();
    let copies = 0;
    const isRefused = async (SHOP: string): Promise<boolean> => {
      const copy = `copy-${(copies += 1)}`;
      const { exitCode, stderr } = await runCommand([...migrate('--from', '/shop', copy), '--nodes', '1'], { SHOP });
      assert.equal([stderr.includes('"sell"'), existsSync(join(folder, copy))], [exitCode === 1, exitCode === 0]);
      return exitCode === 1;
    };
    await eventually(() => isRefused('closed'), 'the published hash', 60_000);
    assert.not.ok(await isRefused('open'));
  }),
);

test('a snapshot file restores the state', () =>
  withDataDir(async (folder) => {
    const dataDir = join(folder, 'first');
    const file = join(folder, 'backup');
    const restored = join(folder, 'restored');
    await withCluster('first', { stateMachine, dataDir, nodes: 1 }, (cluster) => cluster.client(jobs).add('mail'));
    const save = ['snapshot', 'save', file, '--data', dataDir];
    assert.match((await runCommand(save)).stderr, 'Pass its module with --state-machine');
    await printed(...save, ...withModule);
    const restoring = await runCommand(['snapshot', 'restore', file, '--data', restored, '--nodes=1', ...withModule]);
    assert.match(`${restoring.exitCode} ${restoring.stderr}`, /^0 .*this\.index can repeat/);
    await withCluster('restored', { stateMachine, dataDir: restored }, async (cluster) =>
      assert.is(await cluster.client(jobs).count('mail'), 1),
    );
  }));

test.run();
