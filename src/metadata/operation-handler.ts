/** What the handler of an operation receives, what it must promise, and the rule that introduced it. */
import { has, type RuleName } from '../versions/rules.js';
import { rejected, type OperationResult } from './operation-result.js';
import type { ImageDraft } from './image.js';
import type { InputReader } from './input-reader.js';
import type { Indexes } from './indexes.js';

/** The context from the operation's log entry. */
export interface OperationContext {
  /**
   * The log index, or a higher number after a recovery. It is unique to the operation, and increases, though not always
   * by one.
   */
  readonly index: number;
  /** Unix ms. */
  readonly timestamp: number;
  /** Determines all random choices of a placement. */
  readonly placementSeed: number;
  /** The indexes as they were before the operation. */
  readonly indexes: Indexes;
}

/**
 * A handler must validate everything before it changes anything, since the draft is shared by a batch and cannot be
 * rolled back. It must not replace a record with an equal one, since every replacement counts as a change.
 */
export type OperationHandler = (draft: ImageDraft, input: InputReader, context: OperationContext) => OperationResult;

/** Under older rules the operation does not exist, and keeps its old result of UnknownOperation. */
export function sinceRule(rule: RuleName, handler: OperationHandler): OperationHandler {
  return (draft, input, context) =>
    has(draft.rules, rule) ? handler(draft, input, context) : rejected('UnknownOperation', 'unknown operation');
}
