/**
 * Compares each trace of this folder exactly with the present output of the core. With `REWRITE=1` in the environment,
 * it writes the present output into the files instead. Read the difference before you commit it.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { repositoryRoot } from '../../../support/project/repository.ts';
import { performCommand } from './commands.ts';
import { createStage } from './stage.ts';
import { retrace, titleOf } from './trace.ts';

const test = suite('interaction');

const folder = new URL('test/consensus/raft/interaction/', repositoryRoot);

for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((each) => each.endsWith('.txt'))) {
  const url = new URL(name, folder);
  const trace = readFileSync(url, 'utf8');
  test(`${name}: ${titleOf(trace)}`, () => {
    const stage = createStage();
    const now = retrace(trace, (command) => performCommand(stage, command));
    if (process.env['REWRITE'] === '1') writeFileSync(url, now);
    else assert.fixture(now, trace);
  });
}

test.run();
