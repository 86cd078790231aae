/**
 * Turns the environment of a Kafka container into the settings of a broker, as the images of Apache, Confluent, Bitnami
 * and wurstmeister do when they start.
 */
import { namedTopic, TOPIC_FORM, type NamedTopic } from '../up/broker-config-options.js';
import { usageError } from '../errors.js';
import { readTextFile } from './text-file.js';

type Settings = Map<string, string>;

/** These are read by name, or come from the links that Kubernetes and Docker make to a service called kafka. */
const NO_SETTINGS = /^KAFKA_(CREATE_TOPICS|CLIENT_(USERS|PASSWORDS)$|SERVICE_|PORT_\d|\d+_)/;
/** Bitnami's own names for settings. */
const RENAMED: readonly (readonly [RegExp, string])[] = [
  [/^kraft\.cluster\.id$/, 'cluster.id'],
  [/^tls\.client\.auth$/, 'ssl.client.auth'],
  [/^tls\.(.+)\.client\.auth$/, 'listener.name.$1.ssl.client.auth'],
  [/^tls\.truststore\.file$/, 'ssl.truststore.location'],
  [/^certificate\.password$/, 'ssl.key.password'],
];
/** Where the images of Apache and Confluent look for the files that variables name. */
const SECRETS = '/etc/kafka/secrets';
const BITNAMI_CERTIFICATES = '/opt/bitnami/kafka/config/certs';

/** `KAFKA_CFG_X` counts before `KAFKA_X`. In a name, `_` stands for a dot, `__` for `_`, and `___` for `-`. */
export function settingsIn(environment: NodeJS.ProcessEnv): Settings {
  const settings: Settings = new Map();
  const { CLUSTER_ID: clusterId = '' } = environment;
  if (clusterId !== '') settings.set('cluster.id', clusterId);
  for (const pattern of [/^KAFKA_(?!CFG_)(.+)/, /^KAFKA_CFG_(.+)/]) {
    for (const [variable, value = ''] of Object.entries(environment)) {
      const written = pattern.exec(variable)?.[1];
      if (written === undefined || value.trim() === '' || NO_SETTINGS.test(variable) || value.startsWith('tcp://'))
        continue;
      const name = written.toLowerCase().replace(/_{1,3}/g, ({ length }) => '._-'.charAt(length - 1));
      settings.set(
        RENAMED.reduce((each, [from, to]) => each.replace(from, to), name),
        value.trim(),
      );
    }
  }
  return settings;
}

/** Adds what the images derive from other settings and from files. Rejects with a usage `CommandError`. */
export async function completeLikeImages(settings: Settings, environment: NodeJS.ProcessEnv): Promise<void> {
  addListeners(settings, environment);
  const protocols = ['listeners', 'listener.security.protocol.map'].map((name) => settings.get(name) ?? '');
  const names = Array.from((protocols[0] ?? '').matchAll(/([\w.-]+):\/\//g), ([, name = '']) => name.toUpperCase());
  const mapped = new Map(
    Array.from((protocols[1] ?? '').toUpperCase().matchAll(/([\w.-]+)\s*:\s*(\w+)/g), ([, name, protocol]) => [
      name,
      protocol,
    ]),
  );
  const used = names.map((name) => mapped.get(name) ?? name);
  if (used.some((protocol) => protocol.endsWith('SSL'))) await addCertificates(settings);
  if (used.some((protocol) => protocol.startsWith('SASL'))) await addUsers(settings, environment);
}

/** A container's clients are outside of it, so the images listen on all interfaces. */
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

async function addCertificates(settings: Settings): Promise<void> {
  for (const store of ['keystore', 'truststore']) {
    const file = take(settings, `ssl.${store}.filename`);
    if (file !== undefined) addDefault(settings, `ssl.${store}.location`, `${SECRETS}/${file}`);
  }
  for (const secret of ['key', 'keystore']) {
    const file = take(settings, `ssl.${secret}.credentials`);
    if (file !== undefined) settings.set(`ssl.${secret}.password`, (await readTextFile(`${SECRETS}/${file}`)).trim());
  }
  const type = take(settings, 'tls.type')?.toLowerCase();
  if (type === undefined) return;
  addDefault(settings, 'ssl.client.auth', 'required');
  addDefault(settings, 'ssl.truststore.location', `${BITNAMI_CERTIFICATES}/kafka.truststore.${type}`);
  if (settings.has('ssl.keystore.location') || settings.has('ssl.keystore.key')) return;
  if (type !== 'pem') settings.set('ssl.keystore.location', `${BITNAMI_CERTIFICATES}/kafka.keystore.jks`);
  else {
    settings.set('ssl.keystore.key', await readTextFile(`${BITNAMI_CERTIFICATES}/kafka.keystore.key`));
    settings.set('ssl.keystore.certificate.chain', await readTextFile(`${BITNAMI_CERTIFICATES}/kafka.keystore.pem`));
  }
}

const QUOTED = /"(?:\\.|[^"\\])*"/.source;
const JAAS_COMMENT = new RegExp(`(${QUOTED})|//.*|/\\*[^]*?\\*/`, 'g');
const JAAS_SECTION = new RegExp(`(?<![\\w.-])(?:([\\w.-]+)\\.)?KafkaServer\\s*\\{((?:${QUOTED}|[^"}])*)\\}`, 'g');

/** The users are in a JAAS file that `KAFKA_OPTS` names, or in Bitnami's two lists. */
async function addUsers(settings: Settings, environment: NodeJS.ProcessEnv): Promise<void> {
  const path = /-Djava\.security\.auth\.login\.config==?["']?([^\s"']+)/.exec(settings.get('opts') ?? '')?.[1];
  if (path !== undefined) {
    settings.delete('opts');
    for (const [, listener, section = ''] of (await readTextFile(path))
      .replace(JAAS_COMMENT, '$1')
      .matchAll(JAAS_SECTION)) {
      addDefault(settings, `${listener === undefined ? '' : `listener.name.${listener}.`}sasl.jaas.config`, section);
    }
  }
  const listOf = (variable: string): string[] => (environment[variable] ?? '').split(/[,;\s]+/).filter(Boolean);
  const [users, passwords] = [listOf('KAFKA_CLIENT_USERS'), listOf('KAFKA_CLIENT_PASSWORDS')];
  if (users.length !== passwords.length)
    throw usageError('KAFKA_CLIENT_PASSWORDS must have a password for each of KAFKA_CLIENT_USERS');
  if (users.length === 0) return;
  addDefault(
    settings,
    'sasl.jaas.config',
    users.map((user, index) => `user_${user}=${JSON.stringify(passwords[index])}`).join(' '),
  );
  addDefault(settings, 'sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512');
}

/** Throws a usage `CommandError`. */
export function topicsIn(environment: NodeJS.ProcessEnv): NamedTopic[] {
  const { KAFKA_CREATE_TOPICS: list = '', KAFKA_CREATE_TOPICS_SEPARATOR: separator = '' } = environment;
  // People write a line break as the shell does.
  const texts = list.split(separator.replace(/^\$*'\\n'$/, '\n') || /[,\n]/).flatMap((text) => text.trim() || []);
  return texts.map((text) => {
    const topic = namedTopic(text);
    if (topic !== null) return topic;
    throw usageError(
      `KAFKA_CREATE_TOPICS must be a list of ${TOPIC_FORM}, and has ${JSON.stringify(text.slice(0, 100))}`,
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
