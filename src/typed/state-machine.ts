/** `conclave/state-machine`: what the module of a user's state machine imports. Every replica's thread loads it. */
import { isAsyncFunction } from 'node:util/types';
import { invalid } from '../errors/errors.js';
import { refuseUnknown } from '../input/known-names.js';
import { isObject } from '../input/objects.js';
import type {
  CommandContext,
  DefinitionOptions,
  Handlers,
  QueryContext,
  StateMachineDefinition,
} from './definition.js';
import { format } from './format.js';
import { FORMAT } from './methods.js';
import { DefinedReplica } from './replica.js';

export type { CommandContext, QueryContext, StateMachineClient, StateMachineDefinition } from './definition.js';
export { currentNodeId } from './node-id.js';

/** Defines a state machine by its state, commands and queries. Make the result the default export of its module. */
export function defineStateMachine<State extends object, Commands extends object, Queries extends object = object>(
  options: DefinitionOptions<
    State,
    Commands & Handlers<State, CommandContext>,
    Queries & Handlers<State, QueryContext>
  >,
): StateMachineDefinition<State, Commands, Queries>;
export function defineStateMachine(options: DefinitionOptions<object, object, object>): StateMachineDefinition {
  if (!isObject(options)) throw invalid('defineStateMachine() takes an object with name, state, commands and queries.');
  refuseUnknown(options, ['name', 'state', 'commands', 'queries'], 'option');
  const { name, state, commands, queries = {} } = options;
  if (typeof name !== 'string' || name === '') throw invalid('name must be a string that is not empty.');
  if (typeof state !== 'function') throw invalid('state must be a function that returns the initial state.');
  checkHandlers('commands', commands);
  checkHandlers('queries', queries);
  const shared = Object.keys(commands).find((each) => Object.hasOwn(queries, each));
  if (shared !== undefined) throw invalid(`"${shared}" is both a command and a query. Rename one of them.`);
  const create = (): DefinedReplica => new DefinedReplica({ name, state, commands, queries });
  Object.defineProperty(create, 'name', { value: name, enumerable: true });
  return Object.assign(create, { state, commands, queries, [FORMAT]: format });
}

function checkHandlers(option: string, handlers: unknown): void {
  if (!isObject(handlers)) throw invalid(`${option} must be an object of functions.`);
  for (const [name, handler] of Object.entries(handlers)) {
    if (typeof handler !== 'function' || isAsyncFunction(handler))
      throw invalid(`${option}.${name} must be a synchronous function.`);
    if (name === 'then') throw invalid(`${option}.then would make a client look like a promise. Rename it.`);
  }
}
