/**
 * Reads a file with the properties of a Kafka client, such as the one that Kafka's tools take with `--command-config`,
 * and finds how to connect: TLS, certificates, user name and password. It knows the names of the Java client and those
 * of librdkafka. Other properties have no effect.
 */
import type { Credentials } from '../../kafka/client/authentication.ts';
import type { TlsOptions } from '../../kafka/client/connection.ts';
import { optionsOf, readJaas } from '../../kafka/client/jaas-config.ts';
import type { Security } from '../../kafka/client/network.ts';
import { strictPem } from '../../kafka/client/pem-text.ts';
import { readKeystore, readTruststore } from '../../kafka/client/stores/read-stores.ts';
import { UnreadableStore } from '../../kafka/client/stores/store.ts';
import { describeError, usageError } from '../errors.ts';
import { expandHome } from '../options.ts';
import { readProperties, type Properties } from './properties-file.ts';
import { readBytes } from './text-file.ts';
import { asSentence } from '../../base/text/words.ts';

const PROTOCOLS: Readonly<Record<string, { readonly tls: boolean; readonly sasl: boolean }>> = {
  PLAINTEXT: { tls: false, sasl: false },
  SSL: { tls: true, sasl: false },
  SASL_PLAINTEXT: { tls: false, sasl: true },
  SASL_SSL: { tls: true, sasl: true },
};
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** The properties that may contain each part, or name its file. The first one that is set wins. */
const SOURCES = {
  ca: ['ssl.truststore.certificates', 'ssl.truststore.location', 'ssl.ca.pem', 'ssl.ca.location'],
  cert: ['ssl.keystore.certificate.chain', 'ssl.keystore.location', 'ssl.certificate.pem', 'ssl.certificate.location'],
  key: ['ssl.keystore.key', 'ssl.key.pem', 'ssl.key.location'],
};

/**
 * Resolves with null for a plaintext connection without a login. Rejects with a usage `CommandError`, which never
 * contains a password.
 */
export async function readClientSecurity(path: string | null): Promise<Security> {
  if (path === null) return { tls: null, credentials: null };
  const properties = await readProperties(expandHome(path));
  // Otherwise the messages would travel without the protection that the file asks for.
  const misspelt = properties.keys().find((name) => /^security[._-]?protocol$/i.test(name));
  if (misspelt !== undefined && !properties.has('security.protocol')) {
    throw usageError(`${path}: ${misspelt} must be spelled security.protocol.`);
  }
  const given = properties.get('security.protocol') ?? 'PLAINTEXT';
  const protocol = PROTOCOLS[given.toUpperCase()];
  if (protocol === undefined) {
    throw usageError(
      `${path}: security.protocol must be one of ${Object.keys(PROTOCOLS).join(', ')}, but got "${given}".`,
    );
  }
  return {
    tls: protocol.tls ? await tlsIn(properties) : null,
    credentials: protocol.sasl ? credentialsIn(properties, path) : null,
  };
}

async function tlsIn(properties: Properties): Promise<TlsOptions> {
  const passwordOf = (kind: string): string | undefined => properties.get(`ssl.${kind}.password`) || undefined;
  const passwords = { ofStore: passwordOf('keystore'), ofKey: passwordOf('key') };
  const ca = await readStore(
    properties,
    [SOURCES.ca],
    (file) => strictPem(file.toString('latin1')) ?? readTruststore(file, passwordOf('truststore')),
  );
  const hasOwn = SOURCES.cert.some((name) => properties.get(name));
  const own = hasOwn
    ? await readStore(properties, [SOURCES.cert, SOURCES.key], (file) => readKeystore(file, passwords))
    : null;
  const checksName = !/^(?:none)?$/i.test(properties.get('ssl.endpoint.identification.algorithm') ?? 'https');
  return { ...(ca === null ? {} : { ca }), ...own, ...(checksName ? {} : { checkServerIdentity: () => undefined }) };
}

/**
 * Reads a keystore or truststore. `parts` lists the properties that may hold each part. Resolves with null if none is
 * set.
 */
async function readStore<Content>(
  properties: Properties,
  parts: readonly (readonly string[])[],
  read: (file: Buffer) => Content,
): Promise<Content | null> {
  const names = parts.flatMap((sources) => sources.find((each) => properties.get(each)) ?? []);
  if (names.length === 0) return null;
  const contents = await Promise.all(names.map((name) => contentOf(name, properties.get(name) ?? '')));
  try {
    // A key that is given separately takes precedence over one in the certificate's file.
    return read(Buffer.concat(contents.reverse()));
  } catch (error) {
    if (!(error instanceof UnreadableStore)) throw error;
    const shown = names.map((name) => (name.endsWith('.location') ? `${name}: ${properties.get(name) ?? ''}` : name));
    throw usageError(asSentence(`${shown.join(' with ')} ${error.message}`));
  }
}

async function contentOf(name: string, value: string): Promise<Buffer> {
  if (name.endsWith('.location')) {
    return readBytes(expandHome(value)).catch((error: unknown) => {
      throw usageError(`${name}: ${describeError(error)}`);
    });
  }
  if (strictPem(value) !== null) return Buffer.from(value);
  throw usageError(`${name} must be in PEM format, with a backslash after each line but the last.`);
}

function credentialsIn(properties: Properties, path: string): Credentials {
  const given = properties.get('sasl.mechanism') ?? properties.get('sasl.mechanisms') ?? '';
  const mechanism = MECHANISMS.find((each) => each === given.toUpperCase());
  if (mechanism === undefined) {
    const found = given === '' ? 'but it is not set' : `but got "${given}"`;
    throw usageError(`${path}: sasl.mechanism must be one of ${MECHANISMS.join(', ')}, ${found}.`);
  }
  const modules = readJaas(properties.get('sasl.jaas.config') ?? '', (_, problem) => {
    throw usageError(
      `${path}: sasl.jaas.config cannot be read. ${problem} End each line but the last with a backslash.`,
    );
  });
  const jaas = optionsOf(modules);
  const [username, password] = ['username', 'password'].map((name) => jaas.get(name) ?? properties.get(`sasl.${name}`));
  if (username !== undefined && password !== undefined) return { mechanism, username, password };
  const advice = 'with a backslash after each line but the last. Alternatively, set sasl.username and sasl.password.';
  throw usageError(`${path}: sasl.jaas.config must contain username="…" and password="…", ${advice}`);
}
