/** Puts arguments that were passed by name in their declared order, so that the log holds only positions. */
import { unknownName } from '../../input/known-names.js';
import { schemasOf } from '../../typed/calls/arguments.js';
import { versionsOf } from '../../typed/calls/methods.js';
import type { StateMachineDefinition } from '../../typed/definition.js';
import { Refusal } from './error-response.js';

export interface NamedCall {
  readonly name: string;
  readonly args: Readonly<Record<string, unknown>>;
  readonly mayBeRetry: boolean;
}

/**
 * Skipped arguments at the end are dropped, so the result equals the array that a retry may send. `version`: the one of
 * `definition` that runs the call.
 */
export function orderArguments(
  definition: StateMachineDefinition,
  version: StateMachineDefinition,
  { name, args, mayBeRetry }: NamedCall,
): unknown[] {
  const refuse = (argument: string | null, problem: string): Refusal => {
    const retry = mayBeRetry ? ' An earlier attempt with this request id may have taken effect.' : '';
    return new Refusal('InvalidArgument', problem + retry, { details: { reason: 'refusedArguments', argument } });
  };
  const schemas = schemasOf(version, name);
  if (schemas === undefined)
    throw refuse(
      null,
      `args must be an array, such as ["ann", 5], since the definition declares no args for ${name}().`,
    );
  const moved = findMovedArgument(definition, name);
  if (moved !== undefined)
    throw refuse(
      moved,
      `args must be an array, since the argument "${moved}" of ${name}() has another position in a previous version.`,
    );
  const names = Object.keys(schemas);
  const unknown = Object.keys(args).find((each) => !names.includes(each));
  if (unknown !== undefined) throw refuse(unknown, `Cannot call ${name}(): ${unknownName(unknown, names, 'argument')}`);
  const values = names.map((each) => (Object.hasOwn(args, each) ? args[each] : undefined));
  return values.slice(0, values.findLastIndex((value) => value !== undefined) + 1);
}

/**
 * A name that has different positions in two versions. An upgrade can overtake a call on its way to the log, which
 * would then pass that value to the wrong parameter.
 */
export function findMovedArgument(definition: StateMachineDefinition, call: string): string | undefined {
  const positions = new Map<string, number>();
  for (const version of versionsOf(definition)) {
    for (const [position, name] of Object.keys(schemasOf(version, call) ?? {}).entries()) {
      if ((positions.get(name) ?? position) !== position) return name;
      positions.set(name, position);
    }
  }
  return undefined;
}
