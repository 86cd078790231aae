/**
 * Reads a file with the properties of a Kafka client, such as the one that Kafka's tools take with `--command-config`,
 * and finds how to connect: TLS, certificates, user name and password. Other properties have no effect.
 */
import { readFile } from 'node:fs/promises';
import type { Credentials } from '../kafka/client/authentication.js';
import type { TlsTerms } from '../kafka/client/connection.js';
import type { Security } from '../kafka/client/network.js';
import { usageError } from './errors.js';
import { expandHome } from './options.js';
import { readTextFile } from './text-file.js';

type Properties = ReadonlyMap<string, string>;

const PROTOCOLS: Readonly<Record<string, { readonly tls: boolean; readonly sasl: boolean }>> = {
  PLAINTEXT: { tls: false, sasl: false },
  SSL: { tls: true, sasl: false },
  SASL_PLAINTEXT: { tls: false, sasl: true },
  SASL_SSL: { tls: true, sasl: true },
};
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const PEM = /-----BEGIN [A-Z ]+-----/;

/** Null: without TLS and password. Rejects with a usage `CommandError`, which never contains a password. */
export async function readClientSecurity(path: string | null): Promise<Security> {
  if (path === null) return { tls: null, credentials: null };
  const properties = parseProperties(await readTextFile(expandHome(path), path));
  const given = properties.get('security.protocol') ?? 'PLAINTEXT';
  const protocol = PROTOCOLS[given.toUpperCase()];
  if (protocol === undefined) {
    throw usageError(`${path}: security.protocol must be one of ${Object.keys(PROTOCOLS).join(', ')}, not ${given}`);
  }
  return {
    tls: protocol.tls ? await tlsIn(properties) : null,
    credentials: protocol.sasl ? credentialsIn(properties, path) : null,
  };
}

/** The format of Java: a line that ends with a backslash continues on the next one. */
function parseProperties(text: string): Properties {
  const properties = new Map<string, string>();
  for (const line of text.replace(/\\\r?\n[ \t\f]*/g, '').split(/\r?\n/)) {
    const [, name, value = ''] = /^\s*((?:\\.|[^\s=:#!\\])(?:\\.|[^\s=:\\])*)\s*[=:]?\s*(.*)$/.exec(line) ?? [];
    if (name !== undefined) properties.set(unescaped(name), unescaped(value.trim()));
  }
  return properties;
}

const ESCAPED: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', f: '\f' };

function unescaped(text: string): string {
  return text.replace(/\\(?:u([0-9a-fA-F]{4})|(.))/g, (_, code: string | undefined, character = '') =>
    code === undefined ? (ESCAPED[character as string] ?? String(character)) : String.fromCharCode(parseInt(code, 16)),
  );
}

async function tlsIn(properties: Properties): Promise<TlsTerms> {
  const ca = await readPem(properties, 'ssl.truststore.certificates', 'ssl.truststore.location');
  const store = await readPem(properties, 'ssl.keystore.certificate.chain', 'ssl.keystore.location');
  const key = properties.get('ssl.keystore.key') ?? store;
  const passphrase = properties.get('ssl.key.password');
  const checksName = properties.get('ssl.endpoint.identification.algorithm') !== '';
  return {
    ...(ca === null ? {} : { ca }),
    ...(store === null || key === null ? {} : { cert: store, key }),
    ...(passphrase === undefined ? {} : { passphrase }),
    ...(checksName ? {} : { checkServerIdentity: () => undefined }),
  };
}

/** The text itself, or that of a file. Null: neither is given. */
async function readPem(properties: Properties, ownName: string, fileName: string): Promise<string | null> {
  const own = properties.get(ownName);
  if (own !== undefined) return own;
  const path = properties.get(fileName);
  if (path === undefined) return null;
  // Java's formats are not text.
  const text = await readFile(expandHome(path), 'latin1').catch((error: unknown) => {
    throw usageError(`${fileName}: cannot read ${path}: ${String((error as NodeJS.ErrnoException).code)}`);
  });
  if (PEM.test(text)) return text;
  throw usageError(`${fileName}: ${path} must be in the format PEM; keytool -exportcert -rfc and openssl write it`);
}

function credentialsIn(properties: Properties, path: string): Credentials {
  const given = properties.get('sasl.mechanism') ?? 'GSSAPI';
  const mechanism = MECHANISMS.find((each) => each === given);
  if (mechanism === undefined) {
    throw usageError(`${path}: sasl.mechanism must be one of ${MECHANISMS.join(', ')}, not ${given}`);
  }
  const jaas = properties.get('sasl.jaas.config') ?? '';
  const [username, password] = ['username', 'password'].map((name) => {
    const [, quoted, plain] = new RegExp(`\\b${name}\\s*=\\s*(?:"((?:\\\\.|[^"\\\\])*)"|([^\\s;"]+))`).exec(jaas) ?? [];
    return quoted?.replace(/\\(.)/g, '$1') ?? plain;
  });
  if (username !== undefined && password !== undefined) return { mechanism, username, password };
  throw usageError(`${path}: sasl.jaas.config must contain username="…" and password="…"`);
}
