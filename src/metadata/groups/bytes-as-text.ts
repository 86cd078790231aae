/**
 * Group members exchange data as bytes in Kafka's protocol, but the metadata stores strings. Bytes from clients are
 * stored as Base64 with a prefix. A string without the prefix comes from the store API, and is passed on unchanged.
 */
const MARK = 'base64:';

export function bytesToText(bytes: Uint8Array): string {
  return bytes.length === 0 ? '' : MARK + Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64');
}

export function isBytes(text: string): boolean {
  return text.startsWith(MARK);
}

export function textToBytes(text: string): Uint8Array {
  return isBytes(text) ? Buffer.from(text.slice(MARK.length), 'base64') : Buffer.from(text);
}
