/**
 * Text that others chose, such as names, addresses and file names, made safe for a terminal: characters that would move
 * the cursor, change colours, break the line or reverse the reading direction are shown by their numbers.
 */

const UNPRINTABLE = /[\p{Cc}\p{Cf}\u2028\u2029]/gu;

export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (each) => `\\u{${(each.codePointAt(0) ?? 0).toString(16)}}`);
}

/**
 * Whether valid UTF-8 is binary data all the same, such as a small number from Java's LongSerializer. Text has no
 * control characters but tabs, line ends and the escape sequences of coloured logs.
 */
export function isBinary(text: string): boolean {
  return /\p{Cc}/u.test(text.replace(TEXT_CONTROLS, ''));
}

const TEXT_CONTROLS = new RegExp(`[\\t\\n\\r]|${String.fromCharCode(0x1b)}\\[`, 'g');

/** On one line: a line break, with the blanks around it, becomes a space. */
export function oneLine(text: string): string {
  return printable(text.trim().replace(/\s*\n\s*/g, ' '));
}

/** JSON on one line. It parses to the same value as that of `JSON.stringify`. */
export function printableJson(value: unknown): string {
  return escapeJson(JSON.stringify(value));
}

/** `json` must be on one line. The result parses to the same value. */
export function escapeJson(json: string): string {
  return json.replace(UNPRINTABLE, (each) =>
    Array.from({ length: each.length }, (_, at) => `\\u${each.charCodeAt(at).toString(16).padStart(4, '0')}`).join(''),
  );
}
