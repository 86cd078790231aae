/** Refuses arguments that would have no effect, and converts the library's call signatures to the launchers'. */
import { types } from 'node:util';
import { invalid } from '../../../base/errors/errors.ts';
import { isObject } from '../../../base/input/objects.ts';

type Given = readonly unknown[];

/** The names of the classes whose instances node:test passes to tests and hooks. */
const RUNNER_CONTEXTS = ['TestContext', 'SuiteContext'];

let isInBoundCall = false;

/**
 * Runs the synchronous start of a helper that was bound with `bind()`. It is a callback, so it ignores the surplus
 * arguments that `then()`, an event or a timer may pass.
 */
export function callBound<Result>(call: () => Result): Result {
  isInBoundCall = true;
  try {
    return call();
  } finally {
    isInBoundCall = false;
  }
}

/** Drops the arguments that `map()`, `forEach()` or a test runner adds when a helper is its callback. */
export function withoutAddedArguments<Value>(given: Value[]): Value[] {
  const [value, key, collection] = given;
  if (given.length === 3 && holds(collection, key, value)) return given.slice(0, 1);
  const context = given.findIndex(isRunnerContext);
  return context === -1 ? given : given.slice(0, context);
}

function holds(collection: unknown, key: unknown, value: unknown): boolean {
  if (types.isSet(collection) || types.isMap(collection)) return collection.has(key);
  const isList = Array.isArray(collection) || types.isTypedArray(collection);
  return isList && typeof key === 'number' && key in collection && collection[key] === value;
}

/** Vitest passes a function with the field `task`, and uvu an object with the field `__suite__`. */
function isRunnerContext(value: unknown): boolean {
  if (typeof value === 'function') return 'task' in value;
  if (!isObject(value)) return false;
  return (
    '__suite__' in value || RUNNER_CONTEXTS.includes((value.constructor as { name: string } | undefined)?.name ?? '')
  );
}

/** `form`: such as `age(ms, options)`. Only a call that waits takes `timeoutMs` and `signal`. */
export function checkArguments(form: string, given: ArrayLike<unknown>, kind?: 'waits'): void {
  const names = form.match(/\w+(?=[,)])/g) ?? [];
  const all = Array.from(given);
  const surplus = all.findIndex((value, at) => at >= names.length && value !== undefined);
  if (surplus !== -1 && !isInBoundCall) throw invalid(`Argument ${surplus + 1} has no effect in ${form}. Remove it.`);
  const options = names.at(-1) === 'options' ? (all[names.length - 1] ?? {}) : {};
  if (!isObject(options)) throw invalid(`The options of ${form} must be an object with named fields.`);
  const unused = ['timeoutMs', 'signal'].find((name) => kind !== 'waits' && options[name] !== undefined);
  if (unused !== undefined) throw invalid(`${unused} has no effect in ${form}. Remove it.`);
}

/**
 * The calls for which the library or its store takes by position what launchers take by name. Each function converts
 * the arguments to the launchers' form, and leaves them alone if they already have it.
 */
export const fromLibrary = {
  moveLeader(given: Given): Given {
    const [place, broker, ...surplus] = given;
    if (!isObject(place)) return given;
    checkArguments('moveLeader(topicPartition, brokerId)', [place, broker, ...surplus]);
    // The partitions that `hold` gets also have these two fields.
    const { topic, partition, offset: _offset, count: _count, ...others } = place;
    return [topic, partition, { ...others, ...named('broker', broker) }];
  },
  moveCoordinator: ([target, broker, ...surplus]: Given): Given => [
    joined(target, named('broker', broker)),
    ...atTheirPlaces(surplus),
  ],
  evictMember: ([groupId, member, ...surplus]: Given): Given => [
    groupId,
    typeof member === 'string' ? { member } : member,
    ...surplus,
  ],
  requests: ([api, ...surplus]: Given): Given => [typeof api === 'string' ? { api } : api, ...surplus],
  setFaults: ([faults, options, ...surplus]: Given): Given => [joined(faults, options), ...atTheirPlaces(surplus)],
  createTopic: ([name, spec, options, ...surplus]: Given): Given => [
    name,
    joined(spec, options),
    ...atTheirPlaces(surplus),
  ],
  listPartitions(given: Given): Given {
    const [topic, options, ...surplus] = given;
    return typeof topic === 'string' ? [joined({ topic }, options), ...atTheirPlaces(surplus)] : given;
  },
  electLeaders(given: Given): Given {
    const [kind, partitions, options, ...surplus] = given;
    if (isObject(partitions)) return given;
    return [kind, joined(named('partitions', partitions ?? undefined), options), ...atTheirPlaces(surplus)];
  },
};

function named(name: string, value: unknown): object {
  return value === undefined ? {} : { [name]: value };
}

/** Merges two option objects. If one is not an object, returns it instead, so that the check refuses it. */
function joined(one: unknown, other: unknown): unknown {
  const parts = [one ?? {}, other ?? {}];
  return parts.find((part) => !isObject(part)) ?? Object.assign({}, ...parts);
}

/**
 * Keeps surplus arguments at their original positions after two were merged, so that an error numbers them as the
 * caller does.
 */
function atTheirPlaces(surplus: Given): Given {
  return [undefined, ...surplus];
}
