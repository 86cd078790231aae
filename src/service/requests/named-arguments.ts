/** Puts arguments that were passed by name in their declared order, so that the log holds only positions. */
import { unknownName } from '../../base/input/known-names.ts';
import { EARLIER_ATTEMPT, schemasOf, withoutSkippedEnd } from '../../definitions/calls/arguments.ts';
import { callNamesOf, versionsOf } from '../../definitions/calls/methods.ts';
import type { StateMachineDefinition } from '../../definitions/definition.ts';
import { Refusal } from './error-response.ts';

export interface NamedCall {
  readonly name: string;
  readonly args: Readonly<Record<string, unknown>>;
  readonly mayBeRetry: boolean;
  readonly inForce: StateMachineDefinition;
}

/**
 * Skipped arguments at the end are dropped, so the result equals the array that a retry may send. `version`: the one of
 * `definition` that runs the call.
 */
export function orderArguments(
  definition: StateMachineDefinition,
  version: StateMachineDefinition,
  { name, args, mayBeRetry, inForce }: NamedCall,
): unknown[] {
  const refuse = (argument: string | null, problem: string): Refusal => {
    const retry = mayBeRetry ? EARLIER_ATTEMPT : '';
    return new Refusal('InvalidArgument', problem + retry, { details: { reason: 'refusedArguments', argument } });
  };
  const schemas = schemasOf(version, name);
  if (schemas === undefined)
    throw refuse(
      null,
      `args must be an array, such as ["ann", 5], since the definition declares no args for ${name}().`,
    );
  const names = Object.keys(schemas);
  const unknown = Object.keys(args).find((each) => !names.includes(each));
  if (unknown !== undefined) throw refuse(unknown, `Cannot call ${name}(): ${unknownName(unknown, names, 'argument')}`);
  const moved = findMovedArguments(definition, inForce, name, Object.keys(args))[0];
  if (moved !== undefined)
    throw refuse(
      moved,
      `Until the upgrade, args must be an array, since the argument "${moved}" of ${name}() has another position in a later version, or none.`,
    );
  return withoutSkippedEnd(names.map((each) => (Object.hasOwn(args, each) ? args[each] : undefined)));
}

/**
 * Those of `names` that lack one position in the version in force and all later ones. An upgrade can overtake a call on
 * its way to the log, which would then pass such a value to the wrong parameter.
 */
export function findMovedArguments(
  definition: StateMachineDefinition,
  inForce: StateMachineDefinition,
  call: string,
  names = namesOf(inForce, call),
): string[] {
  const versions = versionsOf(definition);
  const candidates = versions
    .slice(0, versions.indexOf(inForce) + 1)
    .filter((each) => callNamesOf(each).includes(call));
  return names.filter((name) => new Set(candidates.map((each) => namesOf(each, call).indexOf(name))).size > 1);
}

/** The warnings of a start, about arguments that callers may still send as before. `version`: the one in force. */
export function describeChangedArguments(definition: StateMachineDefinition, version: number): string[] {
  const [, ...earlier] = versionsOf(definition);
  const inForce = earlier.find((each) => (each.version ?? 1) === version);
  // A data folder has already switched, perhaps over several versions.
  const formers = inForce === undefined ? earlier : [inForce];
  const list = (find: (call: string, names: string[]) => string[]): string => {
    const found = formers.flatMap((former) =>
      callNamesOf(former).flatMap((call) => find(call, namesOf(former, call)).map((name) => `"${name}" of ${call}()`)),
    );
    return [...new Set(found)].join(', ');
  };
  const moved = list((call) => (inForce === undefined ? [] : findMovedArguments(definition, inForce, call)));
  const dropped = list((call, names) =>
    callNamesOf(definition).includes(call) ? names.filter((name) => !namesOf(definition, call).includes(name)) : [],
  );
  const reordered = list((call, names) =>
    names.filter((name, position) => ![-1, position].includes(namesOf(definition, call).indexOf(name))),
  );
  return [
    moved &&
      `Until the upgrade, calls that pass these arguments by name are refused, since a later version moves or drops them: ${moved}.`,
    dropped &&
      `Under version ${definition.version}, calls that pass these arguments by name are refused, since it no longer declares them: ${dropped}.`,
    reordered &&
      `Under version ${definition.version}, callers that send an array must change its order, since these arguments have other positions: ${reordered}.`,
  ].filter((warning) => warning !== '');
}

function namesOf(version: StateMachineDefinition, call: string): string[] {
  return Object.keys(schemasOf(version, call) ?? {});
}
