/** Holds one state, a tree of plain values, and runs commands and queries on drafts of it. */
import { isPromise } from 'node:util/types';
import { createCollectionDraft } from './collections.js';
import { CollectionContainer, type ArrayContainer, type Container, type ObjectContainer } from './containers.js';
import type { CommandContext, QueryContext } from './definition.js';
import { toFailure } from './failure.js';
import { FORMAT_RULES, type FormatRules } from './format-rules.js';
import { encodeResult, encodeValue, NEWEST_FORMAT, type Outcome } from './format.js';
import { History, type Moment } from './history.js';
import { withCloneableDrafts } from './libraries.js';
import { createProxy } from './proxies.js';
import { copyDrafts, Transaction } from './transaction.js';
import { copyValue, rootPath } from './values.js';

export type Handler = (this: QueryContext, state: object, ...args: unknown[]) => unknown;

const STATE = rootPath('state');
const RESULT = rootPath('result');

export class Engine {
  /** Only this class may change it. */
  readonly state: object;
  readonly #history = new History();

  /** Takes the state over. It must come from `copyValue` or from a snapshot. */
  constructor(state: object) {
    this.state = state;
  }

  command(handler: Handler, context: CommandContext, args: unknown[], rules: FormatRules): Outcome {
    const transaction = new Transaction(this.state, { rules, history: this.#history, createDraft });
    return run(transaction, () => {
      const result = callDefinedHandler(handler, context, [transaction.root, ...args]);
      const encode = rules.hasJsonResults ? encodeResult : encodeValue;
      const encoded = encode(copyDrafts(result, RESULT));
      transaction.commit();
      return encoded;
    });
  }

  query(handler: Handler, context: QueryContext, args: unknown[]): Outcome {
    const transaction = new Transaction(this.state, { rules: FORMAT_RULES[NEWEST_FORMAT], history: null, createDraft });
    return run(transaction, () => {
      const result = callDefinedHandler(handler, context, [transaction.root, ...args]);
      return encodeResult(copyDrafts(result, RESULT));
    });
  }

  /** A deep copy of the state. */
  copy(): object {
    return copyValue(this.state, STATE) as object;
  }

  /** Through the result, the present state can be read after later commands too. */
  capture(): Moment {
    return this.#history.capture();
  }
}

function createDraft(container: Container): object {
  if (container instanceof CollectionContainer) return createCollectionDraft(container);
  return createProxy(container as ObjectContainer | ArrayContainer);
}

function run(transaction: Transaction, call: () => string): Outcome {
  const { rules } = transaction;
  try {
    return rules.clonesDrafts ? withCloneableDrafts(call) : call();
  } catch (thrown) {
    const failure = toFailure(thrown, rules);
    transaction.undo();
    return failure;
  } finally {
    transaction.end();
  }
}

/** Its name marks where the user's frames end in a stack. */
function callDefinedHandler(handler: Handler, context: QueryContext, args: Parameters<Handler>): unknown {
  const result = handler.apply(context, args);
  // A promise is refused as a result. Its rejection must not end the thread as well.
  if (isPromise(result)) result.catch(() => undefined);
  return result;
}
