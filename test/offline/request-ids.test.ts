/**
 * Retries whose results have left the table of request ids, in a data folder.
 * @long It sends 100,000 commands.
 */
import { rejects } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { readClusterFile, writeClusterFile } from '../../src/consensus/storage/data-folder.ts';
import { createNodeDisk } from '../../src/consensus/storage/node-disk.ts';
import { restoreSnapshot, startCluster } from '../../src/index.ts';
import { withCluster } from '../support/clusters.ts';
import bank from '../support/machines/bank-machine.ts';
import { ALREADY_PROCESSED, pushOutResults } from '../support/machines/many-ids.ts';
import { startService } from '../../src/service/service.ts';
import { ask, servableOf } from '../support/service/service.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('request ids beyond the table of results');
const moduleOf = (name: string) => new URL(`../support/machines/${name}-machine.ts`, import.meta.url);
const DEFINE = new URL('../../src/definitions/state-machine.ts', import.meta.url);
const OPTIONS = { nodes: 1, stateMachine: moduleOf('bank'), proposalTimeoutMs: 60_000 };

test('a retry is refused, whatever the option now says, also after a restart, a restore, and over HTTP', () =>
  withDataDir(async (folder) => {
    const payment = { requestId: 'payment-17', now: 0 };
    await withCluster('first', { ...OPTIONS, dataDir: `${folder}/data` }, async (cluster) => {
      await cluster.client(bank, payment).deposit('ann', 5);
      await pushOutResults((requestId, number) =>
        cluster.client(bank, { requestId, now: number * 86_400_000 }).deposit('bob', 1),
      );
      await rejects(cluster.client(bank, payment).deposit('ann', 5), ALREADY_PROCESSED);
      await cluster.saveSnapshot(`${folder}/backup`);
    });
    await restoreSnapshot(`${folder}/backup`, `${folder}/restored`, { nodes: 1, stateMachine: bank });
    for (const name of ['data', 'restored']) {
      await withCluster(name, { ...OPTIONS, dataDir: `${folder}/${name}` }, async (cluster) => {
        const served = servableOf({ name: 'bank', definition: bank, runner: cluster });
        const service = await startService(served, {
          host: '127.0.0.1',
          port: 0,
          token: null,
          readOnly: false,
          version: '1.2.3',
        });
        const body = { args: ['ann', 5], requestId: payment.requestId };
        const { status, text } = await ask(service, 'POST /v1/calls/deposit', { body }).finally(() => service.close());
        assert.match(`${status} ${text}`, /^409 .*"InvalidArgument".*"retryable":false.*"alreadyProcessed"/);
        assert.is(await cluster.client(bank).balance('ann'), 5);
      });
    }
  }));

test('only a start that succeeds closes a folder to releases that cannot read times', () =>
  withDataDir(async (dataDir) => {
    const read = () => must(readClusterFile(createNodeDisk(), dataDir), 'a cluster');
    await withCluster('new', { ...OPTIONS, dataDir }, (cluster) => cluster.client(bank).deposit('ann', 1));
    const marked = read();
    assert.is(marked.rules, 18);
    writeClusterFile(createNodeDisk(), dataDir, { ...marked, rules: 0 });
    const stateMachine = pathToFileURL(`${dataDir}/bank-2.mjs`);
    const imports = `import previous from '${OPTIONS.stateMachine.href}'; import { defineStateMachine } from '${DEFINE.href}';`;
    const definition = `{ name: 'bank', version: 2, previous, state: previous.state, commands: previous.commands, migrate() {} }`;
    writeFileSync(stateMachine, `${imports} export default defineStateMachine(${definition});`);
    await rejects(startCluster({ ...OPTIONS, dataDir, stateMachine }), /migrate\(\) of version 2/);
    assert.is(read().rules, 0);
    await withCluster('again', { ...OPTIONS, dataDir }, async () => assert.is(read().rules, 18));
  }));

test.run();
