/**
 * The table's columns for the current versions of Node's runners.
 * @long Each runner is a process.
 */
import { suite } from 'uvu';
import { checkJest, checkNodeTest, checkVitest } from './columns.js';

const test = suite("the table in Node's runners");

test('Vitest 4', async () => void (await checkVitest('stack')));
test('Jest 30', async () => void (await checkJest('30.5.2')));
test('node:test', async () => void (await checkNodeTest(process.execPath)));

test.run();
