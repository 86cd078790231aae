/** The address and the credentials of etcd. */
import { readFileSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';
import { must } from '../base/errors/assert.js';
import { invalid } from '../base/errors/errors.js';
import { keptFiles } from '../base/input/kept-files.js';
import { causeOf } from '../base/errors/system-errors.js';
import { decodeText } from '../base/input/text-input.js';
import type { GrpcTls } from './grpc-connection.js';

/** The files are in PEM format. */
export interface EtcdAccess {
  /** `http://` or `https://` with host and port. */
  readonly endpoints: readonly string[];
  /** The prefix of all keys. Ends with a slash. */
  readonly prefix: string;
  readonly username: string | null;
  readonly password: string | null;
  readonly caFile: string | null;
  readonly certFile: string | null;
  readonly keyFile: string | null;
}

/** Null if no files were given. Rejects with `InvalidArgument` if one cannot be read. */
export async function readCredentials({ caFile, certFile, keyFile }: EtcdAccess): Promise<GrpcTls | null> {
  if (caFile === null) return null;
  const [ca, cert, key] = await Promise.all([caFile, certFile, keyFile].map(readPem));
  return {
    ca: must(ca, 'a file that was named'),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
  };
}

/**
 * Reads the files again for a new connection, since they may have been renewed. A file that cannot be read, or a pipe,
 * keeps its previous content. So do all of them if they do not fit together, as in the middle of a renewal.
 */
export function rereadCredentials({ caFile, certFile, keyFile }: EtcdAccess, previous: GrpcTls): GrpcTls {
  const renewed = {
    ...previous,
    ...rereadPem('ca', caFile),
    ...rereadPem('cert', certFile),
    ...rereadPem('key', keyFile),
  };
  try {
    createSecureContext(renewed);
    return renewed;
  } catch {
    return previous;
  }
}

function rereadPem(part: keyof GrpcTls, path: string | null): Partial<GrpcTls> {
  try {
    const text = path !== null && statSync(path).isFile() ? decodeText(readFileSync(path)) : '';
    return text === '' ? {} : { [part]: text };
  } catch {
    return {};
  }
}

async function readPem(path: string | null): Promise<string | undefined> {
  if (path === null) return undefined;
  try {
    return decodeText(keptFiles.get(path) ?? (await readFile(path)));
  } catch (error) {
    throw invalid(`Cannot read ${path}: ${causeOf(error)}.`);
  }
}
