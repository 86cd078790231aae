/** Refuses arguments that would have no effect, and converts the library's call signatures to the launchers'. */
import { invalid } from '../../errors/errors.js';

type Given = readonly unknown[];

/** `form`: such as `age(ms, options)`. Only a call that waits takes `timeoutMs` and `signal`. */
export function checkArguments(form: string, given: ArrayLike<unknown>, kind?: 'waits'): void {
  const names = form.match(/\w+(?=[,)])/g) ?? [];
  const all = Array.from(given);
  const surplus = all.findIndex((value, at) => at >= names.length && value !== undefined);
  if (surplus !== -1) throw invalid(`Argument ${surplus + 1} has no effect in ${form}. Remove it.`);
  const options = names.at(-1) === 'options' ? (all[names.length - 1] ?? {}) : {};
  if (!isRecord(options)) throw invalid(`The options of ${form} must be an object with named fields.`);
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
    if (!isRecord(place)) return given;
    checkArguments('moveLeader(topicPartition, brokerId)', [place, broker, ...surplus]);
    const { topic, partition, ...others } = place;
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
    if (isRecord(partitions)) return given;
    return [kind, joined(named('partitions', partitions ?? undefined), options), ...atTheirPlaces(surplus)];
  },
};

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function named(name: string, value: unknown): object {
  return value === undefined ? {} : { [name]: value };
}

/** Merges two option objects. If one is not an object, returns it instead, so that the check refuses it. */
function joined(one: unknown, other: unknown): unknown {
  const parts = [one ?? {}, other ?? {}];
  return parts.find((part) => !isRecord(part)) ?? Object.assign({}, ...parts);
}

/**
 * Keeps surplus arguments at their original positions after two were merged, so that an error numbers them as the
 * caller does.
 */
function atTheirPlaces(surplus: Given): Given {
  return [undefined, ...surplus];
}
