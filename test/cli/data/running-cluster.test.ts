/**
 * `conclave verify` and `conclave snapshot save` on a running cluster, and the remedies of a divergence.
 * @long Each start of a cluster is a process of its own.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startUp } from '../../support/cli/command.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { fakeService } from '../../support/cli/fake-service.ts';
import { snapshotAll, withCluster } from '../../support/clusters.ts';
import { removeSnapshots, withDataDir } from '../../support/storage/data-dirs.ts';
import { onEtcd, optionsAt } from '../../support/etcd/stores-in-etcd.ts';
import ledger, { ledgerAt } from '../../support/machines/ledger-machine.ts';
import { ask, withService } from '../../support/service/service.ts';
import { connectStateMachine } from '../../../src/index.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('commands for the state of a running cluster');
const withEtcd = onEtcd(test, 'verify and snapshot save on etcd', { size: 1 });
const OPTIONS = { stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 };

function moduleIn(folder: string, parameters = ''): string {
  fs.writeFileSync(join(folder, 'ledger.mjs'), `export { default } from '${ledgerAt(parameters).href}';`);
  return `--state-machine=${join(folder, 'ledger.mjs')}`;
}

/** Passes the flags that reach the cluster to `body`, and resolves with what `up` has printed on stderr. */
async function whileUp(flags: string[], body?: (...at: string[]) => Promise<unknown>): Promise<string> {
  const { url, child, ended } = await startUp(...flags);
  try {
    await body?.(`--url=${url}`, '--timeout=60s');
  } finally {
    child.kill('SIGTERM');
  }
  return (await ended).stderr;
}

test('diverged nodes are shown, and recover gives all the state of the chosen one', () =>
  withDataDir(async (folder) => {
    const dataDir = join(folder, 'data');
    const flags = [moduleIn(folder), `--data=${dataDir}`];
    await withCluster('diverge', { ...OPTIONS, dataDir, compareResults: false }, async (cluster) => {
      await cluster.client(ledger).drift(2, 7);
      await snapshotAll(cluster);
    });
    await whileUp([...flags, '--no-compare-results'], async (...at) => {
      const { exitCode, stdout } = await runInProcess(['verify', ...at]);
      assert.is(exitCode, 1);
      assert.match(
        stdout,
        /state\.pages\.get\(7\) differs .* nodes 1 and 3 versus node 2\n.*conclave recover.*"Override the acknowledged state"/,
      );
    });
    const recovery = await runInProcess(['recover', `--data=${dataDir}`, '--from-node=2', '--accept-data-loss']);
    assert.match(`${recovery.exitCode} ${recovery.stderr}`, /^0 .*this\.index can repeat/);
    assert.is((await runInProcess(['verify', `--data=${dataDir}`], { CONCLAVE_URL: '' })).exitCode, 0);
    const stderr = await whileUp(flags, async (...at) => {
      assert.match(await printedInProcess('verify', ...at), /^nodes 1, 2 and 3 have equal states/);
      assert.match(await printedInProcess('call', 'page', '7', ...at), 'secret');
    });
    assert.not.match(stderr, 'Warning');
  }));

test('verify, status and health name the diverged node, the sound ones and the step', () =>
  withDataDir(async (folder) => {
    await whileUp([moduleIn(folder)], async (...at) => {
      await printedInProcess('node', 'transfer', '1', ...at);
      await printedInProcess('call', 'drift', '2', '7', ...at);
      for (const command of ['verify', 'status', 'health']) {
        const { stdout } = await runInProcess([command, ...at]);
        assert.match(stdout, /ode 2 has diverged: the command "drift" at log index \d+.*nodes 1 and 3 are sound/);
        assert.match(stdout, /stop all nodes.*See "Diverged replicas"/);
      }
    });
  }));

