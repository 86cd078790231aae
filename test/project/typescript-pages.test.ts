/**
 * The TypeScript of the manual compiles strictly and runs, with the commands of its page.
 * @long It runs the compiler on the package's types.
 */
import { execSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { isInFull } from '../support/in-full.ts';
import { readCodeBlocks } from '../support/project/pages.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const test = suite('pages with TypeScript');
const root = fileURLToPath(repositoryRoot);

const blocksOf = (page: string) => readCodeBlocks(readProjectFile(page) ?? '');

/** Saves the page's TypeScript under these names, and resolves with the output of its commands. */
const follow = (page: string, ...names: string[]) =>
  withDataDir(async (cwd) => {
    const blocks = blocksOf(page);
    const sources = blocks.filter(({ language }) => language === 'ts');
    for (const [index, name] of names.entries()) writeFileSync(join(cwd, name), sources[index]?.code ?? '');
    writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(root, join(cwd, 'node_modules/conclave'));
    for (const name of ['.bin', '@types', 'uvu'])
      symlinkSync(join(root, 'node_modules', name), join(cwd, 'node_modules', name));
    execSync('node src/build/build.js --types', { cwd: root });
    const commands = blocks.find(({ code }) => code.includes('npx tsc'))?.code ?? '';
    return execSync(`set -e\n${commands}`, { cwd, encoding: 'utf8' });
  });

test('the example of the store prints what its page shows', async () => {
  const page = 'src/docs/start/store.md';
  assert.is(await follow(page, 'example.mts'), blocksOf(page).find(({ language }) => language === 'text')?.code);
});

if (isInFull)
  test('the project of a state machine passes its uvu tests', async () => {
    assert.match(await follow('src/docs/guides/state-machine.md', 'tally.ts', 'tally.test.ts'), /Passed: +2\b/);
  });

test.run();
