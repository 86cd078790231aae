/** Runs the commands and queries of a user's definition for the service. */
import { firstUserFrame } from '../../errors/user-frames.js';
import { ClusterError } from '../../index.js';
import { unknownName } from '../../input/known-names.js';
import { findUnsafeNumber } from '../../text/call-arguments.js';
import type { AnyDefinition, StateMachineDefinition } from '../../typed/definition.js';
import { readOf } from '../requests/body.js';
import { invalid, Refusal } from '../requests/error-response.js';
import type { Context } from '../requests/route-table.js';
import { toJsonValue } from '../results/json-value.js';
import type { ServedMachine } from '../served.js';
import { createRequestIdReader } from '../requests/request-ids.js';
import type { ServiceOptions } from '../parts.js';

export interface DefinedMachine extends ServedMachine {
  readonly definition: StateMachineDefinition;
}

/** Whether the version in force has a command or query. */
type IsInForce = (name: string, context: Context) => Promise<boolean>;
type Methods = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

/** Far more than a function declares, and far fewer than would overflow the stack of a replica. */
const MAX_ARGUMENTS = 1_000;

export class MachineCalls {
  readonly #machine: DefinedMachine;
  readonly #isInForce: IsInForce;
  readonly #isReadOnly: boolean;
  readonly #readRequestId: (context: Context) => string | undefined;
  /** The newest version that has each name, and its client for calls without options. */
  readonly #owners = new Map<string, { readonly version: StateMachineDefinition; readonly client: Methods }>();

  constructor(
    machine: DefinedMachine,
    { readOnly, readsIdempotencyKey = false }: ServiceOptions,
    isInForce: IsInForce,
  ) {
    this.#isInForce = isInForce;
    this.#machine = machine;
    this.#isReadOnly = readOnly;
    this.#readRequestId = createRequestIdReader(readsIdempotencyKey);
    for (const version of versionsOf(machine.definition).reverse()) {
      const client = machine.runner.client(version) as Methods;
      for (const name of namesOf(version)) this.#owners.set(name, { version, client });
    }
  }

  /** The client refuses a command that the version in force lacks, so no unknown name reaches the log. */
  async run(context: Context): Promise<unknown> {
    const { definition, runner } = this.#machine;
    const name = context.req.param('name');
    const requestId = this.#readRequestId(context);
    const owner = this.#owners.get(name);
    // An earlier version serves a name only while it is in force, or for a retry that may get its stored result.
    const mustBeInForce = owner?.version !== definition && requestId === undefined;
    if (owner === undefined || (mustBeInForce && !(await this.#isInForce(name, context))))
      throw new Refusal('CallNotFound', unknownName(name, namesOf(definition), 'command or query'));
    if (this.#isReadOnly && !Object.hasOwn(owner.version.queries, name))
      throw new Refusal('ReadOnly', `This service is read-only, and "${name}" is a command.`);
    const options = { ...readOf(context), ...(requestId !== undefined && { requestId }) };
    const client =
      Object.keys(options).length === 0 ? owner.client : (runner.client(owner.version, options) as Methods);
    return client[name]?.(...readArguments(context)).catch(asFailedCall);
  }
}

function namesOf({ commands, queries }: StateMachineDefinition): string[] {
  return Object.keys({ ...commands, ...queries });
}

/** The newest comes first. On etcd, an earlier version stays in force until the upgrade. */
export function versionsOf(definition: StateMachineDefinition): StateMachineDefinition[] {
  const { previous } = definition as AnyDefinition;
  return [definition, ...(previous === undefined ? [] : versionsOf(previous as StateMachineDefinition))];
}

function readArguments(context: Context): unknown[] {
  const args = context.var.body['args'] ?? [];
  if (!Array.isArray(args)) throw invalid('args must be an array, such as ["ann", 5].');
  if (args.length > MAX_ARGUMENTS) throw invalid(`A call takes at most ${MAX_ARGUMENTS} arguments. Pass an array.`);
  const problem = findUnsafeNumber(args);
  if (problem !== null) throw invalid(problem);
  return args;
}

/** Tells what the user's code has thrown from a malformed request, which has the same code in the library. */
function asFailedCall(error: unknown): never {
  if (!(error instanceof ClusterError)) throw error;
  const { reason, command, query } = error.details;
  if (reason === 'queryCrashed') throw new Refusal('CallFailed', error.message, { details: error.details });
  if (command === undefined && query === undefined) throw error;
  const { message: _message, stack: _stack, ...fields } = error.cause as Error;
  const at = firstUserFrame(error.cause);
  const details = { ...error.details, thrown: toJsonValue(fields), ...(at !== undefined && { at }) };
  throw new Refusal('CallFailed', error.message, { details });
}
