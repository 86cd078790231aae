/** What `console.log` and `structuredClone` need to work on a draft. */
import { isMap, isSet } from 'node:util/types';
import { isPlainObject } from '../../base/input/objects.ts';
import { containerOf } from './draft-containers.ts';
import { copyDrafts } from './transaction.ts';
import { rootPath } from '../values/values.ts';

export const INSPECT = Symbol.for('nodejs.util.inspect.custom');

const PLAIN_FIELD = { writable: true, enumerable: true, configurable: true };

export function inspectDraft(this: object): unknown {
  try {
    return containerOf(this)?.transaction.rules.clonesDrafts === false
      ? copyDrafts(this, rootPath('value'))
      : withoutDrafts(this);
  } catch (error) {
    return `[${String(error)}]`;
  }
}

/** Runs `work` with a `structuredClone` that also takes drafts. V8 refuses every proxy. */
export function withCloneableDrafts<Result>(work: () => Result): Result {
  const builtIn = globalThis.structuredClone;
  const structuredClone = (...args: Parameters<typeof builtIn>): unknown => {
    try {
      return builtIn(...args);
    } catch (error) {
      if ((error as Error).name !== 'DataCloneError') throw error;
      return builtIn(withoutDrafts(args[0]), args[1]);
    }
  };
  globalThis.structuredClone = structuredClone as typeof builtIn;
  try {
    return work();
  } finally {
    globalThis.structuredClone = builtIn;
  }
}

/** Copies objects, arrays and collections, with their cycles. Unlike `copyValue`, it refuses no value. */
export function withoutDrafts(value: unknown, copies = new Map<unknown, object>()): unknown {
  if (copies.has(value)) return copies.get(value);
  const copyOf = (child: unknown): unknown => withoutDrafts(child, copies);
  const register = <Copy extends object>(copy: Copy): Copy => {
    copies.set(value, copy);
    return copy;
  };
  if (Array.isArray(value)) {
    const elements = register<unknown[]>([]);
    for (const element of value) elements.push(copyOf(element));
  } else if (isMap(value)) {
    const entries = register(new Map());
    for (const [key, child] of value) entries.set(copyOf(key), copyOf(child));
  } else if (isSet(value)) {
    const elements = register(new Set());
    for (const element of value) elements.add(copyOf(element));
  } else if (isPlainObject(value)) {
    const fields = register(Object.create(Reflect.getPrototypeOf(value)) as object);
    for (const name of Object.keys(value))
      Object.defineProperty(fields, name, { value: copyOf(value[name]), ...PLAIN_FIELD });
  }
  return copies.get(value) ?? value;
}
