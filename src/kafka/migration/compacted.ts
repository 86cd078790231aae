/**
 * Finds where the copy of a compacted topic ended. Both clusters remove outdated messages at their own times, so
 * neither offsets nor counts tell this.
 */
import type { ReadMessage } from '../client/reading.ts';
import { areEqual, keyName } from './same-message.ts';

interface Latest {
  /** The latest message with this key in the target. */
  readonly written: ReadMessage;
  /** The latest message with this key in the source. */
  found: ReadMessage | null;
}

/**
 * `target`: the messages that were written after the first ones of `source`, which begin at the offset `from`. Returns
 * the offset in the source after the last message that both have. Null: the target has other values, and copying the
 * rest would not replace them.
 */
export async function findLastCopied(
  source: AsyncIterable<ReadMessage>,
  target: AsyncIterable<ReadMessage>,
  { from, hasExpired }: { readonly from: number; readonly hasExpired: boolean },
): Promise<number | null> {
  const keys = new Map<string, Latest>();
  for await (const message of target) keys.set(keyName(message), { written: message, found: null });
  let end = from;
  const missing = new Set(keys.keys());
  for await (const message of source) {
    const name = keyName(message);
    const latest = keys.get(name);
    if (latest === undefined) continue;
    latest.found = message;
    if (!areEqual(message, latest.written)) continue;
    end = message.offset + 1;
    missing.delete(name);
    if (missing.size === 0) return end;
  }
  const isRight = (name: string): boolean => {
    const { written, found } = keys.get(name) ?? { written: null, found: null };
    return found === null ? hasExpired || written?.value === null : found.offset >= end;
  };
  return [...missing].every(isRight) ? end : null;
}
