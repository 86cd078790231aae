/**
 * The TypeScript project on the page about state machines compiles and passes, with the page's own commands.
 * @proof It runs the compiler on the package's types.
 * @quick
 */
import { execSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withDataDir } from '../support/data-dirs.js';
import { readCodeBlocks } from '../support/pages.js';
import { readProjectFile, repositoryRoot } from '../support/repository.js';

const test = suite('the page about state machines');
const root = fileURLToPath(repositoryRoot);

test('its TypeScript project passes its uvu tests', () =>
  withDataDir(async (cwd) => {
    const blocks = readCodeBlocks(readProjectFile('src/docs/guides/state-machine.md') ?? '');
    const [machine = '', tests = ''] = blocks.filter(({ language }) => language === 'ts').map(({ code }) => code);
    writeFileSync(join(cwd, 'tally.ts'), machine);
    writeFileSync(join(cwd, 'tally.test.ts'), tests);
    writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(root, join(cwd, 'node_modules/conclave'));
    for (const name of ['.bin', '@types', 'uvu'])
      symlinkSync(join(root, 'node_modules', name), join(cwd, 'node_modules', name));
    execSync('node src/build/build.js --tests --types', { cwd: root });
    const commands = blocks.find(({ code }) => code.startsWith('npx tsc'))?.code ?? '';
    assert.match(execSync(`set -e\n${commands}`, { cwd, encoding: 'utf8' }), /Passed: +2\b/);
  }));

test.run();
