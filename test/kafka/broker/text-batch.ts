/** Reads batches that `makeBatch` creates from a text. A log never reads records, so a text can replace them. */
import { HEADER_BYTES } from '../../../src/kafka/protocol/record-batch.ts';

const decoder = new TextDecoder();

export function contentOf(batch: Uint8Array): string {
  return decoder.decode(batch.subarray(HEADER_BYTES));
}
