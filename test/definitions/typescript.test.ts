/** A definition in TypeScript loads without a build step, whatever this version of Node can load itself. */
import { rejects } from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('a definition in TypeScript');

const FILES = {
  'counter.ts': `import { defineStateMachine } from 'conclave/state-machine';
import { Limit, shared, type Total } from './limits.js';
import { sharedToo } from './other';

export default defineStateMachine({
  name: 'counter',
  state: (): Total => ({ total: 0 }),
  commands: {
    add(state, amount: number) {
      if (amount < 0) throw new Error('negative');
      return [Math.min(amount, Limit.total), shared === sharedToo, new URL(import.meta.url).search];
    },
  },
});`,
  'limits.ts': 'export enum Limit { total = 10 }\nexport const shared = {};\nexport interface Total { total: number }',
  'other.ts': "export { shared as sharedToo } from './limits';",
  'broken.ts': "import './limits.js';\nconst line: number = 2;\nthrow new Error('broken');",
};
/** Stands in for the test runner's own import of the definition. */
const counter = defineStateMachine({
  name: 'counter',
  state: () => ({}),
  commands: { add: (_, amount: number): unknown => amount },
});

function withProject(type: string, body: (url: (name: string) => URL, folder: string) => Promise<void>) {
  return withDataDir((folder) => {
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(fileURLToPath(repositoryRoot), join(folder, 'node_modules/conclave'), 'junction');
    for (const [name, text] of Object.entries({ ...FILES, 'package.json': JSON.stringify({ type }) }))
      writeFileSync(join(folder, name), text);
    return body((name) => new URL(name, pathToFileURL(`${folder}/`)), folder);
  });
}

for (const [type, file] of [
  ['module', 'counter.ts'],
  ['commonjs', 'counter.js'],
  ['commonjs', 'counter.ts'],
] as const) {
  test(`in a project of type ${type}, named as ${file}, it runs with its options and its lines`, () =>
    withProject(type, (url, folder) => {
      const options = {
        stateMachine: url(`${file}?limit=5`),
        nodes: 1,
        dataDir: join(folder, 'data'),
        startTimeoutMs: 120_000,
      };
      return withCluster(type, options, async (cluster) => {
        assert.equal(await cluster.client(counter).add(25), [10, true, '?limit=5']);
        await rejects(cluster.client(counter).add(-1), { stack: /negative\n.*counter\.ts\S*:10:/ });
      });
    }));
}

test("a module's own error has its line", () =>
  withProject('module', (url) =>
    rejects(startCluster({ stateMachine: url('broken.ts'), nodes: 1, startTimeoutMs: 120_000 }), {
      code: 'InvalidArgument',
      stack: /broken\n.*broken\.ts:3:/,
    }),
  ));

test.run();
