/**
 * The clients of the README and of the guide to serving.
 * @long It starts the command.
 */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { withUp } from '../support/cli/up.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { callsService, readCodeBlocks, readSharedFiles } from '../support/project/pages.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('the clients of the pages');

for (const [page, definition] of [
  ['README.md', 'counter.ts'],
  ['src/docs/guides/serve.md', 'bank.ts'],
] as const)
  test(`the client of ${page} prints what the page states`, () =>
    withDataDir(async (folder) => {
      mkdirSync(join(folder, 'node_modules'));
      symlinkSync(fileURLToPath(repositoryRoot), join(folder, 'node_modules/conclave'));
      symlinkSync(fileURLToPath(new URL('node_modules/zod', repositoryRoot)), join(folder, 'node_modules/zod'));
      const blocks = readCodeBlocks(readProjectFile(page) ?? '');
      const source =
        readSharedFiles()[definition] ?? blocks.find(({ code }) => code.startsWith(`// ${definition}`))?.code;
      writeFileSync(join(folder, definition), must(source, 'the definition'));
      writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
      const { code } = must(blocks.find(callsService), 'the client');
      await withUp(['--nodes=1', '--state-machine', join(folder, definition)], async ({ url }) => {
        writeFileSync(join(folder, 'client.ts'), code.replace('http://127.0.0.1:7400', url));
        const { stdout } = await runProgram(folder, process.execPath, ['client.ts']);
        assert.equal(stdout.match(/\d+/g), code.match(/(?<=\/\/ )\d+/g));
      });
    }));

test.run();
