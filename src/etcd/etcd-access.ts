/** The address and the credentials of etcd. */
import { readFile } from 'node:fs/promises';
import { must } from '../errors/assert.js';
import { invalid } from '../errors/errors.js';
import { keptFiles } from '../input/kept-files.js';
import { causeOf } from '../errors/system-errors.js';
import { decodeText } from '../input/text-input.js';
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

async function readPem(path: string | null): Promise<string | undefined> {
  if (path === null) return undefined;
  try {
    return decodeText(keptFiles.get(path) ?? (await readFile(path)));
  } catch (error) {
    throw invalid(`Cannot read ${path}: ${causeOf(error)}.`);
  }
}
