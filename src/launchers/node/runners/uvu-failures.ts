/**
 * Makes every failure of a uvu suite visible. uvu drops the error, skips the remaining tests and exits with 0 if a hook
 * throws, or if its formatter throws on a test's error. No public hook sees these errors, so this wraps the functions
 * in the suite's private state.
 */
import { installedVersionOf, RunnerCheck } from './runner-check.ts';
import { describe, printableError } from './uvu-errors.ts';

type Handler = (context: unknown) => unknown;

type Enclose = (body: () => unknown) => Promise<void>;

interface Test {
  readonly name: string;
  handler: Handler;
}

interface SuiteState extends Record<'before' | 'bEach' | 'aEach' | 'after', Handler[]> {
  readonly tests: Test[];
  readonly only: Test[];
  readonly state: { readonly __suite__: string };
}

const check = new RunnerCheck(() => `uvu ${installedVersionOf('uvu')}`, 'uvu 0.5');
/** What encloses the tests of each suite. A suite may have several clusters. */
const guarded = new WeakMap<SuiteState, Enclose>();
let hasFailed = false;

/** Whether uvu has begun to run suites. Its queue begins with the name of a file, or with null, until then. */
export function hasRunBegun(): boolean {
  const queue = Reflect.get(globalThis, 'UVU_QUEUE') as readonly (readonly unknown[])[] | undefined;
  const [first] = queue ?? [];
  return first !== undefined && first[0] !== null && typeof first[0] !== 'string';
}

/**
 * `run`: the suite's own `run`, which queues its tests. `enclose` runs the body of each test. `onChange` is called
 * before the suite's first hook and after its last.
 */
export function runGuarded(run: () => void, enclose: Enclose, onChange: (isRunning: boolean) => void): void {
  const suite = captureState(run);
  suite.before.unshift(() => onChange(true));
  suite.after.push(() => onChange(false));
  const inner = guarded.get(suite);
  guarded.set(suite, inner === undefined ? enclose : (body) => enclose(() => inner(body)));
  if (inner === undefined) guard(suite);
}

/** The state leaves uvu's closure only when `run` binds it to the runner, so `bind` is replaced during that call. */
function captureState(run: () => void): SuiteState {
  const bind = Reflect.get(Function.prototype, 'bind');
  let state: unknown;
  Function.prototype.bind = function (this: Handler, ...given: [unknown, ...unknown[]]): unknown {
    if ('tests' in Object(given[1])) state = given[1];
    return bind.apply(this, given);
  };
  try {
    run();
  } finally {
    Function.prototype.bind = bind;
  }
  check.expectShape('suite', state, {
    tests: 'array',
    only: 'array',
    before: 'array',
    bEach: 'array',
    aEach: 'array',
    after: 'array',
    state: 'object',
  });
  return state as SuiteState;
}

function guard(suite: SuiteState): void {
  const name = suite.state.__suite__ === '' ? 'the suite' : `the suite "${suite.state.__suite__}"`;
  const print = (text: string): void => void process.stderr.write(`\n${text}\n`);
  /** The errors that uvu has not printed, by their headings. */
  const unprinted = new Map<string, unknown>();
  const noting = (handler: Handler, heading: string): Handler =>
    catching(handler, (error) => {
      unprinted.set(heading, error);
      throw printableError(error);
    });
  const notingAll = (hooks: Handler[], kind: string): Handler[] =>
    hooks.map((hook) =>
      noting(hook, `The hook ${kind} of ${name} has thrown, so uvu has skipped the remaining tests.`),
    );
  for (const test of [...suite.tests, ...suite.only]) {
    check.expectShape('test', test, { handler: 'any' });
    const original = { ...test };
    const enclosed: Handler = (context) => guarded.get(suite)?.(() => original.handler(context));
    test.handler = noting(enclosed, `The test "${test.name}" has failed.`);
  }
  suite.before = notingAll(suite.before, 'before');
  suite.bEach = notingAll(suite.bEach, 'before.each');
  // uvu prints a test's error only if all of these hooks pass.
  suite.aEach = [...notingAll(suite.aEach, 'after.each'), () => unprinted.clear()];
  const printDropped = (): void => unprinted.forEach((error, heading) => print(`${heading}\n${describe(error)}`));
  // An error of these hooks would end the process before uvu prints the failed tests.
  const printAfter = (error: unknown): void => print(`The hook after of ${name} has thrown.\n${describe(error)}`);
  suite.after = [printDropped, ...suite.after.map((hook) => catching(hook, printAfter))];
}

function catching(handler: Handler, onError: (error: unknown) => void): Handler {
  return async (context) => {
    try {
      await handler(context);
    } catch (error) {
      // uvu overwrites the exit code when its run ends.
      if (!hasFailed) process.once('exit', () => (process.exitCode ||= 1));
      hasFailed = true;
      onError(error);
    }
  };
}
