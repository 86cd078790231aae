/**
 * Jest 29 starts all concurrent tests of a file at once, without hooks, and runs the other tests meanwhile. Here they
 * start after the set-up of their `describe`, and the others wait for them.
 */
import { clearTimeout, setImmediate, setTimeout } from '../../time/real-time.js';
import type { Fixture } from './fixture.js';
import { blocksIn, hookOf, type Block, type CircusState, type Hook, type Test } from './jest-state.js';

/** The timeouts of the tests limit the wait. */
const UNLIMITED_MS = 2 ** 31 - 1;

/** Call it before Jest starts those tests. Returns the hooks that must run before each other test. */
export function encloseConcurrentTests(
  fixture: Fixture,
  own: Block,
  state: CircusState,
  nameOf: (test: Test) => string,
): Hook[] {
  const testsOf = (block: Block): Test[] =>
    block.children.filter((child): child is Test => child.type === 'test' && child.concurrent);
  const blocks = blocksIn(own);
  const isJest30 = Symbol.for('EVENT_HANDLERS') in globalThis;
  if (isJest30 || blocks.flatMap(testsOf).length === 0) return [];
  const running = new Set<Promise<void>>();
  const awaitAll = async (): Promise<void> => {
    do {
      await Promise.all(running);
      // Jest now starts those that were over its limit.
      await new Promise((resolve) => setImmediate(resolve));
    } while (running.size > 0);
  };
  const run = (test: Test, body: () => unknown): Promise<unknown> => {
    const timeoutMs = test.timeout ?? state.testTimeout;
    const result = fixture.beginTest(test, nameOf(test), test.parent, timeoutMs).then(body);
    const ended = endOf(result, timeoutMs).then(() => fixture.endTest(test));
    running.add(ended);
    return ended.then(() => running.delete(ended)).then(() => result);
  };
  for (const block of blocks) {
    // In a random order, tests that wait for their block could fill Jest's limit.
    const reached = block === state.rootDescribeBlock || state.randomize === true ? undefined : afterSetUp(block);
    block.hooks.unshift(hookOf(block, 'beforeAll', awaitAll, UNLIMITED_MS));
    for (const test of testsOf(block)) {
      const { fn } = test;
      test.fn = () => Promise.resolve(reached).then(() => run(test, fn));
    }
  }
  return [hookOf(state.rootDescribeBlock, 'beforeEach', awaitAll, UNLIMITED_MS)];
}

function afterSetUp(block: Block): Promise<void> {
  return new Promise((resolve) => block.hooks.push(hookOf(block, 'beforeAll', () => Promise.resolve(resolve()))));
}

/** Resolves when the test has a result, or has run out of time. */
function endOf(result: Promise<unknown>, timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, timeoutMs);
    const end = (): void => {
      clearTimeout(timer);
      resolve();
    };
    result.then(end, end);
  });
}
