/**
 * The data that members of a group exchange is bytes in Kafka's protocol, but text in the metadata. Bytes from clients
 * are stored as Base64 with a prefix. Text without the prefix comes from this program's own API, and is passed on
 * unchanged.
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
