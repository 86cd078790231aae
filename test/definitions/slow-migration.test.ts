/**
 * A start whose `migrate` takes most of the time that a step may take.
 * @long It waits for three slow runs, though with little CPU time.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.ts';
import { withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { moduleOf, v1, v2 } from '../support/machines/till.ts';

const test = suite('a slow migration');
const SLOW = `
  import { defineStateMachine } from '${new URL('../../src/definitions/state-machine.ts', import.meta.url).href}';
  import { v2 } from '${moduleOf('v2').href}';
  export default defineStateMachine({
    ...v2,
    migrate(old) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 7_000);
      return v2.migrate(old);
    },
  });`;

test('each of its runs gets the time of one step', () =>
  withDataDir(async (folder) => {
    const options = { dataDir: join(folder, 'data'), nodes: 1 };
    await withCluster('first', { ...options, stateMachine: moduleOf('v1') }, (cluster) => cluster.client(v1).pay(4));
    const stateMachine = pathToFileURL(join(folder, 'slow.mjs'));
    writeFileSync(stateMachine, SLOW);
    const cluster = await startCluster({ ...options, stateMachine, proposalTimeoutMs: 60_000 });
    assert.is(
      await cluster
        .client(v2)
        .cents()
        .finally(() => cluster.stop()),
      400,
    );
  }));

test.run();
