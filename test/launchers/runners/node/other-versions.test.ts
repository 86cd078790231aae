/**
 * The table's columns for older runners, and for Vitest's other orders of hooks.
 * @proof npm downloads the runners once.
 */
import { suite } from 'uvu';
import { checkJest, checkVitest } from './columns.ts';

const test = suite("the table in other versions of Node's runners");

for (const hooks of ['list', 'parallel']) test(`Vitest 5, hooks: ${hooks}`, () => checkVitest(hooks));
for (const hooks of ['stack', 'list', 'parallel'])
  test(`Vitest 3, hooks: ${hooks}`, () => checkVitest(hooks, ['vitest@3.2.7', 'vite@7.1.12']));
test('Vitest 4', () => checkVitest('stack', ['vitest@4.1.12', 'vite@7.1.12']));
test('Jest 29', () => checkJest('29.7.0'));

test.run();
