/** What the handler of an operation receives, and what it must promise. */
import type { OperationResult } from './operation-result.ts';
import type { ImageDraft } from './image.ts';
import type { InputReader } from './input-reader.ts';
import type { Indexes } from './indexes.ts';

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
