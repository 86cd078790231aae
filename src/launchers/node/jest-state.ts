/** Jest tells a hook nothing about its test, so the launcher uses the state of its runner, jest-circus. */
import { invalid } from '../../errors/errors.js';
import { HOOK_TIMEOUT_MS } from './fixture.js';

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

export function findState(): CircusState {
  const key = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  if (key !== undefined && 'beforeAll' in globalThis) return Reflect.get(globalThis, key) as CircusState;
  throw invalid(
    "conclave/jest needs Jest's default runner and its globals. For other runners, use conclave/vitest or conclave/node-test.",
  );
}

export function hookOf(parent: Block, type: Hook['type'], fn: Work, timeout = HOOK_TIMEOUT_MS): Hook {
  return { type, fn, parent, timeout, asyncError: new Error() };
}

/** The block and all blocks nested in it, starting with the block itself. */
export function blocksIn(block: Block): Block[] {
  return [block, ...block.children.flatMap((child) => (child.type === 'test' ? [] : blocksIn(child)))];
}
