/** A query that reads its state in random ways, tries some writes, and returns what it has seen. */
import { inspect, isDeepStrictEqual } from 'node:util';
import { current, enableMapSet, isDraft, produce } from 'immer';
import { createRandom, drawInteger } from '../../src/base/random/random.ts';

type Pick = <Value>(...values: Value[]) => Value;
type Fields = Record<string, unknown>;
type Step = () => unknown;

enableMapSet();
const KEYS = ['a', 'b', '$', '0', '1', 'length', 'constructor', 'toString', '__proto__', 'missing'];
/** A write to these would outlast the query. */
const PROTOTYPES = new Set<object>([Object.prototype, Array.prototype, Map.prototype, Set.prototype]);
const STEPS = 40;

const valueIn = (descriptor?: PropertyDescriptor): unknown => descriptor?.get?.() ?? descriptor?.value;

function pickerOf(seed: number): Pick {
  const random = createRandom(seed);
  return (...values) => values[drawInteger(random, 0, values.length)] as never;
}

/** `hasCopies`: whether it may contain the values that a call gets as copies, such as dates. */
export function randomState(seed: number, hasCopies: boolean): object {
  const pick = pickerOf(seed);
  const fields = (depth: number) =>
    ['a', 'b', pick('$', '1', 'constructor')].map((key) => [key, value(depth - 1)] as const);
  const copies = [() => new Date(7), () => Uint8Array.of(1, 2), () => new Map([[{ a: 1 }, { b: 2 }]])];
  function value(depth: number): unknown {
    const leaves = [
      () => pick<unknown>(1, 'text', null, true, 2, 'more', pick<unknown>(undefined, -0, 3n)),
      ...(hasCopies ? copies : []),
    ];
    if (depth === 0) return pick<Step>(...leaves)();
    return pick<Step>(
      () => value(0),
      () => Object.fromEntries(fields(depth)),
      () => Object.assign(Object.create(pick(null, Object.prototype)) as object, Object.fromEntries(fields(depth))),
      () => fields(depth).map(([, child]) => child),
      () => new Map(fields(depth)),
      () =>
        pick<Step>(
          () => new Set([1, 'a']),
          () => new Map(fields(depth)),
        )(),
    )();
  }
  return Object.fromEntries(fields(4));
}

function readsOfMap(target: Map<unknown, unknown>, key: string, pick: Pick): Step[] {
  const started = target.values();
  const visit = (): unknown[] => {
    const visited: unknown[] = [];
    target.forEach((child) => visited.push(child));
    return visited;
  };
  return [
    () => target.get(key),
    () => target.get(pick('a', 'b')),
    () => pick(...target.values()),
    () => pick(...target)[1],
    () => [started.next().value, target.get('b'), ...target.values(), ...started],
    visit,
  ];
}

function readsOf(target: object, other: unknown, pick: Pick): Step[] {
  const key = pick(...KEYS);
  const fields = target as Fields;
  if (target instanceof Date) return [() => target.setTime(target.getTime() + 1)];
  if (target instanceof Uint8Array) return [() => target.fill(9, 1)[0]];
  const common = [
    () => fields[key],
    () => key in target,
    () => Object.keys(target),
    () => Object.hasOwn(target, key),
    () => Object.getPrototypeOf(target) === null,
    () => inspect(target, { depth: null }),
    () => structuredClone(target),
    () => isDeepStrictEqual(target, other),
    () => isDraft(target) && current(target),
  ];
  if (target instanceof Map) return [...common, ...readsOfMap(target as Map<unknown, unknown>, key, pick)];
  if (target instanceof Set) return [...common, () => [...(target as Set<unknown>)], () => target.has(key)];
  const children = [() => pick(...Object.values(fields)), () => pick(...Object.values(fields)), () => ({ ...fields })];
  if (!Array.isArray(target))
    return [
      ...common,
      ...children,
      () => (Object.create(target) as Fields)[key],
      () => valueIn(Object.getOwnPropertyDescriptor(target, key)),
    ];
  const list = target as unknown[];
  return [...common, ...children, () => list.indexOf(other), () => list.filter(Boolean), () => list.splice(0, 0)];
}

function writesOf(target: object, other: unknown, pick: Pick): Step[] {
  const key = pick(...KEYS);
  const fields = target as Fields;
  const list = target as unknown[];
  if (target instanceof Map) return [() => void target.set(key, other), () => target.delete(key), () => target.clear()];
  if (target instanceof Set) return [() => void target.add(key), () => target.delete(1)];
  return [
    () => (fields[key] = other),
    () => Reflect.deleteProperty(target, key),
    () => Object.freeze(target),
    () => Reflect.setPrototypeOf(target, null),
    () => Reflect.defineProperty(target, key, { value: 1 }),
    () => produce({ target, count: 0 }, (draft) => void (draft.count += 1)).target,
    () => produce(fields, (draft) => void (draft[0] = 1)),
    ...(Array.isArray(target) ? [() => list.push(1), () => list.shift(), () => list.reverse()] : []),
  ];
}

/** Objects are noted by their position among those seen before, so that their identity is compared too. */
export function randomQuery(state: object, seed: number, triesWrites: boolean): unknown {
  const pick = pickerOf(seed);
  const seen = [state];
  const notes: unknown[] = [];
  function note(value: unknown): void {
    if (typeof value !== 'object' || value === null)
      notes.push(typeof value === 'function' ? 'a function' : String(value));
    else if (PROTOTYPES.has(value)) notes.push('a prototype');
    else notes.push(seen.includes(value) ? seen.indexOf(value) : seen.push(value));
  }
  for (let step = 0; step < STEPS; step += 1) {
    const target = pick(...seen);
    const other = pick(...seen);
    const stepsOf = triesWrites ? pick(readsOf, readsOf, readsOf, writesOf) : readsOf;
    try {
      const value = pick(...stepsOf(target, other, pick))();
      note(value);
      if (Array.isArray(value) && pick(true, false)) for (const element of value) note(element);
    } catch (error) {
      notes.push(String(error));
    }
  }
  return { notes, parts: [pick(...seen), pick(...seen), pick<unknown>(state, 0)] };
}
