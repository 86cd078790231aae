/** Files in memory, and zip files of them. A file is deflated once, however many packages hold it. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { promisify } from 'node:util';
import { crc32, deflateRaw } from 'node:zlib';
import { Zip, type ZipInputFile } from 'fflate';

export interface Content {
  readonly bytes: Buffer;
  readonly isExecutable?: boolean;
  /** The content is already compressed, so it is not deflated again. */
  readonly isCompressed?: boolean;
}

/** The keys are relative paths with forward slashes. */
export type Files = Readonly<Record<string, Content>>;

export interface Package {
  readonly name: string;
  readonly bytes: Buffer;
}

const DEFLATE = 8;
const UNIX = 3;
/** With one date for all files, the same sources give the same bytes. */
const MODIFIED = new Date(2000, 0, 1);
const deflated = new WeakMap<Content, Promise<Buffer>>();

export const text = (...lines: string[]): Content => ({ bytes: Buffer.from(`${lines.join('\n')}\n`) });
export const read = (path: string): Content => ({ bytes: readFileSync(path) });
/** Reads a text file with LF line endings. A clone on Windows may have CRLF. */
export const readText = (path: string): string => readFileSync(path, 'utf8').replaceAll('\r\n', '\n');
export const digest = (algorithm: string, bytes: Buffer, encoding: 'hex' | 'base64url' = 'hex'): string =>
  createHash(algorithm).update(bytes).digest(encoding);

/** The paths of the files below a folder, relative to it and in order. */
function listFolder(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)).replaceAll(sep, '/'))
    .sort();
}

/** The files below a folder, by their paths in it. */
export function readFolder(folder: string, isWanted: (path: string) => boolean = () => true): Files {
  const paths = listFolder(folder).filter(isWanted);
  return Object.fromEntries(paths.map((path) => [path, read(join(folder, path))]));
}

export function writeFolder(folder: string, files: Files): void {
  for (const [path, { bytes }] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
}

export function only(files: Files, isWanted: (path: string) => boolean): Files {
  return Object.fromEntries(Object.entries(files).filter(([path]) => isWanted(path)));
}

export function below(folder: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([path, content]) => [`${folder}/${path}`, content]));
}

function deflate(content: Content): Promise<Buffer> {
  const options = content.isCompressed ? { level: 0 } : {};
  return deflated.getOrInsertComputed(content, () => promisify(deflateRaw)(content.bytes, options));
}

export async function zip(files: Files): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  const archive = new Zip((error, chunk) => {
    if (error !== null) throw error;
    chunks.push(chunk);
  });
  for (const [filename, content] of Object.entries(files)) {
    const { bytes, isExecutable = false } = content;
    const attrs = (isExecutable ? 0o100755 : 0o100644) << 16;
    const place = { filename, attrs, os: UNIX, mtime: MODIFIED };
    const entry: ZipInputFile = { ...place, size: bytes.length, crc: crc32(bytes), compression: DEFLATE };
    archive.add(entry);
    entry.ondata?.(null, (await deflate(content)) as Buffer<ArrayBuffer>, true);
  }
  archive.end();
  return Buffer.concat(chunks);
}
