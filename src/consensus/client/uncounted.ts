/** An internal option that keeps a call out of the `Backlog`, so that it is never held back or refused. */

/** The symbol is registered, since the service and the library may each load a copy of this file. */
export const UNCOUNTED = Symbol.for('conclave.uncountedCall');

/** Marks the options of a call that Conclave makes for itself. */
export function uncounted<Options extends object>(options?: Options): Options {
  return { ...options, [UNCOUNTED]: true } as Options;
}
