/** The names of the settings of Kafka's brokers, from 2.x to 4.4, and of the vendors whose images people use. */
import { BROKER_SETTINGS } from '../../broker/settings/broker-settings.js';
import { FIXED_SETTINGS } from '../../broker/settings/fixed-settings.js';
import { SHOWN_SETTINGS } from '../../broker/settings/shown-settings.js';
import { BROKER_NAMES } from '../../broker/settings/topic-defaults.js';

/** Those that can take effect, and that a misspelt name is compared with. */
export const SETTING_NAMES: readonly string[] = [
  ...Object.keys({ ...BROKER_SETTINGS, ...FIXED_SETTINGS, ...SHOWN_SETTINGS }),
  ...Object.values(BROKER_NAMES),
  ...['listeners', 'advertised.listeners', 'listener.security.protocol.map', 'controller.listener.names'],
  ...['host.name', 'port', 'advertised.host.name', 'advertised.port'],
  ...['node.id', 'broker.id', 'broker.rack', 'cluster.id', 'log.dirs', 'log.dir', 'broker.session.timeout.ms'],
  ...['auto.create.topics.enable', 'num.partitions', 'default.replication.factor', 'group.initial.rebalance.delay.ms'],
  ...['super.users', 'allow.everyone.if.no.acl.found', 'sasl.jaas.config', 'connections.max.reauth.ms'],
  ...['ssl.client.auth', 'ssl.cipher.suites', 'ssl.enabled.protocols', 'ssl.principal.mapping.rules'],
  ...['ssl.key.password', 'ssl.keystore.key', 'ssl.keystore.certificate.chain', 'ssl.truststore.certificates'],
  ...['keystore', 'truststore'].flatMap((store) =>
    ['location', 'password', 'type'].map((end) => `ssl.${store}.${end}`),
  ),
  'group.coordinator.rebalance.protocols',
];

/** No client sees a difference if these are ignored, except in how fast things happen. */
const OTHER_NAMES: readonly RegExp[] = [
  // ZooKeeper, controllers, and how brokers find each other.
  /^(zookeeper|controller|control\.plane|controlled\.shutdown|(internal\.)?metadata|inter\.broker|leader\.imbalance)\./,
  /^(security\.inter\.broker\.protocol|early\.start\.listeners|reserved\.broker\.max\.id|server\.max\.startup\.time\.ms)$/,
  /^(broker\.(heartbeat|id\.generation)|initial\.broker\.registration|unclean\.leader\.election\.interval)\./,
  // Threads, buffers and metrics of the JVM.
  /^(num\.[a-z.]*threads|background\.threads|queued\.|socket\.(send|receive|listen|connection)\.|request\.timeout\.ms)/,
  /^((kafka\.)?metrics?|telemetry|jmx|log4j|auto\.include\.jmx|security\.providers|password\.encoder|unstable)(\.|$)/,
  /\.purgatory\.|^([a-z.]+\.)?quota\.window\.|^max\.incremental\.fetch\.|^connection\.failed\./,
  // What the images of Kafka read from variables for themselves and for the JVM.
  /^((heap|gc\.log|jvm\.performance|extra)\.)?opts$|^(tools\.log4j|kraft|enable\.kraft|tls\.type|version|home|skip\.kraft)(\.|$)/,
  /^(client\.listener\.name|zookeeper|ssl\.(key|keystore|truststore)\.(filename|credentials))$/,
  // Replication, files and internal topics.
  /^(replica\.(fetch|socket|high|selector)|follower\.fetch|offsets\.(topic|commit|load|retention\.check))\./,
  /^log\.(cleaner\.(backoff|dedupe|io|threads)|flush\.(offset|scheduler|start)|dir\.failure|initial\.task)/,
  /^log\.message\.(format\.version|downconversion\.enable)$/,
  /^(transaction\.(state\.log|abort|remove)|add\.partitions\.to\.txn|producer\.id\.expiration\.check)\./,
  /^group\.(coordinator\.|consumer\.((min\.|max\.)?assignment|assignor|regex)\.)/,
  // Features that Conclave does not offer to clients.
  /^(group\.(share|streams)|share|errors\.deadletterqueue|remote|rlmm|rsm|delegation\.token|confluent)\./,
  // The listeners check those of them that protect anything.
  /^(listener\.name|sasl\.(client|kerberos|login|mechanism|oauthbearer|server))\./,
  /^ssl\.(allow|endpoint|engine|keymanager|protocol|provider|secure|trustmanager)(\.|$)/,
];

/** Whether Kafka's brokers have such a setting. `brokers.config` refuses other names. */
export function isBrokerSetting(name: string): boolean {
  return SETTING_NAMES.includes(name) || OTHER_NAMES.some((pattern) => pattern.test(name));
}
