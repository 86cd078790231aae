/**
 * A command that does random things to its state: it stores, aliases, moves, reorders and removes values, uses common
 * idioms, and may throw. `released-logs.json` depends on it, and must be recorded again after a change.
 */
import { inspect, isDeepStrictEqual } from 'node:util';
import { isMap, isSet } from 'node:util/types';
import { current, enableMapSet, Immer, isDraft } from 'immer-of-recorded-logs';
import { createRandom, drawInteger } from '../../src/base/random/random.ts';

type Pick = <Value>(...values: Value[]) => Value;
type Step = () => unknown;
type Collection = Map<unknown, unknown> | Set<unknown>;

/** Adds steps to those that every command may take. */
export type MoreSteps = (target: object, value: unknown, pick: Pick) => Step[];

enableMapSet();
/** Freezing would reach the parts that a result shares with a plain state, but no draft. */
const immer = new Immer({ autoFreeze: false });
const KEYS = ['a', 'b', 'c', '2', '1', 'constructor'];
const MAX_PARTS = 6;

export const initial = () => ({
  a: [{ a: 1 }, { b: [2] }, 3, [4], { c: 5 }],
  b: new Map<string, unknown>([
    ['a', { c: new Set([1, 2, 3]) }],
    ['b', [6]],
    ['c', 7],
  ]),
  c: { a: new Date(1) },
});

export const show = (value: unknown): string =>
  inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity, compact: true });

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isCollection = (value: unknown): value is Collection => value instanceof Map || value instanceof Set;
const isLeaf = (value: object): boolean => value instanceof Date || value instanceof Uint8Array;

function childrenOf(value: object): object[] {
  const children: unknown[] = isCollection(value) ? [...value.keys(), ...value.values()] : Object.values(value);
  return [...new Set(children)].filter(isObject);
}

/** Stops once there are too many, since a step may have made a cycle. */
function within(value: object): object[] {
  const parts = [value];
  for (const part of parts) if (parts.length <= MAX_PARTS) parts.push(...childrenOf(part));
  return parts;
}

/** The objects along one random path. Others stay unread, and so without a draft. */
function descend(value: object, pick: Pick): object[] {
  const child = pick<object | undefined>(undefined, ...childrenOf(value));
  return child === undefined ? [] : [child, ...descend(child, pick)];
}

function changesOf(target: object, value: unknown, pick: Pick): Step[] {
  const key = pick(...KEYS);
  if (target instanceof Date) return [() => target.setTime(target.getTime() + 1)];
  if (target instanceof Uint8Array) return [() => target.reverse()];
  if (isCollection(target)) return collectionChanges(target, value, pick);
  if (!Array.isArray(target)) return [() => Reflect.set(target, key, value), () => Reflect.deleteProperty(target, key)];
  const array: unknown[] = target;
  const index = pick(0, 1, 2, -1, -2, 9);
  return [
    () => array.push(value, key),
    () => array.unshift(value, key),
    () => array.shift(),
    () => array.pop(),
    () => array.reverse(),
    () => array.sort((one, other) => (typeof one).length - (typeof other).length),
    () => array.splice(index, pick(0, 1, 2, -1), ...pick([], [value], [key, value, 1])),
    () => array.splice(index),
    () => (array[Math.min(Math.abs(index), array.length)] = value),
    () => (array.length = Math.min(array.length, 2)),
    () => array.indexOf(value),
  ];
}

function collectionChanges(target: Collection, value: unknown, pick: Pick): Step[] {
  const put = (key: unknown): unknown => (target instanceof Map ? target.set(key, value) : target.add(key));
  const anyKey = (): unknown => pick<unknown>(...KEYS, ...KEYS, value);
  const moveOldestToEnd = (): unknown => {
    const [oldest] = target.keys();
    return target.delete(oldest) && put(oldest);
  };
  const changeWhileIterating = (): unknown[] => {
    const seen: unknown[] = [];
    for (const key of target.keys())
      if (seen.push(key) < 6)
        pick<Step>(
          ...steps,
          () => target.delete(key),
          () => put(anyKey()),
        )();
    return seen;
  };
  const steps = [
    () => put(pick(...KEYS)),
    () => put(anyKey()),
    () => target.delete(pick<unknown>(pick(...KEYS), ...target.keys())),
    () => (pick(true, true, false) ? [target.size, target.has(anyKey())] : target.clear()),
    () => Array.from({ length: pick(1, 5) }, moveOldestToEnd).length,
  ];
  return [...steps, changeWhileIterating];
}

