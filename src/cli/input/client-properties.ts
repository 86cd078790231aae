/**
 * Reads a file with the properties of a Kafka client, such as the one that Kafka's tools take with `--command-config`,
 * and finds how to connect: TLS, certificates, user name and password. It knows the names of the Java client and those
 * of librdkafka. Other properties have no effect.
 */
import type { Credentials } from '../../kafka/client/authentication.js';
import type { TlsOptions } from '../../kafka/client/connection.js';
import { jaasOptions } from '../../kafka/client/jaas-config.js';
import type { Security } from '../../kafka/client/network.js';
import { strictPem } from '../../kafka/client/pem-text.js';
import { describeError, usageError } from '../errors.js';
import { expandHome } from '../options.js';
import { readProperties, type Properties } from './properties-file.js';
import { readBytes } from './text-file.js';

const PROTOCOLS: Readonly<Record<string, { readonly tls: boolean; readonly sasl: boolean }>> = {
  PLAINTEXT: { tls: false, sasl: false },
  SSL: { tls: true, sasl: false },
  SASL_PLAINTEXT: { tls: false, sasl: true },
  SASL_SSL: { tls: true, sasl: true },
};
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** The properties that may contain each part, or name its file. The first one that is set counts. */
const PEM_SOURCES = {
  ca: ['ssl.truststore.certificates', 'ssl.truststore.location', 'ssl.ca.pem', 'ssl.ca.location'],
  cert: ['ssl.keystore.certificate.chain', 'ssl.keystore.location', 'ssl.certificate.pem', 'ssl.certificate.location'],
  key: ['ssl.keystore.key', 'ssl.key.pem', 'ssl.key.location'],
};

/** Null: without TLS and password. Rejects with a usage `CommandError`, which never contains a password. */
export async function readClientSecurity(path: string | null): Promise<Security> {
  if (path === null) return { tls: null, credentials: null };
  const properties = await readProperties(expandHome(path));
  // Otherwise the messages would travel without the protection that the file asks for.
  const misspelt = [...properties.keys()].find((name) => /^security[._-]?protocol$/i.test(name));
  if (misspelt !== undefined && !properties.has('security.protocol')) {
    throw usageError(`${path}: ${misspelt} must be written security.protocol`);
  }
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

async function tlsIn(properties: Properties): Promise<TlsOptions> {
  const ca = await readPem(properties, PEM_SOURCES.ca);
  const cert = await readPem(properties, PEM_SOURCES.cert);
  const key = (await readPem(properties, PEM_SOURCES.key)) ?? cert;
  const passphrase = properties.get('ssl.key.password');
  const checksName = !/^(?:none)?$/i.test(properties.get('ssl.endpoint.identification.algorithm') ?? 'https');
  return {
    ...(ca === null ? {} : { ca }),
    ...(cert === null || key === null ? {} : { cert, key }),
    ...(passphrase === undefined ? {} : { passphrase }),
    ...(checksName ? {} : { checkServerIdentity: () => undefined }),
  };
}

/** Null: none of these properties has a value. */
async function readPem(properties: Properties, names: readonly string[]): Promise<string | null> {
  const name = names.find((each) => (properties.get(each) ?? '') !== '');
  if (name === undefined) return null;
  const value = properties.get(name) ?? '';
  const isFile = name.endsWith('.location');
  const pem = strictPem(isFile ? await readAscii(name, value) : value);
  if (pem !== null) return pem;
  if (!isFile) throw usageError(`${name} must be in the format PEM, with a backslash after each line but the last`);
  throw usageError(`${name}: ${value} must be in the format PEM; keytool -exportcert -rfc and openssl write it`);
}

/** Java's key stores are not text, so nothing is decoded. */
async function readAscii(name: string, path: string): Promise<string> {
  const bytes = await readBytes(expandHome(path)).catch((error: unknown) => {
    throw usageError(`${name}: ${describeError(error)}`);
  });
  return bytes.toString('latin1');
}

function credentialsIn(properties: Properties, path: string): Credentials {
  const given = properties.get('sasl.mechanism') ?? properties.get('sasl.mechanisms') ?? '';
  const mechanism = MECHANISMS.find((each) => each === given.toUpperCase());
  if (mechanism === undefined) {
    const found = given === '' ? 'but it is not set' : `not ${given}`;
    throw usageError(`${path}: sasl.mechanism must be one of ${MECHANISMS.join(', ')}, ${found}`);
  }
  const jaas = jaasOptions(properties.get('sasl.jaas.config') ?? '');
  const [username, password] = ['username', 'password'].map((name) => jaas.get(name) ?? properties.get(`sasl.${name}`));
  if (username !== undefined && password !== undefined) return { mechanism, username, password };
  const advice = 'with a backslash after each line but the last; or set sasl.username and sasl.password';
  throw usageError(`${path}: sasl.jaas.config must contain username="…" and password="…", ${advice}`);
}