test('after a replay that differs, a start with the old code has the acknowledged state', () =>
  withDataDir(async (folder) => {
    const dataDir = join(folder, 'data');
    const flags = [moduleIn(folder, 'refused=5'), `--data=${dataDir}`];
    await withCluster('write', { ...OPTIONS, dataDir, nodes: 1 }, (cluster) => cluster.client(ledger).add(5));
    removeSnapshots(dataDir);
    await rejects(whileUp(flags), /"add" at log index \d+ has another.*former code.*"A refused start"/);
    assert.not.match(await whileUp([...flags, '--no-compare-results']), 'differs');
    moduleIn(folder);
    await whileUp(flags, async (...at) => assert.match(await printedInProcess('call', 'amounts', ...at), '5'));
  }));

test('snapshot save downloads a private file, unless the service is read-only or the transfer breaks', () =>
  withDataDir(async (folder) => {
    const file = join(folder, 'backup');
    const save = (url: string) => runInProcess(['snapshot', 'save', file, `--url=${url}`]);
    await withCluster('source', { nodes: 1, proposalTimeoutMs: 60_000 }, async (cluster) => {
      await cluster.store().registerBroker({ id: 7, addr: 'broker:9092' });
      await withService(cluster, {}, async ({ url }) => assert.match((await save(url)).stdout, 'holds the state'));
      await withService(cluster, { readOnly: true }, async ({ url }) =>
        assert.match((await save(url)).stderr, 'read-only'),
      );
    });
    const whole = fs.readFileSync(file);
    assert.ok(whole.includes('broker:9092'));
    assert.is(fs.statSync(file).mode & 0o777, 0o600);
    for (const isCut of [true, false]) {
      await using broken = await fakeService({}, (_, response) => {
        response.writeHead(200, { 'content-type': 'application/octet-stream' });
        response.write(whole.subarray(0, -1), () => (isCut ? response.destroy() : response.end()));
        return true;
      });
      const { exitCode, stderr } = await save(broken.url);
      assert.match(stderr, isCut ? /did not respond[^.]*\.\n$/ : 'arrived damaged');
      assert.equal([exitCode, fs.readdirSync(folder), whole.equals(fs.readFileSync(file))], [1, ['backup'], true]);
    }
  }));

test('a finished download makes room for the next one', () =>
  withCluster('source', { nodes: 1, proposalTimeoutMs: 60_000 }, (cluster) =>
    withService(cluster, { limits: { longAnswers: 2 } }, async (service) => {
      for (let count = 0; count < 3; count += 1) assert.is((await ask(service, 'POST /v1/snapshot')).status, 200);
    }),
  ));

withEtcd('on etcd, both commands name what exists there', (etcd) =>
  withDataDir(async (folder) => {
    const flags = [moduleIn(folder), '--engine=etcd', `--endpoints=${optionsAt(etcd, 0, {}).endpoints.join()}`];
    await whileUp([...flags, '--prefix=/warned'], async (...at) => {
      assert.match(
        (await runInProcess(['snapshot', 'save', join(folder, 'backup'), ...at])).stderr,
        'conclave migrate --from etcd',
      );
      assert.match((await runInProcess(['verify', ...at])).stderr, 'conclave status');
    });
  }),
);

withEtcd('on etcd, a diverged process recovers by a restart with the right code, or by forcing its state', (etcd) =>
  withDataDir(async (folder) => {
    const options = { ...optionsAt(etcd, 0, { prefix: '/diverged' }), ...OPTIONS };
    const flags = ['--engine=etcd', `--endpoints=${options.endpoints.join()}`, '--prefix=/diverged'];
    for (const amount of [5, 6]) {
      await whileUp([...flags, moduleIn(folder, `refused=${amount}`)], async (...at) => {
        const writer = await connectStateMachine(options);
        await writer.client(ledger).add(amount);
        await writer.close();
        await eventually(
          async () => (await printedInProcess('status', ...at)).includes('has diverged'),
          'the divergence',
        );
        if (amount === 5) assert.is((await runInProcess(['snapshot', 'force', ...at])).exitCode, 2);
        else await printedInProcess('snapshot', 'force', '--accept-data-loss', ...at);
      });
    }
    await using restarted = await connectStateMachine(options);
    assert.equal([await restarted.client(ledger).amounts(), (await restarted.status()).divergence], [[5], undefined]);
  }),
);

test.run();
