/**
 * A small JSON file that people can read, with a format version and a checksum over the rest. It is replaced atomically
 * as a whole, so a reader finds either the old content or the new.
 */
import { checksum } from './checksum.ts';
import { corruptLog } from './corrupt-log.ts';
import { readDiskFile, type Disk } from './disk.ts';

const FORMAT = 1;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

type Content = Readonly<Record<string, unknown>>;

/** When this returns, the file and its name are on the disk. `content` may have a `format` of its own. */
export function writeJsonFile(disk: Disk, folder: string, name: string, content: Content): void {
  const whole = { format: FORMAT, ...content };
  const text = `${JSON.stringify({ ...whole, checksum: checksumOf(whole) }, null, 2)}\n`;
  const temporary = `${folder}/${name}.tmp`;
  const file = disk.open(temporary, 'create');
  try {
    file.write([encoder.encode(text)], 0);
    file.sync();
  } finally {
    file.close();
  }
  disk.rename(temporary, `${folder}/${name}`);
  disk.syncFolder(folder);
}

/**
 * Null if the file does not exist. Throws `CorruptLog` if it has none of these formats, or was changed after it was
 * written.
 */
export function readJsonFile(disk: Disk, folder: string, name: string, formats = [FORMAT]): Content | null {
  if (!disk.list(folder).includes(name)) return null;
  const path = `${folder}/${name}`;
  const { checksum: expected, ...whole } = parse(decoder.decode(readDiskFile(disk, path)), path);
  if (!matches(whole, expected)) throw corruptLog(path, 0, 'its checksum does not match');
  if (!formats.includes(whole['format'] as number)) {
    throw corruptLog(path, 0, `unsupported format; expected ${formats.join(' or ')}`);
  }
  return whole;
}

function parse(text: string, path: string): Content {
  const content = parseContent(text);
  if (content === null) throw corruptLog(path, 0, 'it is not JSON');
  return content;
}

/** Null if the text is not a JSON object. */
export function parseContent(text: string): Content | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Content) : null;
  } catch {
    return null;
  }
}

function matches(content: Content, expected: unknown): boolean {
  try {
    return checksumOf(content) === expected;
  } catch {
    return false;
  }
}

function checksumOf(content: Content): number {
  return checksum(encoder.encode(JSON.stringify(content)));
}
