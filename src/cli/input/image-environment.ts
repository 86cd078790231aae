/**
 * Turns the environment of a Kafka container into the settings of a broker, as the images of Apache, Confluent, Bitnami
 * and wurstmeister do when they start.
 */
import { existsSync } from 'node:fs';
import { namedTopic, TOPIC_FORM, type NamedTopic } from '../up/broker-config-options.ts';
import { describeError, usageError } from '../errors.ts';
import { loginsInJaasFile, loginsOfBitnami, settingFor } from './image-users.ts';
import { propertyValue } from './properties-file.ts';
import { readTextFile } from './text-file.ts';

type Settings = Map<string, string>;

/** `typed` holds the names of the settings from `--set`, which take precedence over everything derived here. */
interface Completion {
  readonly environment: NodeJS.ProcessEnv;
  readonly typed: ReadonlySet<string>;
  readonly warn: (line: string) => void;
}

/**
 * Variables that are not broker settings: they are read by name, or come from Kubernetes and Docker links to a service
 * called kafka.
 */
const NO_SETTINGS =
  /^KAFKA_(CREATE_TOPICS|(CLIENT_(USERS|PASSWORDS)|(INTER_)?BROKER_(USER|PASSWORD)|MOUNTED_CONF_DIR)$|SERVICE_|PORT_\d|\d+_)/;
/** Bitnami's own names for settings. */
const RENAMED: readonly (readonly [RegExp, string])[] = [
  [/^kraft\.cluster\.id$/, 'cluster.id'],
  [/^tls\.client\.auth$/, 'ssl.client.auth'],
  [/^tls\.(.+)\.client\.auth$/, 'listener.name.$1.ssl.client.auth'],
  [/^tls\.truststore\.file$/, 'ssl.truststore.location'],
  [/^certificate\.password$/, 'ssl.key.password'],
  [/^logs\.dirs$/, 'log.dirs'],
  [/^segment\.bytes$/, 'log.segment.bytes'],
  [/^max\.message\.bytes$/, 'message.max.bytes'],
  [/^listener\.name\.sasl\.(ssl|plaintext)\./, 'listener.name.sasl_$1.'],
];
/**
 * Variables that override their `KAFKA_CFG_` equivalents in Bitnami's image. Settings without an effect here are left
 * out.
 */
const BEFORE_CFG =
  /^KAFKA_((ADVERTISED_)?LISTENERS|(BROKER|NODE)_ID|CONTROLLER_QUORUM_VOTERS|PROCESS_ROLES|DEFAULT_REPLICATION_FACTOR|(DELETE_TOPIC|AUTO_CREATE_TOPICS)_ENABLE|INTER_BROKER_LISTENER_NAME|LISTENER_SECURITY_PROTOCOL_MAP|LOG_(DIRS|FLUSH_INTERVAL_(MESSAGES|MS)|RETENTION_(BYTES|HOURS)|SEGMENT_BYTES)|MESSAGE_MAX_BYTES|NUM_PARTITIONS|SOCKET_REQUEST_MAX_BYTES)$/;
const OLD_NAMES = /^KAFKA_(LOGS_DIRS|SEGMENT_BYTES|MAX_MESSAGE_BYTES)$/;
/** With `_FILE` after them, these variables name a file whose content replaces their value in Bitnami's image. */
const FROM_FILE =
  /^(KAFKA_((KRAFT_)?CLUSTER_ID|CFG_SASL_ENABLED_MECHANISMS|(HEAP_)?OPTS|(INTER_BROKER|CONTROLLER|ZOOKEEPER)_(USER|PASSWORD)|CERTIFICATE_PASSWORD|TLS_(TRUSTSTORE_FILE|TYPE|CLIENT_AUTH)|CLIENT_(USERS|PASSWORDS|LISTENER_NAME)|MOUNTED_CONF_DIR))_FILE$/;
/** Where the images of Apache and Confluent look for the files that variables name. */
const SECRETS = '/etc/kafka/secrets';
const STORE_SECRETS = ['key', 'keystore', 'truststore'];
const BITNAMI_CERTIFICATES = '/opt/bitnami/kafka/config/certs';

/**
 * Replaces Bitnami's `_FILE` variables by what they stand for. Unlike the image, it refuses a file that it cannot read,
 * since a default password could take its place.
 */
