/** Makes a method that one handle lacks, and another one has, throw an error that says where it is. */
import { invalid } from '../../errors/errors.js';

interface Class {
  readonly prototype: object;
}

/** Clean-up code may call this on any object that has it. */
const OPTIONAL = 'close';

/** Includes inherited methods. */
export function methodNamesOf({ prototype }: Class): string[] {
  if (prototype === Object.prototype) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([name, { value }]) => name !== 'constructor' && typeof value === 'function')
    .map(([name]) => name);
  return [...own, ...methodNamesOf({ prototype: Object.getPrototypeOf(prototype) as object })];
}

/** Gives `handle` those of the methods that it lacks. `adviceFor`: what to call instead, as a sentence. */
export function pointElsewhere(handle: object, names: readonly string[], adviceFor: (name: string) => string): void {
  for (const name of names) {
    if (name in handle || name === OPTIONAL) continue;
    const refuse = (): never => {
      const error = invalid(`This object has no method ${name}(). ${adviceFor(name)}`);
      Error.captureStackTrace(error, refuse);
      throw error;
    };
    // An accessor is no method for `methodNamesOf`.
    Object.defineProperty(handle, name, {
      configurable: true,
      get: () => refuse,
      set(this: object, value: unknown) {
        Object.defineProperty(this, name, { value, configurable: true, enumerable: true, writable: true });
      },
    });
  }
}
