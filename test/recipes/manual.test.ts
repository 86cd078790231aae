/**
 * Runs the examples of the guides. `project/manual/current.test.ts` checks that the pages quote them as they are.
 * CI runs those of the library.
 * @long Each file starts its own clusters.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inRepository } from '../launchers/programs.ts';
import { mainFile } from '../support/cli/command.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { isInFull } from '../support/in-full.ts';

const FOLDER = inRepository('test/recipes/manual');

const test = suite('the examples of the guides');

const files = readdirSync(FOLDER).filter((name) => name.endsWith('.test.js'));
for (const file of isInFull ? files : ['library.test.js']) {
  test(file, async () => {
    const { stdout } = await runProgram(FOLDER, process.execPath, ['--test-reporter=tap', file]);
    assert.match(stdout, /^# pass [1-9]\d*\n# fail 0\n# cancelled 0\n# skipped 0$/m);
  });
}

if (isInFull)
  test('commands.sh', () =>
    withDataDir(async (folder) => {
      const command = `conclave() { "${process.execPath}" "${mainFile}" "$@"; }`;
      const script = `${command}\n${readFileSync(join(FOLDER, 'commands.sh'), 'utf8')}`;
      const words = [mainFile, 'run', '--nodes=1', '--eager', '--schema-registry', '--', 'sh', '-c', script];
      const { stdout } = await runProgram(folder, process.execPath, words);
      assert.match(stdout, '{"total":5}');
    }));

test.run();