export async function withFileVariables(environment: NodeJS.ProcessEnv): Promise<NodeJS.ProcessEnv> {
  const read = Object.fromEntries(Object.entries(environment).filter(([name]) => !FROM_FILE.test(name)));
  for (const [name, path = ''] of Object.entries(environment)) {
    const variable = FROM_FILE.exec(name)?.[1];
    if (variable === undefined || path.trim() === '') continue;
    try {
      read[variable] = (await readTextFile(path.trim())).trim();
    } catch (error) {
      throw usageError(`${describeError(error)} Provide that file, or remove ${name}.`);
    }
  }
  return read;
}

/**
 * In a name, `_` stands for a dot, `__` for `_`, and `___` for `-`. The images write each value unchanged into a
 * properties file, so its escapes count.
 */
export function settingsIn(environment: NodeJS.ProcessEnv): Settings {
  const isBitnami = Object.keys(environment).some((variable) => variable.startsWith('KAFKA_CFG_'));
  const settings: Settings = new Map();
  const variables = Object.entries(environment).sort(([a], [b]) => rankOf(a, isBitnami) - rankOf(b, isBitnami));
  for (const [variable, value = ''] of variables) {
    const written = /^(?:KAFKA_(?:CFG_)?|(?=CLUSTER_ID$))(.+)/.exec(variable)?.[1];
    if (written === undefined || value.trim() === '' || NO_SETTINGS.test(variable) || value.startsWith('tcp://'))
      continue;
    const name = written.toLowerCase().replace(/_{1,3}/g, ({ length }) => '._-'.charAt(length - 1));
    settings.set(
      RENAMED.reduce((each, [from, to]) => each.replace(from, to), name),
      variable === 'KAFKA_OPTS' ? value.trim() : propertyValue(value, variable),
    );
  }
  chooseSecrets(settings);
  return settings;
}

/** If two variables name the same setting, the one with the higher rank wins. */
function rankOf(variable: string, isBitnami: boolean): number {
  // Only the images of Apache and Confluent know this variable.
  if (variable === 'CLUSTER_ID') return isBitnami ? 0 : 5;
  if (variable === 'KAFKA_KRAFT_CLUSTER_ID') return 1;
  if (BEFORE_CFG.test(variable)) return 5;
  if (OLD_NAMES.test(variable)) return 4;
  return variable.startsWith('KAFKA_CFG_') ? 3 : 2;
}

/** The images of Apache and Confluent prefer the files in their folder only if an advertised name ends with SSL. */
function chooseSecrets(settings: Settings): void {
  const prefersFiles = settings.get('advertised.listeners')?.includes('SSL://') === true;
  for (const store of ['keystore', 'truststore']) {
    const file = take(settings, `ssl.${store}.filename`);
    const location = `ssl.${store}.location`;
    if (file !== undefined && (prefersFiles || !settings.has(location))) settings.set(location, `${SECRETS}/${file}`);
  }
  for (const secret of prefersFiles ? [] : STORE_SECRETS) {
    if (settings.has(`ssl.${secret}.password`)) settings.delete(`ssl.${secret}.credentials`);
  }
}

