/**
 * Concurrent tests get their warning only if several of them use the cluster.
 * @long Each runner is a process.
 */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { installWithNpm } from '../../../support/project/downloads.ts';
import { casesOf } from '../../../support/in-full.ts';
import { runProgram } from '../../../support/project/installed-package.ts';
import { inRepository } from '../../programs.ts';

interface Runner {
  readonly file: string;
  /** Declares `testStore`, `group` and the concurrent `it`. */
  readonly head: string;
  readonly words: () => string[] | Promise<string[]>;
}

const RUNNERS: Readonly<Record<string, Runner>> = {
  'node:test': {
    file: 'a.test.mjs',
    head: `import { testStore } from 'conclave/node-test'; import { describe, it } from 'node:test';
      const group = (name, body) => describe(name, { concurrency: true }, body);`,
    words: () => [],
  },
  Vitest: {
    file: 'a.test.mjs',
    head: `import { testStore } from 'conclave/vitest'; import { describe, it } from 'vitest';
      const group = describe.concurrent;`,
    words: () => [inRepository('node_modules/vitest/vitest.mjs'), 'run', '--testTimeout=120000'],
  },
  Jest: {
    file: 'a.test.js',
    head: "const { testStore } = require('conclave/jest'); const group = describe; const it = test.concurrent;",
    words: async () => [
      join(await installWithNpm('jest@30.5.2'), 'node_modules/jest/bin/jest.js'),
      '--testTimeout=120000',
    ],
  },
};
const GROUPS = `
  for (const users of [1, 2]) group('users: ' + users, () => {
    const cluster = testStore({ nodes: 1, proposalTimeoutMs: 60_000 });
    for (const number of [1, 2]) it('test ' + number, async () => {
      await new Promise((resolve) => setTimeout(resolve, 20));
      if (number <= users) await cluster.store().listBrokers();
    });
  });`;

const test = suite('concurrent tests');

for (const [name, { file, head, words }] of casesOf(RUNNERS, 'node:test'))
  test(`${name}: of a group with one user and a group with two, only one gets the warning`, () =>
    withDataDir(async (folder) => {
      mkdirSync(join(folder, 'node_modules'));
      symlinkSync(inRepository('.'), join(folder, 'node_modules/conclave'));
      symlinkSync(inRepository('node_modules/vitest'), join(folder, 'node_modules/vitest'));
      writeFileSync(join(folder, 'package.json'), '{ "jest": { "transform": {} } }');
      writeFileSync(
        join(folder, 'vitest.config.mjs'),
        'export default { test: { server: { deps: { external: [/dist/] } } } };',
      );
      writeFileSync(join(folder, file), head + GROUPS);
      const { stdout, stderr } = await runProgram(folder, process.execPath, [...(await words()), file]);
      assert.is((stdout + stderr).match(/Concurrent tests share/g)?.length, 1, stdout + stderr);
    }));

test.run();
