/** While an entry from before format 5 runs, it must refuse the later types of values, in its release's words. */

/** The global that holds the refusals so far, since `copy()` runs in the user's copy of this file. */
const REFUSALS = Symbol.for('conclave.refusedValues');

/** Adds the message of each refusal of a later type to `refusals`. */
export function withFormerValues<Result>(refusals: string[], work: () => Result): Result {
  Reflect.set(globalThis, REFUSALS, refusals);
  try {
    return work();
  } finally {
    Reflect.set(globalThis, REFUSALS, undefined);
  }
}

/** Undefined outside `withFormerValues`. */
export function formerRefusals(): string[] | undefined {
  return Reflect.get(globalThis, REFUSALS) as string[] | undefined;
}
