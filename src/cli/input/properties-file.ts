/** Reads Java's properties files, in which Kafka's brokers and clients keep their settings. */
import { getProperties } from 'properties-file';
import { unescapeContent } from 'properties-file/unescape';
import { attempt } from '../../base/errors/attempt.ts';
import { usageError } from '../errors.ts';
import { readTextFile } from './text-file.ts';

/** If a name appears twice, its last value wins. Values are trimmed, as Kafka trims them. */
export type Properties = ReadonlyMap<string, string>;

/** Rejects with a usage `CommandError` if the file cannot be read. */
export async function readProperties(path: string): Promise<Properties> {
  const text = await readTextFile(path);
  const properties = attempt(() => getProperties(text)) ?? refuseEscape(path);
  return new Map(Object.entries(properties).map(([name, value]) => [name.trim(), value.trim()]));
}

/** Parses a string as one property's value. An unescaped line break, which would normally end the value, is kept. */
export function propertyValue(text: string, source: string): string {
  const joined = text.replace(/\\(?:(?:\r\n?|\n)[ \t\f]*|$|(.))/gs, (escape, next?: string) => (next ? escape : ''));
  return (attempt(() => unescapeContent(joined)) ?? refuseEscape(source)).trim();
}

/** As Java does. The library's message would quote the value, which may be a password. */
function refuseEscape(source: string): never {
  throw usageError(`${source} has \\u without four hexadecimal digits. Write each backslash of a value as \\\\.`);
}
