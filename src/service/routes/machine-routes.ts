/** The routes of a user's definition: its calls, and the pages of its state. */
import { firstUserFrame } from '../../errors/user-frames.js';
import { ClusterError } from '../../index.js';
import { unknownName } from '../../input/known-names.js';
import { findUnsafeNumber, readArgument, type DeclaredArguments } from '../../text/call-arguments.js';
import type { AnyDefinition, StateMachineDefinition } from '../../typed/definition.js';
import type { Description } from '../../typed/format.js';
import { formatOf } from '../../typed/methods.js';
import type { Step } from '../../typed/state-pages.js';
import type { CommonParts } from '../parts.js';
import { readInteger, readOf, waitOf } from '../requests/body.js';
import { invalid, Refusal } from '../requests/error-response.js';
import type { Context, RouteTable } from '../requests/route-table.js';
import { describeArguments } from '../results/declared-arguments.js';
import { toJsonValue } from '../results/json-value.js';
import type { ServedMachine } from '../served.js';
import { DEFAULT_ROWS, MAX_ROWS } from './browse-routes.js';

/** The calls of the version in force. */
export interface CallList {
  readonly name: string;
  readonly version: number;
  readonly commands: readonly string[];
  readonly queries: readonly string[];
  /** Absent if the definition has no `args`. */
  readonly args?: DeclaredArguments;
}

interface DefinedMachine extends ServedMachine {
  readonly definition: StateMachineDefinition;
}

type Methods = Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>;

/** Far more than a function declares, and far fewer than would overflow the stack of a replica. */
const MAX_ARGUMENTS = 1_000;

export function addMachineRoutes(app: RouteTable, { served: { machine }, options }: CommonParts): void {
  app.get('/v1/calls', async (context) => context.json(await listCalls(defined(machine), context)));
  app.post('/v1/calls/:name', async (context) =>
    context.json({ result: toJsonValue(await call(defined(machine), context, options.readOnly)) }),
  );
  app.get('/v1/state', async (context) => context.json(await readState(defined(machine), context)));
}

function defined(machine: ServedMachine | null): DefinedMachine {
  if (machine === null) {
    const reason = "This cluster replicates Kafka's metadata, and calls need one from conclave up --state-machine.";
    throw new Refusal('OtherStateMachine', reason);
  }
  const { name, definition } = machine;
  if (definition !== null) return { ...machine, definition };
  const reason = `The state machine "${name}" works with bytes, and only one from defineStateMachine() has calls and a readable state.`;
  throw new Refusal('OtherStateMachine', reason);
}

/** The newest comes first. On etcd, an earlier version stays in force until the upgrade. */
function versionsOf(definition: StateMachineDefinition): StateMachineDefinition[] {
  const { previous } = definition as AnyDefinition;
  return [definition, ...(previous === undefined ? [] : versionsOf(previous as StateMachineDefinition))];
}

async function listCalls({ definition, runner }: DefinedMachine, context: Context): Promise<CallList> {
  const format = formatOf(definition);
  const request = format.encodeCall(format.BuiltInQuery.describe, []);
  const { name, version, commands } = (await runner.query(request, readOf(context))) as Description;
  const inForce = versionsOf(definition).find((each) => (each.version ?? 1) === version);
  return { name, version, commands, queries: Object.keys(inForce?.queries ?? {}), ...describeArguments(inForce) };
}

/** The client refuses a command that the version in force lacks, so no unknown name reaches the log. */
async function call(machine: DefinedMachine, context: Context, isReadOnly: boolean): Promise<unknown> {
  const name = context.req.param('name');
  const { args = [], requestId } = context.var.body;
  const owner = await findOwner(machine, name, context);
  if (isReadOnly && !Object.hasOwn(owner.queries, name))
    throw new Refusal('ReadOnly', `This service is read-only, and "${name}" is a command.`);
  const options = { ...readOf(context), ...(requestId !== undefined && { requestId: requestId as string }) };
  const client = machine.runner.client(owner, options) as Methods;
  return client[name]?.(...checkArguments(args)).catch(asFailedCall);
}

/** An earlier version serves a name only while it is in force, or for a retry that may get its stored result. */
async function findOwner(machine: DefinedMachine, name: string, context: Context): Promise<StateMachineDefinition> {
  const { definition } = machine;
  const namesOf = ({ commands, queries }: StateMachineDefinition): string[] => Object.keys({ ...commands, ...queries });
  const owner = versionsOf(definition).find((each) => namesOf(each).includes(name));
  if (owner !== undefined) {
    if (owner === definition || 'requestId' in context.var.body) return owner;
    const { commands, queries } = await listCalls(machine, context);
    if ([...commands, ...queries].includes(name)) return owner;
  }
  throw new Refusal('CallNotFound', unknownName(name, namesOf(definition), 'command or query'));
}

function checkArguments(args: unknown): unknown[] {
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

/** A local read, so that it also shows a node without a majority, or one whose state differs. */
async function readState({ definition, runner }: DefinedMachine, context: Context): Promise<object> {
  const { path = '[]', offset = '0', limit = `${DEFAULT_ROWS}`, key, node } = context.req.query();
  const wanted = {
    path: readPath(path),
    offset: readInteger(offset, 'offset'),
    limit: readInteger(limit, 'limit'),
    key,
  };
  if (wanted.limit < 1 || wanted.limit > MAX_ROWS) throw invalid(`limit must be from 1 to ${MAX_ROWS}.`);
  const format = formatOf(definition);
  const onNode = node === undefined ? {} : { node: readInteger(node, 'node') };
  const request = format.encodeCall(format.BuiltInQuery.statePage, [wanted]);
  return (await runner.query(request, { ...waitOf(context), ...onNode, consistency: 'local' })) as object;
}

function readPath(text: string): Step[] {
  const path = readArgument(text);
  if (!Array.isArray(path)) throw invalid('path must be a JSON array, such as ["balances", "ann"].');
  return path.map((step: unknown) => {
    if (typeof step === 'string' || typeof step === 'number') return step;
    const { at } = Object(step) as { at?: unknown };
    if (typeof at === 'number' && Number.isSafeInteger(at) && at >= 0) return { at };
    throw invalid('Each step of path must be a string, a number, or a position such as { "at": 3 }.');
  });
}
