/** The address and the credentials of etcd. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';
import { must } from '../base/errors/assert.ts';
import { invalid } from '../base/errors/errors.ts';
import { keptFiles } from '../base/input/kept-files.ts';
import { causeOf } from '../base/errors/system-errors.ts';
import { decodeText } from '../base/input/text-input.ts';
import type { GrpcTls } from './grpc-connection.ts';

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

/** Null if no files were given. Rejects with `InvalidArgument` if one cannot be read or used. */
export async function readCredentials(access: EtcdAccess): Promise<GrpcTls | null> {
  const { caFile, certFile, keyFile } = access;
  if (caFile === null) return null;
  const [ca, cert, key] = await Promise.all([caFile, certFile, keyFile].map(readPem));
  const tls = {
    ca: must(ca, 'a file that was named'),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
  };
  const mistake = findMistake(access, tls);
  if (mistake !== null) throw invalid(mistake, { reason: 'tls' });
  return tls;
}

/** Null if the files can be used together. */
function findMistake({ caFile, certFile, keyFile }: EtcdAccess, tls: GrpcTls): string | null {
  const { ca, cert, key } = tls;
  if (!succeeds(() => new X509Certificate(ca))) return `The CA file ${caFile} has no certificate in PEM format.`;
  if (cert === undefined || key === undefined) return null;
  if (!succeeds(() => new X509Certificate(cert)))
    return `The certificate file ${certFile} has no certificate in PEM format. Was it swapped with the key file?`;
  // Without a passphrase, OpenSSL would ask for one.
  if (!succeeds(() => createPrivateKey({ key, passphrase: '' })))
    return key.includes('ENCRYPTED')
      ? `The key file ${keyFile} has a passphrase. Write a copy without one: openssl pkey -in KEY -out COPY`
      : `The key file ${keyFile} has no private key in PEM format.`;
  if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
    return `The key file ${keyFile} does not belong to the certificate in ${certFile}.`;
  return succeeds(() => createSecureContext(tls))
    ? null
    : `OpenSSL refuses ${certFile} or ${keyFile}. Is the key too short, or the chain damaged?`;
}

function succeeds(parse: () => unknown): boolean {
  try {
    parse();
    return true;
  } catch {
    return false;
  }
}

/**
 * Reads the files again for a new connection, since they may have been renewed. A file that cannot be read, or a pipe,
 * keeps its previous content. So do all of them if they do not fit together, as in the middle of a renewal.
 */
export function rereadCredentials(access: EtcdAccess, previous: GrpcTls): GrpcTls {
  const { caFile, certFile, keyFile } = access;
  const renewed = {
    ...previous,
    ...rereadPem('ca', caFile),
    ...rereadPem('cert', certFile),
    ...rereadPem('key', keyFile),
  };
  return findMistake(access, renewed) === null ? renewed : previous;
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

/** The same for each connection of this process to one log. */
export function logIdOf({ endpoints, prefix }: EtcdAccess): string {
  return `${endpoints.toSorted().join()}${prefix}`;
}
