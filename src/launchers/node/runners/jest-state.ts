/** Jest tells a hook nothing about its test, so the launcher uses the state of its runner, jest-circus. */
import { invalid } from '../../../base/errors/errors.ts';
import { HOOK_TIMEOUT_MS } from '../fixture.ts';
import { installedVersionOf, OTHER_RUNNER_ADVICE, RunnerCheck, type Shape } from './runner-check.ts';

export type Work = () => Promise<void>;

export interface Hook {
  readonly type: 'beforeAll' | 'beforeEach' | 'afterEach' | 'afterAll';
  readonly fn: Work;
  readonly parent: Block;
  readonly timeout: number;
  readonly asyncError: Error;
}

export interface Block {
  readonly type: 'describeBlock';
  readonly children: readonly (Block | Test)[];
  hooks: Hook[];
}

export interface Test {
  readonly type: 'test';
  readonly name: string;
  readonly parent: Block;
  readonly concurrent: boolean;
  readonly timeout?: number;
  readonly errors: unknown[];
  fn: () => unknown;
}

export interface CircusState {
  readonly rootDescribeBlock: Block;
  readonly currentDescribeBlock: Block;
  readonly currentlyRunningTest: Test | null;
  readonly testTimeout: number;
  readonly randomize?: boolean;
}

const TEST_SHAPE: Shape = {
  name: 'string',
  parent: 'object',
  concurrent: 'any',
  timeout: 'any',
  errors: 'array',
  fn: 'function',
};

export const check = new RunnerCheck(() => `Jest ${installedVersionOf('jest')}`, 'Jest 29 and 30');

export function findState(): CircusState {
  const key = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  if (key === undefined && process.env['JEST_WORKER_ID'] !== undefined)
    throw check.error("the state of Jest's default runner, jest-circus, was not found");
  if (key === undefined || !('beforeAll' in globalThis))
    throw invalid(
      "conclave/jest needs Jest's default runner and its globals. Use conclave/vitest in Vitest, conclave/node-test in node:test and conclave/uvu in uvu. " +
        OTHER_RUNNER_ADVICE,
    );
  const state = Reflect.get(globalThis, key) as CircusState;
  check.expectShape('state', state, {
    rootDescribeBlock: 'object',
    currentDescribeBlock: 'object',
    currentlyRunningTest: 'object',
    testTimeout: 'any',
  });
  checkBlock(state.rootDescribeBlock);
  return state;
}

/** Checks the fields that the launcher uses, in all that the block has declared so far. */
export function checkBlock(block: Block): void {
  check.expectShape('describeBlock', block, { hooks: 'array', children: 'array' });
  for (const hook of block.hooks)
    check.expectShape('hook', hook, { type: 'string', fn: 'function', parent: 'object', timeout: 'any' });
  for (const child of block.children) {
    if (child.type === 'test') check.expectShape('test', child, TEST_SHAPE);
    else checkBlock(child);
  }
}

export function hookOf(parent: Block, type: Hook['type'], fn: Work, timeout = HOOK_TIMEOUT_MS): Hook {
  return { type, fn, parent, timeout, asyncError: new Error() };
}

/** The block and all blocks nested in it, starting with the block itself. */
export function blocksIn(block: Block): Block[] {
  return [block, ...block.children.flatMap((child) => (child.type === 'test' ? [] : blocksIn(child)))];
}