/** Like `cloneDeep()` of lodash, it recognizes collections with `node:util`. */
function cloneDeep(value: unknown): unknown {
  if (!isObject(value) || isLeaf(value)) return value;
  if (Array.isArray(value)) return value.map(cloneDeep);
  if (isSet(value)) return new Set(Array.from(value, cloneDeep));
  if (isMap(value)) return new Map(Array.from(value, ([key, child]) => [cloneDeep(key), cloneDeep(child)]));
  const fields = Object.create(Reflect.getPrototypeOf(value) === null ? null : Object.prototype) as object;
  for (const [name, child] of Object.entries(value)) Reflect.set(fields, name, cloneDeep(child));
  return fields;
}

/** Changes a child of the target in a recipe, which must leave the target alone. */
function derive(target: object, pick: Pick): unknown {
  return immer.produce(target, (draft) => {
    const values: unknown[] = draft instanceof Map ? [...draft.values()] : Object.values(draft);
    const child = pick(draft, ...values.filter(isObject).filter((each) => !isLeaf(each)));
    if (child instanceof Map) child.set('derived', 1);
    else if (Array.isArray(child)) child.push('derived');
    else if (!(child instanceof Set)) Reflect.set(child, 'derived', 1);
  });
}

function idiomsOf(target: object, value: unknown, pick: Pick): Step[] {
  if (isLeaf(target)) return [() => show(target)];
  const continued = (): unknown[] => {
    const values = (isCollection(target) ? target : Object.values(target)).values();
    const [first] = values;
    return [first, ...values];
  };
  return [
    continued,
    () => [isDeepStrictEqual(target, value), isDeepStrictEqual(target, cloneDeep(target))],
    () => cloneDeep(target),
    () => structuredClone({ target }),
    () => show(isDraft(target) ? current(target) : target),
    () => show(target),
    () => derive(target, pick),
    () => (isCollection(target) ? Object.keys(target) : { ...target }),
  ];
}

/** Stores a part of the state without a look into it, so that the commit is the first to read its values. */
function storeUnread(state: object, pick: Pick): void {
  const key = pick(...KEYS.slice(0, 3));
  const part: unknown = Reflect.get(state, key);
  Reflect.set(state, 'unread', pick<unknown>(part, [part, part], { part }));
  if (pick(true, false, false, false)) Reflect.deleteProperty(state, key);
}

/** Objects stay known after their removal, so later steps change them or put them back. */
export function change(state: object, seed: number, moreSteps: MoreSteps = () => []): unknown[] {
  const random = createRandom(seed);
  const pick: Pick = (...values) => values[drawInteger(random, 0, values.length)] as never;
  const known = [1, 2, 3].flatMap(() => descend(state, pick));
  const results: unknown[] = [];
  for (let steps = pick(1, 2, 4, 8, 16); steps > 0; steps -= 1) {
    const target = pick(state, ...known);
    const parts = within(pick<object>([], ...known));
    const [old = []] = parts.includes(target) || parts.length > MAX_PARTS ? [] : parts;
    const leaf = pick<unknown>(0, -0, NaN, undefined, 5n, new Date(5), Buffer.of(1, 2), new Set(), Object.create(null));
    const value = pick(leaf, leaf, old, old, { b: old }, childrenOf(old), new Map([['c', old]]));
    if (isObject(value)) known.push(value);
    const stepsOf = pick(changesOf, changesOf, changesOf, idiomsOf);
    results.push(pick(...stepsOf(target, value, pick), ...moreSteps(target, value, pick))());
  }
  if (pick(true, false, false)) storeUnread(state, pick);
  if (pick(true, false, false, false)) throw new Error('refused');
  return results;
}
