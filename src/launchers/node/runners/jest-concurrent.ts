/**
 * Jest calls no hooks for concurrent tests, so this wraps their functions. Jest 29 also starts all concurrent tests of
 * a file at once, alongside the other tests. Here they start after the set-up of their `describe`, and the other tests
 * wait for them.
 */
import { types } from 'node:util';
import { clearTimeout, setImmediate, setTimeout } from '../../../base/time/real-time.ts';
import type { Fixture } from '../fixture.ts';
import { blocksIn, hookOf, type Block, type CircusState, type Hook, type Test } from './jest-state.ts';

/** The timeouts of the tests limit the wait. */
const UNLIMITED_MS = 2 ** 31 - 1;

/**
 * Call this before Jest starts the concurrent tests. Returns the hooks that must run before each non-concurrent test.
 */
export function encloseConcurrentTests(
  fixture: Fixture,
  own: Block,
  state: CircusState,
  nameOf: (test: Test) => string,
): Hook[] {
  const testsOf = (block: Block): Test[] =>
    block.children.filter((child): child is Test => child.type === 'test' && child.concurrent && isPlain(child.fn));
  const blocks = blocksIn(own);
  if (blocks.flatMap(testsOf).length === 0) return [];
  const running = new Set<Promise<void>>();
  const awaitAll = async (): Promise<void> => {
    do {
      await Promise.all(running);
      // Lets Jest start the tests that exceeded its concurrency limit.
      await new Promise((resolve) => setImmediate(resolve));
    } while (running.size > 0);
  };
  const run = (test: Test, body: () => unknown): Promise<unknown> => {
    const timeoutMs = test.timeout ?? state.testTimeout;
    const result = fixture.beginTest(test, nameOf(test), test.parent, timeoutMs).then(() => {
      fixture.waitLimit.beginBody(test);
      return fixture.runChecked(test, () => fixture.runConcurrent(test, body));
    });
    const ended = endOf(result, timeoutMs).then(() => fixture.endTest(test));
    running.add(ended);
    void ended.then(() => running.delete(ended));
    return result;
  };
  for (const block of blocks) {
    // In a random order, tests that wait for their block could fill Jest's limit.
    const reached = block === state.rootDescribeBlock || state.randomize === true ? undefined : afterSetUp(block);
    block.hooks.unshift(
      hookOf(block, 'beforeAll', awaitAll, UNLIMITED_MS),
      hookOf(block, 'afterAll', awaitAll, UNLIMITED_MS),
    );
    for (const test of testsOf(block)) {
      const { fn } = test;
      test.fn = function (this: unknown) {
        return Promise.resolve(reached).then(() => run(test, () => fn.call(this)));
      };
    }
  }
  return [hookOf(state.rootDescribeBlock, 'beforeEach', awaitAll, UNLIMITED_MS)];
}

/** Jest calls generators, and functions that take `done`, in other ways. */
function isPlain(fn: () => unknown): boolean {
  return fn.length === 0 && !types.isGeneratorFunction(fn);
}

function afterSetUp(block: Block): Promise<void> {
  return new Promise((resolve) => {
    block.hooks.push(hookOf(block, 'beforeAll', () => Promise.resolve().then(resolve)));
  });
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
