/** Decodes text that people and other programs keep in files and secrets, in the encodings that their systems write. */

/**
 * Decodes UTF-8 or UTF-16 and removes the byte-order mark, which Windows and PowerShell write. For bytes that are not
 * text, throws the error of `TextDecoder`.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
}

/**
 * Recognises UTF-16 without a byte-order mark: all input read here begins with an ASCII character, so one of its two
 * bytes is zero.
 */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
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
