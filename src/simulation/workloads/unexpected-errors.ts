/** Tells an error that shows a bug from one with which a user's handler refuses a call. */
import { attempt } from '../../base/errors/attempt.ts';
import { userFramesOf } from '../../base/errors/user-frames.ts';
import { isObject } from '../../base/input/objects.ts';
import { observeCalls } from '../../base/platform/constructor-calls.ts';
import type { Failure } from '../../definitions/format.ts';
import { withReplaced } from './user-globals.ts';

/** The assertions are those of Node, Chai and Vitest, and of uvu. */
const ALWAYS_BUGS = new Set(['ReferenceError', 'AssertionError', 'Assertion']);

export class UnexpectedErrors {
  /** What the latest handler has thrown. Undefined if it has returned, although Conclave may then refuse its result. */
  #thrown: unknown;
  /** Whether the breakpoint has seen the latest handler construct an error. */
  #hasConstructed = false;
  /** By name and stack frames: whether the user's code constructs the error at that place. */
  readonly #isOwn = new Map<string, boolean>();

  /** Every handler must run through this. */
  watch<Result>(handler: () => Result): Result {
    this.#thrown = undefined;
    this.#hasConstructed = false;
    try {
      return handler();
    } catch (error) {
      this.#thrown = error;
      throw error;
    }
  }

  /** Call it right after the failed call. `repeat` makes that call again, without an effect on the run. */
  isBug({ name, frames = '' }: Failure, repeat: () => void): boolean {
    const thrown = this.#thrown;
    // The failed assertions of Jest are named Error.
    if (ALWAYS_BUGS.has(name) || (isObject(thrown) && 'matcherResult' in thrown)) return true;
    if (name !== 'TypeError' && name !== 'RangeError') return false;
    if (!isObject(thrown)) return true;
    // A user's subclass inherits the name.
    if (thrown.constructor.name !== name) return false;
    const key = `${name} ${frames || String(thrown['message'])}`;
    return !this.#isOwn.getOrInsertComputed(
      key,
      () => this.#isConstructedByUser(name, thrown, repeat) || this.#isConstructedByReference(thrown, repeat),
    );
  }

  /** The errors of V8 and Node do not go through the global constructor, and Conclave calls it from its own frames. */
  #isConstructedByUser(name: 'TypeError' | 'RangeError', thrown: object, repeat: () => void): boolean {
    // An error that is thrown twice was made in advance, such as a constant of the module.
    const own = new Set<unknown>([thrown]);
    const noted = (error: object, trap: (...given: never[]) => unknown): object => {
      if (isCalledByUser(trap)) own.add(error);
      return error;
    };
    const Original = globalThis[name];
    const construct = (_: unknown, given: unknown[]): object =>
      noted(Reflect.construct(Original, given) as object, construct);
    const apply = (_: unknown, __: unknown, given: unknown[]): object =>
      noted(Reflect.construct(Original, given) as object, apply);
    withReplaced(globalThis, { [name]: new Proxy(Original, { construct, apply }) }, repeat);
    return own.has(this.#thrown);
  }

  /** A reference that was taken earlier bypasses the global name. This check comes last, since it starts a debugger. */
  #isConstructedByReference({ constructor }: object, repeat: () => void): boolean {
    const onCall = (): void => {
      this.#hasConstructed ||= isCalledByUser(constructor);
    };
    attempt(() => observeCalls(constructor, onCall, repeat));
    return this.#hasConstructed;
  }
}

/** Whether the user's code has made the call of `callee` that is under way. */
function isCalledByUser(callee: object): boolean {
  const site = { stack: '' };
  Error.captureStackTrace(site, callee as () => void);
  return userFramesOf(Object.assign(new Error(), site)).includes(site.stack.split('\n')[1] ?? '');
}
