/** Builds the objects that have one method for each command or query of a definition. */
import { ADVICE } from '../../base/errors/advice.ts';
import { invalid } from '../../base/errors/errors.ts';
import type { AnyDefinition, StateMachineDefinition } from '../definition.ts';
import type { Description, Format } from '../format.ts';

/**
 * The property in which a definition brings its `Format`, so that other clusters do not load the serializer. The symbol
 * is registered, since a test runner may load this package twice.
 */
export const FORMAT = Symbol.for('conclave.format');

/** A remote caller chooses a name, and each call of its batch repeats the refusal. */
export const MAX_SHOWN_NAME = 100;

export function isDefinition(value: unknown): value is StateMachineDefinition {
  return typeof value === 'function' && FORMAT in value;
}

/** The name in stored data. A definition cannot read the entries of a state machine with bytes that had its name. */
export function storedNameOf({ name }: StateMachineDefinition): string {
  return `${name} (typed)`;
}

export function formatOf(definition: StateMachineDefinition): Format {
  return Reflect.get(definition, FORMAT) as Format;
}

/** The newest comes first. On etcd, an earlier version stays in force until the upgrade. */
export function versionsOf<Definition extends AnyDefinition>(definition: Definition): Definition[] {
  const { previous } = definition;
  return [definition, ...(previous === undefined ? [] : versionsOf(previous as Definition))];
}

export function callNamesOf({ commands, queries }: AnyDefinition): string[] {
  return Object.keys({ ...commands, ...queries });
}

export function timerNamesOf({ timers = {} }: AnyDefinition): string[] {
  return Object.keys(timers);
}

/** The commands and queries of a client's definition. */
export function handlersOf(definition: unknown): object {
  if (isDefinition(definition))
    return Object.assign(Object.create(null) as object, definition.commands, definition.queries);
  throw invalid("client() takes the result of defineStateMachine(), which is your module's default export.");
}

export function queriesOf(definition: unknown): object {
  if (isDefinition(definition)) return definition.queries;
  throw invalid("watch() takes the result of defineStateMachine(), which is your module's default export.");
}

/** The service creates a client for each call. V8 fills an object without a prototype in linear time. */
export function createMethods(handlers: object, call: (name: string, args: unknown[]) => unknown): object {
  const methods = Object.create(null) as Record<string, unknown>;
  for (const name of Object.keys(handlers)) methods[name] = (...args: unknown[]) => call(name, args);
  return Object.setPrototypeOf(methods, Object.prototype) as object;
}

/** The refusal of a client with another definition. `running` is null for Kafka's metadata. */
export function otherDefinition(wanted: string, running: string | null): string {
  const other = running === null ? "Kafka's metadata" : `"${running}"`;
  return `This client is for the state machine "${wanted.slice(0, MAX_SHOWN_NAME)}", but ${other} is running.`;
}

/** The refusal of a call that the version in force lacks. It is a logged result too, so it names nothing local. */
export function notInVersion(
  { name, version, limitedBy }: Pick<Description, 'name' | 'version' | 'limitedBy'>,
  kind: 'command' | 'query',
  method: string,
): string {
  const inForce = `Version ${version} of the state machine "${name}" is in force`;
  if (limitedBy === 'missingPrevious')
    return `${inForce}, and this process lacks it, so it cannot run the ${kind} "${method}". ${ADVICE.upgrade}, or pass version ${version} as previous.`;
  const remedy = kind === 'query' ? `${ADVICE.upgrade}, or add the query to previous too.` : ADVICE.upgradeForCommand;
  return `${inForce}, and has no ${kind} "${method}". ${remedy}`;
}
