/**
 * The TypeScript of the README and the manual compiles strictly, with the manual's `tsconfig.json` and its command.
 * `readme.test.ts` runs that code.
 * @long It runs the compiler on the package's types.
 */
import { execSync, spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { readCodeBlocks, readPages, readSharedFiles, type CodeBlock } from '../support/project/pages.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('pages with TypeScript');
const root = fileURLToPath(repositoryRoot);

/** Saves a page's TypeScript in a new project, and runs the page's block with `npx tsc`, or else that command alone. */
const compile = (blocks: readonly CodeBlock[]) =>
  withDataDir(async (cwd) => {
    for (const [file, code] of Object.entries(readSharedFiles())) writeFileSync(join(cwd, file), code);
    for (const { language, file, line, code } of blocks)
      if (language === 'ts') writeFileSync(join(cwd, file ?? `line-${line}.ts`), code);
    writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(root, join(cwd, 'node_modules/conclave'));
    for (const name of ['.bin', '@types', 'uvu', 'zod'])
      symlinkSync(join(root, 'node_modules', name), join(cwd, 'node_modules', name));
    const commands = blocks.find(({ code }) => code.includes('npx tsc'))?.code ?? 'npx tsc';
    const { status, stdout, stderr } = spawnSync('sh', ['-ec', commands], { cwd, encoding: 'utf8' });
    return { status, output: stdout + stderr };
  });

test.before(() => void execSync('node src/build/build.js --types', { cwd: root }));

for (const { path, text } of readPages().filter((page) => /^(README\.md|src\/docs\/)/.test(page.path))) {
  const blocks = readCodeBlocks(text);
  if (!blocks.some(({ language }) => language === 'ts')) continue;
  test(`${path} compiles`, async () => {
    const { status, output } = await compile(blocks);
    assert.is(status, 0, output);
  });
}

test.run();
