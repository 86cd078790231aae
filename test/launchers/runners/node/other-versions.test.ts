/**
 * The table's columns for older runners, other versions of Node, and Vitest's other orders of hooks.
 * @proof npm downloads the runners and Nodes once.
 */
import { suite } from 'uvu';
import { installNode, NODE_VERSIONS } from '../../../support/project/downloads.js';
import { checkJest, checkNodeTest, checkVitest } from './columns.js';

const test = suite("the table in other versions of Node's runners");

for (const hooks of ['list', 'parallel']) test(`Vitest 4, hooks: ${hooks}`, () => checkVitest(hooks));
for (const hooks of ['stack', 'list', 'parallel'])
  test(`Vitest 3, hooks: ${hooks}`, () => checkVitest(hooks, ['vitest@3.2.7', 'vite@7.1.12']));
test('Vitest 5', async () => checkVitest('stack', ['vitest@5.1.2'], await installNode('24')));
test('Jest 29', () => checkJest('29.7.0'));
for (const line of Object.keys(NODE_VERSIONS))
  test(`node:test on Node ${line}`, async () => checkNodeTest(await installNode(line)));

test.run();
