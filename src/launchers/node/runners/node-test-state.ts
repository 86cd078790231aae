/** Node's runner tells a hook nothing about other suites, so the launcher uses the runner's own objects. */
import { executionAsyncResource } from 'node:async_hooks';
import { RunnerCheck, type Shape } from './runner-check.ts';

type Kind = 'before' | 'beforeEach' | 'afterEach' | 'after';

type Work = (this: unknown, context: unknown, done?: (error: unknown) => void) => unknown;

/** A file, a suite or a test. */
export interface Group {
  readonly parent: Group | null;
  readonly subtests: readonly Group[];
  readonly reportedType?: string;
  readonly concurrency?: number;
  readonly signal?: AbortSignal;
  fn?: Work;
  readonly startTime: bigint | null;
  readonly endTime: bigint | null;
  readonly hooks: Readonly<Record<Kind, readonly { readonly fn: unknown }[]>>;
  createHook: (this: Group, kind: Kind, work: Work, options: unknown) => unknown;
  runHook: (this: Group, kind: Kind, given: { readonly ctx: unknown }) => Promise<void>;
}

/** `run` calls all hooks of that kind. `context` is their argument. */
type Watcher = (group: Group, kind: Kind, context: unknown, run: () => Promise<void>) => Promise<void>;

const GROUP_SHAPE: Shape = {
  parent: 'object',
  subtests: 'array',
  startTime: 'any',
  endTime: 'any',
  hooks: 'object',
  createHook: 'function',
  runHook: 'function',
};

export const check = new RunnerCheck(() => `node:test of Node ${process.versions.node}`, 'Node 26');

const watchers = new Set<Watcher>();
let isPatched = false;

/** Call it in a hook, before any `await`. Null in Deno and Bun, whose runners are built differently. */
export function groupOfRunningHook(): Group | null {
  const hook = executionAsyncResource() as { parentTest: Group };
  try {
    check.expectShape('TestHook', hook, { parentTest: 'object', fn: 'function' });
    check.expectShape('Test', hook.parentTest, GROUP_SHAPE);
    check.expectShape('Test.hooks', hook.parentTest.hooks, { before: 'array', beforeEach: 'array', after: 'array' });
    return hook.parentTest;
  } catch (error) {
    if ('Deno' in globalThis || 'Bun' in globalThis) return null;
    throw error;
  }
}

/** Whether it is a suite below `outer`, and not part of a test there. */
export function isInside({ parent, reportedType }: Group, outer: Group): boolean {
  return reportedType === 'suite' && parent !== null && (parent === outer || isInside(parent, outer));
}

/** Considers only the tests that are declared so far. */
export function hasBegunLastTest({ subtests }: Group): boolean {
  const last = subtests.at(-1);
  return last !== undefined && last.startTime !== null && (last.reportedType !== 'suite' || hasBegunLastTest(last));
}

/** A `before` that a file declares between tests runs at once. This makes it wait for the result of `prepare`. */
export function delayLaterSetUps(group: Group, prepare: () => Promise<void> | null): void {
  const { createHook } = group;
  group.createHook = (kind, work, options) => {
    const ready = kind === 'before' ? prepare() : null;
    return createHook.call(group, kind, ready === null ? work : delayed(work, ready), options);
  };
}

/** The runner gives a callback to a hook that has a parameter for it. */
function delayed(work: Work, ready: Promise<void>): Work {
  if (work.length < 2) return (context) => ready.then(() => work.call(context, context));
  return (context, done) => void ready.then(() => work.call(context, context, done)).catch(done);
}

/** Lets `enclose` call the function of the test with this signal, if its group runs tests concurrently. */
export function encloseIfConcurrent(
  { concurrency = 1, subtests }: Group,
  signal: AbortSignal,
  enclose: (body: () => unknown) => unknown,
): void {
  const test = concurrency > 1 ? subtests.find((each) => each.signal === signal) : undefined;
  if (test?.fn === undefined) return;
  // A proxy keeps the number of parameters, by which the runner recognizes a test with a callback.
  test.fn = new Proxy(test.fn, { apply: (work, self, given) => enclose(() => Reflect.apply(work, self, given)) });
}

/** Lets the watcher run the hooks of all groups. Returns a function that undoes this. */
export function watchHooks(anyGroup: Group, watcher: Watcher): () => void {
  if (!isPatched) patch(anyGroup);
  isPatched = true;
  watchers.add(watcher);
  return () => void watchers.delete(watcher);
}

function patch(group: Group): void {
  let prototype = group;
  while (!Object.hasOwn(prototype, 'runHook')) prototype = Object.getPrototypeOf(prototype) as Group;
  const { runHook } = prototype;
  prototype.runHook = function (kind, given) {
    if (kind === 'before' && this.constructor.name === 'Suite')
      check.expectShape('Suite', this, { reportedType: 'string' });
    const runFrom = ([watcher, ...later]: readonly Watcher[]): Promise<void> =>
      watcher?.(this, kind, given.ctx, () => runFrom(later)) ?? runHook.call(this, kind, given);
    return runFrom([...watchers]);
  };
}
