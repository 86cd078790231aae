/** Reads text that people and other programs keep in files and secrets. */
import { isUtf8 } from 'node:buffer';

/** Removes a byte-order mark. For other bytes, it throws an error whose message can follow the name of the file. */
export function decodeText(bytes: Uint8Array): string {
  // UTF-16 without a byte-order mark is valid UTF-8, but no text has its zero bytes.
  if (!isUtf8(bytes) || bytes.includes(0)) throw new Error('it is not UTF-8 text; save it as UTF-8');
  return new TextDecoder().decode(bytes);
}

/** Removes a byte-order mark that an earlier decoder has left. */
export function withoutMark(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}

/** Returns the first line, since files and secret stores often end a secret with a newline that is not part of it. */
export function secretIn(text: string): string {
  return withoutMark(text).split(/[\r\n]/, 1)[0] ?? '';
}

/** The origin of a URL. A port that was typed is kept, even if it is the default of the scheme. */
export function originOf(url: string): string {
  const { origin } = new URL(url);
  const [, port] = /:(80|443)\/?$/.exec(url) ?? [];
  return port === undefined || origin.endsWith(`:${port}`) ? origin : `${origin}:${port}`;
}

/** Converts a file whose lines end only with CR. A Protobuf line comment would otherwise run to the end of the file. */
export function withLineFeeds(text: string): string {
  return text.includes('\n') ? text : text.replaceAll('\r', '\n');
}
