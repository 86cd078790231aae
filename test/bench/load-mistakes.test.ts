/**
 * What the command says about a mistake in a load or in `--against`.
 * @long Each test starts the command.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programs } from '../../src/cli/programs.ts';
import { startProgram } from '../support/cli/command.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('mistakes in loads');

const FLAGS = '--nodes 1 --clients 1 --warm-up-ms 0 --run-ms 20 --repeats 1'.split(' ');
const CORRECT = 'export const operation = ({ store }) => store.listBrokers();';
const bench = (...words: string[]) => startProgram(programs.bench, [...words, ...FLAGS]).ended;

function save(folder: string, name: string, source: string): string {
  writeFileSync(join(folder, name), source);
  return join(folder, name);
}

test('--against says what to do about a missing load or a folder', () =>
  withDataDir(async (folder) => {
    const path = save(folder, 'load.mjs', CORRECT);
    assert.match((await bench(path, '--against', join(folder, 'none.mjs'))).stderr, /not exist.*commit.*or copy/);
    assert.match(
      (await bench(path, '--against', folder)).stderr,
      /--against takes the file.*--checkout takes a folder/,
    );
  }));

test('a refusal names the side of --against, and no later error hides it', () =>
  withDataDir(async (folder) => {
    const hasty = `export const operation = async ({ store }) => void store.listBrokers();
      export const teardown = () => new Promise((resolve) => { Promise.reject(new Error('later')); setTimeout(resolve, 20); });`;
    const words = [save(folder, 'now.mjs', CORRECT), '--against', save(folder, 'then.mjs', hasty)];
    const { exitCode, stderr } = await bench(...words);
    assert.match(stderr, /On the side of --against: .* resolves before its call/);
    assert.not.match(stderr, 'later');
    assert.is(exitCode, 2);
  }));

test('a comparison without a compared row gives no count', () =>
  withDataDir(async (folder) => {
    const failing = "export const operation = ({ store }) => store.deleteTopic('none');";
    const { stdout } = await bench(save(folder, 'now.mjs', CORRECT), '--against', save(folder, 'then.mjs', failing));
    assert.match(stdout, /Nothing was compared.*\n$/);
  }));

test.run();
