/**
 * Runs a definition as a `StateMachine`. One immer draft stays open across commands, since each new draft copies every
 * collection that it touches.
 */
import { isNativeError, isPromise } from 'node:util/types';
import { createDraft, current, enableMapSet, freeze } from 'immer';
import type { ApplyContext } from '../consensus/state-machine/state-machine.js';
import { declaredFields, withAddedFields, type DeclaredFields } from './added-fields.js';
import type { CommandContext, DefinitionOptions, QueryContext, Replica } from './definition.js';
import {
  BuiltInQuery,
  decodeRecord,
  encodeRecord,
  encodeValue,
  NewerFormat,
  type Failure,
  type Outcome,
} from './format.js';
import { createProxy } from './proxies.js';
import { fromStored, toStored, Transaction } from './transaction.js';
import { copyValue, isPrimitive, kindOf, rootPath } from './values.js';

type Definition = Required<DefinitionOptions<object, object, object>>;
type Handler = (this: QueryContext, state: object, ...args: unknown[]) => unknown;

const STATE = rootPath('state');
const RESULT = rootPath('result');
/** Limits the memory of the journal and of the open draft where snapshots are rare. */
const MAX_JOURNAL_ENTRIES = 100_000;
/** A caller asks for the frames as soon as it has its result. */
const KEPT_FRAMES = 4_096;

export class DefinedReplica implements Replica<object> {
  readonly #definition: Definition;
  readonly #declared: DeclaredFields;
  /** The stack frames of the latest failed commands, by log index. They are not replicated. */
  readonly #frames = new Map<number, string>();
  #checkpoint: object = {};
  #draft: object = {};
  /** The successful commands since the checkpoint. */
  #journal: { readonly entry: Uint8Array; readonly index: number }[] = [];

  constructor(definition: Definition) {
    enableMapSet();
    this.#definition = definition;
    const initial: unknown = definition.state();
    if (isPrimitive(initial) || kindOf(initial, STATE) !== 'Object')
      throw new TypeError('state() must return a plain object, as in: state: () => ({ items: new Map() })');
    this.#startFrom(toStored(initial, STATE) as object);
    this.#declared = declaredFields(initial);
  }

  apply(entry: Uint8Array, { index }: ApplyContext): Outcome {
    const outcome = this.#execute(entry, index);
    if (typeof outcome === 'string') {
      if (this.#journal.push({ entry, index }) >= MAX_JOURNAL_ENTRIES) this.#startFrom(current(this.#draft));
      return outcome;
    }
    const { frames = '', ...failure } = outcome;
    const [oldest = index] = this.#frames.set(index, frames).keys();
    if (this.#frames.size > KEPT_FRAMES) this.#frames.delete(oldest);
    return failure;
  }

  query(request: Uint8Array): unknown {
    const { name: machine, commands, queries } = this.#definition;
    const { now, values } = decodeRecord(request);
    const [name, ...args] = values;
    if (name === BuiltInQuery.describe) return { name: machine, commands: Object.keys(commands) };
    if (name === BuiltInQuery.framesAt) return this.#frames.get(args[0] as number);
    const handler = findHandler(queries, name);
    if (handler === undefined) throw new Error(`The state machine "${machine}" has no query "${String(name)}".`);
    return this.#run(handler, { now }, args);
  }

  snapshot(): Uint8Array {
    return encodeRecord([this.#declared, this.state()]);
  }

  restore(snapshot: Uint8Array): void {
    const [declared, stored] = decodeRecord(snapshot).values;
    const state = withAddedFields(stored, declared as DeclaredFields, this.#definition.state());
    this.#startFrom(toStored(state, STATE) as object);
  }

  state(): object {
    this.#startFrom(current(this.#draft));
    return fromStored(this.#checkpoint, STATE) as object;
  }

  #startFrom(checkpoint: object): void {
    // `current` skips what is frozen.
    this.#checkpoint = freeze(checkpoint, true);
    this.#draft = createDraft(checkpoint);
    this.#journal = [];
  }

  #execute(entry: Uint8Array, index: number): Outcome {
    let call;
    try {
      call = decodeRecord(entry);
    } catch (error) {
      if (error instanceof NewerFormat) throw error;
      // No definition could apply these bytes of a `propose()`, so they must not block the log.
      return toFailure(error);
    }
    const { now, values } = call;
    const [name, ...args] = values;
    const handler = findHandler(this.#definition.commands, name);
    if (handler !== undefined) return this.#run(handler, { now, index }, args);
    throw new Error(
      `The log contains the command "${String(name)}", which the definition of "${this.#definition.name}" does not ` +
        'have. Add that command, and keep it until a snapshot covers its last call',
    );
  }

  #run(handler: Handler, context: QueryContext | CommandContext, args: unknown[]): Outcome {
    const isQuery = !('index' in context);
    const transaction = new Transaction(this.#draft, STATE, isQuery, createProxy);
    try {
      const result = callDefinedHandler(handler, context, [transaction.root, ...args]);
      const encoded = encodeValue(copyValue(result, RESULT));
      if (!isQuery) transaction.commit();
      return encoded;
    } catch (thrown) {
      const failure = toFailure(thrown);
      if (!transaction.undo()) this.#rebuild();
      return failure;
    } finally {
      transaction.end();
    }
  }

  /** Drops the draft, and repeats the journal. The new checkpoint ensures that no command is repeated twice. */
  #rebuild(): void {
    const journal = this.#journal;
    this.#startFrom(this.#checkpoint);
    for (const { entry, index } of journal) {
      const outcome = this.#execute(entry, index);
      if (typeof outcome !== 'string')
        throw new Error(
          `The command at log index ${index} is not deterministic. A second run threw: ${outcome.message}`,
        );
    }
    this.#startFrom(current(this.#draft));
  }
}

function findHandler(handlers: object, name: unknown): Handler | undefined {
  return Object.hasOwn(handlers, name as string) ? (Reflect.get(handlers, name as string) as Handler) : undefined;
}

/** Its name marks where the user's frames end in a stack. */
function callDefinedHandler(handler: Handler, context: QueryContext, args: Parameters<Handler>): unknown {
  const result = handler.apply(context, args);
  // A promise is refused as a result. Its rejection must not end the thread as well.
  if (isPromise(result)) result.catch(() => undefined);
  return result;
}

function toFailure(thrown: unknown): Failure {
  if (isPrimitive(thrown)) return { name: 'Error', message: String(thrown) };
  const { name, message, code } = thrown as Record<string, unknown>;
  const lines = isNativeError(thrown) ? String(thrown.stack).split('\n') : [];
  const frames = lines.filter((line) => /^\s+at /.test(line));
  const end = frames.findIndex((line) => line.includes(callDefinedHandler.name));
  return {
    name: typeof name === 'string' ? name : 'Error',
    message: typeof message === 'string' ? message : 'A value without a message was thrown. Throw an Error instead.',
    ...((typeof code === 'string' || typeof code === 'number') && { code }),
    frames: (end === -1 ? frames : frames.slice(0, end)).join('\n'),
  };
}
