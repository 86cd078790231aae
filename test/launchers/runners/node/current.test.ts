/**
 * The table's columns for the current versions of Node's runners.
 * @long Each runner is a process.
 */
import { suite } from 'uvu';
import { checkRenamings } from './changed-runner.ts';
import { checkJest, checkNodeTest, checkUvu, checkVitest } from './columns.ts';
import { isInFull } from '../../../support/in-full.ts';

const test = suite("the table in Node's runners");

if (isInFull) test('Vitest 5', () => checkVitest('stack'));
test('Jest 30', () => checkJest('30.5.2'));
test('node:test', checkNodeTest);
if (isInFull) test('uvu', checkUvu);
if (isInFull)
  test('a launcher that cannot find a private part of its runner fails', () =>
    checkRenamings(
      {
        name: `node:test of Node ${process.versions.node}`,
        launcher: 'node-test',
        command: [process.execPath, 'a.test.mjs'],
      },
      [[/node-test\.cjs$/, 'runHook']],
    ));

test.run();
