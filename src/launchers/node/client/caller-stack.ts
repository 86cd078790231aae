/** Makes errors point at the line of the test that has called us, and not into Conclave. */
import { types } from 'node:util';
import { withUserFrames } from '../../../base/errors/user-frames.ts';
import { callBound, withoutAddedArguments } from './arguments.ts';

type Callable = (...given: never[]) => unknown;

/** Call this while `entry` runs. The returned function gives an error the stack of `entry`'s caller, and throws it. */
export function blameCallerOf(entry: Callable): (error: unknown) => never {
  const site = new Error('');
  Error.captureStackTrace(site, entry);
  return (error) => {
    throw Error.isError(error) ? withUserFrames(error, site) : error;
  };
}

/** Applies `blameCallerOf` to each method and getter of the class, and lets the methods serve as callbacks. */
export function hideOwnFrames({ prototype }: { prototype: object }): void {
  const fields: Record<string, { value?: Callable; get?: Callable }> = Object.getOwnPropertyDescriptors(prototype);
  for (const [name, { value, get }] of Object.entries(fields)) {
    if (get !== undefined) Object.defineProperty(prototype, name, { get: blaming(get) });
    if (value !== undefined && name !== 'constructor')
      Object.defineProperty(prototype, name, { value: blaming(value) });
  }
}

function blaming(method: Callable): () => unknown {
  const bind = (...given: [self: unknown, ...never[]]): Callable =>
    entryOf((self, all) => callBound(() => method.apply(self, all))).bind(...given);
  const entry = entryOf((self, all) => method.apply(self, all));
  return Object.defineProperty(entry, 'bind', { value: bind });
}

function entryOf(call: (self: unknown, given: never[]) => unknown): (...given: never[]) => unknown {
  return function entry(this: unknown, ...given: never[]): unknown {
    const blame = blameCallerOf(entry);
    try {
      const result = call(this, withoutAddedArguments(given));
      return types.isPromise(result) ? result.catch(blame) : result;
    } catch (error) {
      return blame(error);
    }
  };
}
