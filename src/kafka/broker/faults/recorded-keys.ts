/** Abbreviates message keys for the request record, keeping enough to recognise them in a trace. */
import { isBinary } from '../../../base/text/printable.ts';

/** The number of keys recorded per batch, or per call of `send()`. */
export const MAX_RECORDED_KEYS = 8;
const MAX_KEY_BYTES = 64;

/** Keys that are not readable text are shown in hexadecimal. */
export function keyText(key: Uint8Array | null): string | null {
  if (key === null) return null;
  const bytes = Buffer.from(key.subarray(0, MAX_KEY_BYTES));
  const isCut = key.length > MAX_KEY_BYTES;
  // The cut may split a character.
  const text = isCut ? bytes.toString().replace(/\ufffd$/, '') : bytes.toString();
  return `${isBinary(text) || text.includes('\ufffd') ? `0x${bytes.toString('hex')}` : text}${isCut ? '…' : ''}`;
}
