/** `connectKafka()`: the test helpers for a Kafka cluster that runs elsewhere. This file reads the options. */
import { createSecureContext } from 'node:tls';
import { types } from 'node:util';
import { invalid } from '../../../base/errors/errors.ts';
import type { Credentials } from '../../../kafka/client/authentication.ts';
import type { TlsOptions } from '../../../kafka/client/connection.ts';
import { refuseUnknown } from '../../../base/input/known-names.ts';
import { readFlag, readOptions, type Wait } from '../../../consensus/client/options.ts';
import { callerDeadline } from '../../../consensus/client/waiting.ts';
import { causeOf } from '../../../base/errors/system-errors.ts';
import type { KafkaHelpers } from '../cluster.ts';
import { readRegistryUrl } from './other-registry.ts';
import { createTopic } from './topic-handle.ts';

export interface KafkaOptions extends Wait {
  /** `host:port` of some brokers, as an array or a comma-separated string. */
  bootstrapServers: string | readonly string[];
  /** `true`: trusts the authorities that Node trusts. Default: false. */
  tls?: boolean | KafkaTlsOptions;
  sasl?: KafkaSaslOptions;
  /** For messages with schemas. It may contain a user and a password. */
  schemaRegistryUrl?: string | undefined;
  /** The connection timeout, and the default timeout of all later calls. Default: 30 s. */
  timeoutMs?: number;
}

/** Certificates and keys are PEM. */
export interface KafkaTlsOptions {
  /** The brokers' certificates, or those of any CA in their chain. */
  ca?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined;
  /** For brokers that ask clients for a certificate. */
  cert?: string | Uint8Array;
  key?: string | Uint8Array;
  passphrase?: string;
  /** `false`: accepts any certificate. Default: true. */
  rejectUnauthorized?: boolean;
}

export interface KafkaSaslOptions {
  /** Default: 'PLAIN'. */
  mechanism?: Credentials['mechanism'] | Lowercase<Credentials['mechanism']>;
  username: string;
  password: string;
}

export interface ConnectedKafka extends KafkaHelpers, AsyncDisposable {
  /** The addresses that were given, as an array. */
  readonly bootstrapServers: string[];
  /** Calls in progress reject with `Stopped`. Without calls, the connections do not keep the process alive. */
  close(): Promise<void>;
}

const TIMEOUT_MS = 30_000;
const OPTIONS = ['bootstrapServers', 'tls', 'sasl', 'schemaRegistryUrl'];
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/**
 * Resolves once the cluster has responded. Rejects at once with `BrokerNotFound` if it cannot be reached, and with
 * `InvalidArgument` if authentication fails.
 */
export async function connectKafka(options: KafkaOptions): Promise<ConnectedKafka> {
  const given = readOptions(options, OPTIONS);
  const servers = readServers(given['bootstrapServers']);
  const security = { tls: readTls(given['tls']), credentials: readSasl(given['sasl']) };
  const registryUrl = readRegistryUrl(given['schemaRegistryUrl']);
  const deadline = callerDeadline(options, TIMEOUT_MS, `a response from ${servers.join(',')}`, OPTIONS);
  const timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
  const [{ connectOtherCluster: reachOtherCluster }, waits] = await Promise.all([
    import('./other-cluster.ts'),
    import('../waits/group-waits.ts'),
  ]);
  const cluster = await reachOtherCluster({ servers, ...security, registryUrl }, timeoutMs, deadline);
  const close = (): Promise<void> => {
    cluster.close();
    return Promise.resolve();
  };
  return {
    bootstrapServers: [...servers],
    topic: (name, ...more: unknown[]) => createTopic(cluster, name, more),
    waitForGroup: (groupId, wait) => waits.waitForGroup(cluster, groupId, wait),
    waitForConsumers: (groupId, wait) => waits.waitForConsumers(cluster, groupId, wait),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Also takes the form of listeners, `PLAINTEXT://host:9092`, as Kafka's clients do. */
function readServers(given: unknown): string[] {
  const texts: unknown[] = Array.isArray(given) ? given : [given];
  const isText = texts.every((text) => typeof text === 'string');
  const servers = isText ? texts.flatMap((text) => text.split(/[\s,]+/)).filter((server) => server !== '') : [];
  if (servers.length === 0) throw invalid("bootstrapServers must name brokers, such as 'localhost:9092'.");
  return servers.map((server) => {
    const [, address, port] = /^(?:(?!https?:)[\w-]+:\/\/)?((?:\[[\w:.%]+\]|[\w.-]+):(\d{1,5}))$/i.exec(server) ?? [];
    if (address !== undefined && Number(port) >= 1 && Number(port) <= 65_535) return address;
    // Hide any user and password in the address.
    const shown = JSON.stringify(server.replace(/^.*@/, '…@'));
    throw invalid(`bootstrapServers: ${shown} must be the host and port of a broker, such as localhost:9092.`);
  });
}

function readTls(given: unknown): TlsOptions | null {
  if (given === undefined || given === false) return null;
  if (given === true) return {};
  if (typeof given !== 'object' || given === null) throw invalid('tls must be true, or an object such as { ca }.');
  refuseUnknown(given, ['ca', 'cert', 'key', 'passphrase', 'rejectUnauthorized'], 'tls option');
  const { ca, cert, key } = given as KafkaTlsOptions;
  for (const [name, texts] of Object.entries({ ca, cert, key })) {
    if (texts !== undefined && ![texts].flat().every(isPem)) throw invalid(`tls.${name} must be PEM, not a file name.`);
  }
  if ((cert === undefined) !== (key === undefined)) throw invalid('tls needs both cert and key, or neither.');
  const options = { ...given, rejectUnauthorized: readFlag(given, 'rejectUnauthorized', true) };
  try {
    createSecureContext(options as TlsOptions);
  } catch (error) {
    throw invalid(`The TLS certificate, its key or the passphrase is invalid: ${causeOf(error)}`);
  }
  return options;
}

function isPem(text: unknown): boolean {
  return (typeof text === 'string' || types.isUint8Array(text)) && Buffer.from(text).includes('-----BEGIN ');
}

function readSasl(given: unknown): Credentials | null {
  if (given === undefined) return null;
  if (typeof given !== 'object' || given === null) throw invalid('sasl must be { mechanism, username, password }.');
  refuseUnknown(given, ['mechanism', 'username', 'password'], 'sasl option');
  const { mechanism: name = 'PLAIN', username, password } = given as Readonly<Record<string, unknown>>;
  const mechanism = MECHANISMS.find((each) => typeof name === 'string' && each === name.toUpperCase());
  if (mechanism === undefined) throw invalid(`sasl.mechanism must be one of ${MECHANISMS.join(', ')}.`);
  if (typeof username === 'string' && typeof password === 'string') return { mechanism, username, password };
  throw invalid('sasl.username and sasl.password must be strings.');
}
