/**
 * Holds one state, and runs commands and queries on it. One immer draft stays open across commands, since each new
 * draft copies every collection that it touches.
 */
import { isNativeError, isPromise } from 'node:util/types';
import { createDraft, current, enableMapSet, freeze } from 'immer';
import type { CommandContext, QueryContext } from './definition.js';
import { encodeValue, type Failure, type FormatVersion, type Outcome } from './format.js';
import { createProxy } from './proxies.js';
import { fromStored, toStored, Transaction } from './transaction.js';
import { copyValue, isPrimitive, rootPath } from './values.js';

export type Handler = (this: QueryContext, state: object, ...args: unknown[]) => unknown;

const STATE = rootPath('state');
const RESULT = rootPath('result');
/** Limits the memory of the journal and of the open draft where snapshots are rare. */
const MAX_JOURNAL_ENTRIES = 100_000;

export class Engine {
  #checkpoint: object = {};
  #draft: object = {};
  /** The successful commands since the checkpoint. */
  #journal: (() => Outcome)[] = [];

  /** Copies the state. Throws a `TypeError` with the path of a value that cannot be replicated. */
  constructor(state: object) {
    enableMapSet();
    this.#startFrom(toStored(state, STATE) as object);
  }

  command(handler: Handler, context: CommandContext, args: unknown[], _format: FormatVersion): Outcome {
    const run = (): Outcome => this.#run(handler, context, copyValue(args, RESULT) as unknown[]);
    const outcome = run();
    if (typeof outcome === 'string' && this.#journal.push(run) >= MAX_JOURNAL_ENTRIES)
      this.#startFrom(current(this.#draft));
    return outcome;
  }

  query(handler: Handler, context: QueryContext, args: unknown[]): Outcome {
    return this.#run(handler, context, args);
  }

  /** A deep copy of the state, as plain values. */
  copy(): object {
    this.#startFrom(current(this.#draft));
    return fromStored(this.#checkpoint, STATE) as object;
  }

  #startFrom(checkpoint: object): void {
    // `current` skips what is frozen.
    this.#checkpoint = freeze(checkpoint, true);
    this.#draft = createDraft(checkpoint);
    this.#journal = [];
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
    for (const run of journal) {
      const outcome = run();
      if (typeof outcome !== 'string')
        throw new Error(`A command is not deterministic. A second run threw: ${outcome.message}`);
    }
    this.#startFrom(current(this.#draft));
  }
}

/** Its name marks where the user's frames end in a stack. */
function callDefinedHandler(handler: Handler, context: QueryContext, args: Parameters<Handler>): unknown {
  const result = handler.apply(context, args);
  // A promise is refused as a result. Its rejection must not end the thread as well.
  if (isPromise(result)) result.catch(() => undefined);
  return result;
}

export function toFailure(thrown: unknown): Failure {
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
