/**
 * A recovery from the wrong node can be undone.
 * @long It starts several clusters.
 */
import { rejects } from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { recover, repair } from '../../src/index.ts';
import { onWindows } from '../../src/base/platform/system.ts';
import { withCluster } from '../support/clusters.ts';
import ledger, { ledgerAt } from '../support/machines/ledger-machine.ts';
import { readCodeBlocks } from '../support/project/pages.ts';
import { readProjectFile } from '../support/project/repository.ts';
import { damageLog, withDataDir } from '../support/storage/data-dirs.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('the undoing of a recovery');
const OPTIONS = { stateMachine: ledgerAt(), proposalTimeoutMs: 60_000 };
const from = (fromNode: number) => ({ fromNode, acceptDataLoss: true }) as const;
const amountsIn = (dataDir: string) =>
  withCluster('reading', { ...OPTIONS, dataDir }, (cluster) => cluster.client(ledger).amounts());

/** Node 2 lacks the second write. */
const fill = (dataDir: string) =>
  withCluster('filling', { ...OPTIONS, dataDir }, async (cluster) => {
    await cluster.client(ledger).add(1);
    await cluster.waitForHealthy({ timeoutMs: 60_000 });
    await cluster.node(2).kill();
    await cluster.client(ledger).add(2);
  });

// The steps need a POSIX shell.
if (!onWindows)
  test("the guide's steps bring back the cluster from before the last recovery, and from before an earlier one", () =>
    withDataDir(async (cwd) => {
      const blocks = readCodeBlocks(readProjectFile('src/docs/guides/operate.md') ?? '');
      const steps = blocks.find(({ code }) => code.includes('suffix=.old'))?.code ?? 'false';
      const dataDir = join(cwd, 'bank-data');
      await fill(dataDir);
      const warnings = await warningsOf(() => recover(dataDir, from(2)));
      assert.match(warnings.join(), /intact nodes have more: node 1 .* node 3 .*this\.index can repeat/);
      assert.equal(await amountsIn(dataDir), [1]);
      execFileSync('sh', ['-ec', steps], { cwd });
      assert.equal(await amountsIn(join(cwd, 'undone')), [1, 2]);
      await recover(dataDir, from(2));
      execFileSync('sh', ['-ec', steps.replace('=.old', '=.old.1').replaceAll('undone', 'earlier')], { cwd });
      assert.not.match(String(await warningsOf(() => recover(join(cwd, 'earlier'), from(1)))), 'node 2 has');
      assert.equal(await amountsIn(join(cwd, 'earlier')), [1, 2]);
    }));

test('an empty source is refused unless the other nodes are damaged, and a repair keeps its folders apart', () =>
  withDataDir(async (dataDir) => {
    const setAside = () =>
      readdirSync(dataDir)
        .filter((name) => name.includes('.old'))
        .join(' ');
    await fill(dataDir);
    for (const id of [2, 3]) {
      damageLog(dataDir, id);
      await repair(dataDir);
    }
    await recover(dataDir, from(2));
    await rejects(recover(dataDir, from(1)), { code: 'InvalidArgument', message: /node 2 has entries up to/ });
    await repair(dataDir);
    assert.is(
      setAside(),
      'cluster.json.old node-1.old node-2.old node-2.old.1 node-3.old node-3.old.2 result-hashes.old',
    );
    damageLog(dataDir, 2);
    assert.is((await recover(dataDir, from(1))).keptIndex, 0);
  }));

test.run();
