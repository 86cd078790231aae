/** Reads Java's properties files, in which Kafka's brokers and clients keep their settings. */
import { readTextFile } from './text-file.js';

/** If a name appears twice, its last value wins. Values are trimmed, as Kafka trims them. */
export type Properties = ReadonlyMap<string, string>;

/** Rejects with a usage `CommandError` if the file cannot be read. */
export async function readProperties(path: string): Promise<Properties> {
  return parseProperties(await readTextFile(path));
}

/** Follows the rules of `java.util.Properties`. A name ends at the first `=`, `:` or space that is not escaped. */
export function parseProperties(text: string): Properties {
  const properties = new Map<string, string>();
  for (const line of logicalLines(text)) {
    const [start = '', name = ''] = /^((?:\\.|[^\s=:\\])*)\s*[=:]?/s.exec(line) ?? [];
    properties.set(unescaped(name), unescaped(line.slice(start.length)).trim());
  }
  return properties;
}

/** Parses a string as one property's value. An unescaped line break, which would normally end the value, is kept. */
export function propertyValue(text: string): string {
  const joined = text.replace(/\\(?:(?:\r\n?|\n)[ \t\f]*|$|(.))/gs, (escape, next?: string) => (next ? escape : ''));
  return unescaped(joined).trim();
}

/** A line continues after an odd number of backslashes. A comment never continues, and never is a continuation. */
function* logicalLines(text: string): Generator<string> {
  let begun = '';
  for (const written of text.split(/\r\n|\r|\n/)) {
    const line = written.trimStart();
    if (begun === '' && /^(?:[#!]|$)/.test(line)) continue;
    if (line.replaceAll('\\\\', '').endsWith('\\')) {
      begun += line.slice(0, -1);
      continue;
    }
    yield begun + line;
    begun = '';
  }
  if (begun !== '') yield begun;
}

const ESCAPED: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', f: '\f' };

function unescaped(text: string): string {
  return text.replace(/\\(?:u[0-9a-fA-F]{4}|.)/gs, (escape) => {
    if (escape.length > 2) return String.fromCharCode(parseInt(escape.slice(2), 16));
    return ESCAPED[escape.charAt(1)] ?? escape.charAt(1);
  });
}