/** Adds what the images derive from other settings and from files. Rejects with a usage `CommandError`. */
export async function completeLikeImages(settings: Settings, completion: Completion): Promise<void> {
  addListeners(settings, completion.environment);
  const protocols = ['listeners', 'listener.security.protocol.map'].map((name) => settings.get(name) ?? '');
  const names = Array.from((protocols[0] ?? '').matchAll(/([\w.-]+):\/\//g), ([, name = '']) => name.toUpperCase());
  const mapped = new Map(
    Array.from((protocols[1] ?? '').toUpperCase().matchAll(/([\w.-]+)\s*:\s*(\w+)/g), ([, name, protocol]) => [
      name,
      protocol,
    ]),
  );
  if (names.some((name) => (mapped.get(name) ?? name).endsWith('SSL'))) await addCertificates(settings, completion);
  const withSasl = names.filter((name) => (mapped.get(name) ?? name).startsWith('SASL'));
  if (withSasl.length > 0) await addUsers(settings, withSasl, completion);
}

/** Adds the default listeners. The images listen on all interfaces, since a container's clients are outside of it. */
function addListeners(settings: Settings, environment: NodeJS.ProcessEnv): void {
  if (settings.has('listeners')) return;
  const advertised = settings.get('advertised.listeners');
  // Bitnami's image keeps Kafka's default.
  const keepsPort = 'KAFKA_CFG_ADVERTISED_LISTENERS' in environment && /^PLAINTEXT:[^,]*$/i.test(advertised ?? '');
  if (advertised !== undefined && !keepsPort) {
    settings.set('listeners', advertised.replace(/:\/\/[^,]*:/g, '://:'));
  } else if (keepsPort || settings.has('advertised.host.name')) {
    settings.set('listeners', `PLAINTEXT://${settings.get('host.name') ?? ''}:${settings.get('port') ?? 9092}`);
    for (const name of ['host.name', 'port']) settings.delete(name);
  }
}

async function addPasswords(settings: Settings, { environment, typed }: Completion): Promise<void> {
  for (const secret of STORE_SECRETS) {
    const file = take(settings, `ssl.${secret}.credentials`);
    const password = `ssl.${secret}.password`;
    if (file === undefined || typed.has(password)) continue;
    // The images read this file only if they ask clients for certificates.
    if (secret === 'truststore' && !existsSync(`${SECRETS}/${file}`)) continue;
    settings.set(password, propertyValue(await readTextFile(`${SECRETS}/${file}`), file));
  }
  const type = settings.get('tls.type')?.toLowerCase();
  // Bitnami's image has one password for the key and both stores.
  const shared = ['', '_FILE'].some((end) => `KAFKA_CERTIFICATE_PASSWORD${end}` in environment) && type !== 'pem';
  const password = shared ? settings.get('ssl.key.password') : undefined;
  if (password !== undefined)
    for (const secret of STORE_SECRETS) addDefault(settings, `ssl.${secret}.password`, password);
}

async function addCertificates(settings: Settings, completion: Completion): Promise<void> {
  const { environment } = completion;
  await addPasswords(settings, completion);
  const type = take(settings, 'tls.type')?.toLowerCase();
  if (type === undefined) return;
  const mounted = `${environment['KAFKA_MOUNTED_CONF_DIR'] ?? '/bitnami/kafka/config'}/certs`;
  const pathOf = (file: string): string =>
    `${existsSync(`${mounted}/${file}`) ? mounted : BITNAMI_CERTIFICATES}/${file}`;
  addDefault(settings, 'ssl.client.auth', 'required');
  addDefault(settings, 'ssl.truststore.location', pathOf(`kafka.truststore.${type}`));
  if (settings.has('ssl.keystore.location') || settings.has('ssl.keystore.key')) return;
  if (type !== 'pem') settings.set('ssl.keystore.location', pathOf('kafka.keystore.jks'));
  else {
    settings.set('ssl.keystore.key', await readTextFile(pathOf('kafka.keystore.key')));
    settings.set('ssl.keystore.certificate.chain', await readTextFile(pathOf('kafka.keystore.pem')));
  }
}

/** `listeners` holds the names of the SASL listeners. If a user has two passwords, the one added later wins. */
async function addUsers(settings: Settings, listeners: readonly string[], completion: Completion): Promise<void> {
  const add = (name: string, options: string): void => {
    if (options !== '' && !completion.typed.has(name)) settings.set(name, `${settings.get(name) ?? ''}\n${options}`);
  };
  const inFile = await loginsInJaasFile(settings.get('opts') ?? '');
  if (inFile !== null) settings.delete('opts');
  for (const [name, options] of inFile ?? []) add(name, options);
  const { shared, betweenBrokers } = loginsOfBitnami(completion.environment, settings, completion.warn);
  add(settingFor(), shared);
  const internal = (settings.get('inter.broker.listener.name') ?? 'INTERNAL').toUpperCase();
  const own = listeners.includes(internal) ? betweenBrokers : '';
  if (own !== '') {
    addDefault(settings, settingFor(internal), settings.get(settingFor()) ?? '');
    add(settingFor(internal), own);
  }
  if (shared + own !== '') addDefault(settings, 'sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512');
}

/** Throws a usage `CommandError`. */
export function topicsIn(environment: NodeJS.ProcessEnv): NamedTopic[] {
  const { KAFKA_CREATE_TOPICS: list = '', KAFKA_CREATE_TOPICS_SEPARATOR: separator = '' } = environment;
  // Users write a line break in shell syntax, as `$'\n'`.
  const texts = list.split(separator.replace(/^\$*'\\n'$/, '\n') || /[,\n]/).flatMap((text) => text.trim() || []);
  return texts.map((text) => {
    const topic = namedTopic(text);
    if (topic !== null) return topic;
    throw usageError(
      `KAFKA_CREATE_TOPICS must be a list of ${TOPIC_FORM}, but contains ${JSON.stringify(text.slice(0, 100))}.`,
    );
  });
}

function take(settings: Settings, name: string): string | undefined {
  const value = settings.get(name);
  settings.delete(name);
  return value;
}

function addDefault(settings: Settings, name: string, value: string): void {
  if (!settings.has(name)) settings.set(name, value);
}
