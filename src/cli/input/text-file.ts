/** Reads the files and pipes that options and settings name, each of them only once. `-` is stdin. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { keptFiles } from '../../base/input/kept-files.ts';
import { standsForStdin } from '../../base/platform/stdin.ts';
import { causeOf } from '../../base/errors/system-errors.ts';
import { decodeText } from '../../base/input/text-input.ts';
import { usageError } from '../errors.ts';

/** The file size limit, since Node cannot hold longer strings. */
const MAX_MIB = 500;

/** Pipe contents, keyed by device and inode, since one pipe has several names, such as /dev/stdin and /dev/fd/0. */
const pipes = new Map<string, Promise<Buffer>>();

/** Returns the same bytes whenever it is asked for the same path. Rejects with a usage `CommandError`. */
export async function readBytes(path: string): Promise<Buffer> {
  try {
    const bytes = keptFiles.get(path) ?? (await readNew(path));
    keptFiles.set(path, bytes);
    return bytes;
  } catch (error) {
    throw usageError(`Cannot read ${path}: ${causeOf(error)}.`);
  }
}

async function readNew(path: string): Promise<Buffer> {
  if (standsForStdin(path)) return readPipe('stdin', () => process.stdin);
  const found = await stat(path, { bigint: true });
  if (found.isFile()) return readToEnd(createReadStream(path));
  // Node gives its children sockets instead of pipes, and Linux cannot open those by name.
  const descriptor = /^\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(path.replace('/stdin', '/fd/0'))?.[1];
  const options = found.isSocket() && descriptor !== undefined ? { fd: Number(descriptor), autoClose: false } : {};
  return readPipe(`${found.dev}:${found.ino}`, () => createReadStream(path, options));
}

function readPipe(identity: string, open: () => AsyncIterable<Buffer>): Promise<Buffer> {
  return pipes.getOrInsertComputed(identity, () => readToEnd(open()));
}

async function readToEnd(stream: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > MAX_MIB * 2 ** 20) throw new Error(`it is larger than ${MAX_MIB} MiB`);
  }
  return Buffer.concat(chunks);
}

/** Rejects with a usage `CommandError`. */
export async function readTextFile(path: string): Promise<string> {
  const bytes = await readBytes(path);
  try {
    return decodeText(bytes);
  } catch (error) {
    throw usageError(`Cannot read ${path}: ${causeOf(error)}.`);
  }
}
