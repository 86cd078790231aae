/**
 * Random commands store, alias, move, reorder and remove values, and some throw. A replica that replays them all, one
 * that takes snapshots and one that restores them must equal a model that copies its plain state for each command.
 */
import { inspect } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createRandom, drawInteger } from '../../src/random/random.js';
import { defineStateMachine } from '../../src/typed/state-machine.js';
import { copyValue, isPrimitive, rootPath } from '../../src/typed/values.js';
import { isInFull } from '../support/in-full.js';
import { command, query, restoredFrom } from './replicas.js';

const test = suite('a defined state machine against a model');

type Pick = <Value>(...values: Value[]) => Value;

const KEYS = ['a', 'b', 'c', '2', '1', 'constructor'];
const show = (value: unknown): string => inspect(value, { depth: null, maxArrayLength: null, breakLength: Infinity });
const copy = <Value>(value: Value): Value => copyValue(value, rootPath('state')) as Value;
const initial = () => ({ a: [{ a: 1 }, { b: [2] }], b: new Map([['a', { c: new Set([1]) }]]), c: { a: new Date(1) } });

function childrenOf(value: object): object[] {
  const isCollection = value instanceof Map || value instanceof Set;
  const children: unknown[] = isCollection ? [...value.keys(), ...value.values()] : Object.values(value);
  return [...new Set(children)].filter((child) => !isPrimitive(child)) as object[];
}

const within = (value: object): object[] => [value, ...childrenOf(value).flatMap(within)];

/** The objects along one random path. Others stay unread, and so without a draft. */
function descend(value: object, pick: Pick): object[] {
  const child = pick<object | undefined>(undefined, ...childrenOf(value));
  return child === undefined ? [] : [child, ...descend(child, pick)];
}

function changesOf(target: object, value: unknown, pick: Pick): (() => unknown)[] {
  const key = pick(...KEYS);
  if (target instanceof Date) return [() => target.setTime(target.getTime() + 1)];
  if (target instanceof Uint8Array) return [() => target.reverse()];
  if (target instanceof Set)
    return [() => target.add(key), () => target.add(value), () => target.delete(pick<unknown>(key, ...target))];
  if (target instanceof Map)
    return [
      () => target.set(pick(key, key, key, value), value),
      () => (pick(true, true, false) ? target.delete(key) : target.clear()),
    ];
  if (!Array.isArray(target)) return [() => Reflect.set(target, key, value), () => Reflect.deleteProperty(target, key)];
  const array: unknown[] = target;
  return [
    () => array.push(value),
    () => array.unshift(value, key),
    () => array.shift(),
    () => array.reverse(),
    () => array.splice(1, 2, value),
    () => array.indexOf(value),
  ];
}

/** Objects stay known after their removal, so later steps change them or put them back. */
function change(state: object, seed: number): unknown[] {
  const random = createRandom(seed);
  const pick: Pick = (...values) => values[drawInteger(random, 0, values.length)] as never;
  const known = [1, 2, 3].flatMap(() => descend(state, pick));
  const results: unknown[] = [];
  for (let steps = pick(1, 2, 4, 8); steps > 0; steps -= 1) {
    const target = pick(state, ...known);
    const parts = within(pick<object>([], ...known));
    const [old = []] = parts.includes(target) || parts.length > 6 ? [] : parts;
    const leaf = pick<unknown>(0, -0, NaN, undefined, 5n, new Date(5), Buffer.of(1, 2), new Set(), Object.create(null));
    const value = pick(leaf, leaf, old, old, { b: old }, childrenOf(old), new Map([['c', old]]));
    if (!isPrimitive(value)) known.push(value);
    results.push(pick(...changesOf(target, value, pick))());
  }
  if (pick(true, false, false, false)) throw new Error('refused');
  return results;
}

const definition = defineStateMachine({
  name: 'random',
  state: initial,
  commands: { change },
  queries: { all: (state) => state },
});

test('replayed and restored replicas have the results, the state and the key order of the model', () => {
  for (let run = 1; run <= (isInFull ? 400 : 25); run += 1) {
    let model = initial();
    const replicas = { replayed: definition(), saved: definition(), restored: definition() };
    for (let seed = run * 100; seed < run * 100 + 30; seed += 1) {
      let expected: unknown;
      try {
        const next = copy(model);
        expected = copy(change(next, seed));
        model = copy(next);
      } catch (error) {
        expected = `threw: ${(error as Error).message}`;
      }
      for (const [name, replica] of Object.entries(replicas)) {
        assert.is(show(command(replica, 'change', seed)), show(expected), `result, ${name}, seed ${seed}`);
        if (seed % 5 === 4) assert.is(show(query(replica, 'all')), show(model), `state, ${name}, seed ${seed}`);
      }
      if (seed % ((run % 7) + 1) === 0) replicas.restored = restoredFrom(replicas.saved.snapshot(), definition);
    }
    assert.equal(replicas.restored.snapshot(), replicas.replayed.snapshot());
  }
});

test.run();
