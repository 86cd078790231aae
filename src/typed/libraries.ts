/** What immer, `console.log` and `structuredClone` need to work on a draft. */
import { isMap, isSet } from 'node:util/types';
import { isPlainObject } from '../input/objects.js';
import type { Container } from './containers.js';
import { containerOf, copyDrafts } from './transaction.js';
import { rootPath } from './values.js';

export const IMMER_STATE = Symbol.for('immer-state');
export const INSPECT = Symbol.for('nodejs.util.inspect.custom');

const PLAIN_FIELD = { writable: true, enumerable: true, configurable: true };
/** immer's numbers for the kinds of drafts. */
const ImmerType = { object: 0, array: 1, map: 2, set: 3 } as const;

/**
 * Makes a draft look like an unmodified one of immer. `isDraft()` only asks whether this exists, and `current()`
 * returns `base_`. `produce()` drafts a field of its base only if `copy_`, or else `base_`, has the same object there.
 */
export function immerStateOf(container: Container): object {
  const copy = (): unknown => copyDrafts(container.draft, container);
  const type = immerTypeOf(container.content);
  // In format 1, `produce()` changes its base.
  if (!container.transaction.rules.guardsImmer) return { type_: type, modified_: false, copy_: null, base_: copy() };
  return {
    type_: type,
    modified_: false,
    copy_: container.draft,
    get base_() {
      return copy();
    },
  };
}

function immerTypeOf(content: object): number {
  if (Array.isArray(content)) return ImmerType.array;
  if (content instanceof Map) return ImmerType.map;
  return content instanceof Set ? ImmerType.set : ImmerType.object;
}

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
