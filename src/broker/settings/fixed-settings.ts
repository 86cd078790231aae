/** The settings of Kafka's brokers that would change results, and that have only Kafka's default here. */

const UNLIMITED = '2147483647';

/** Each with its value. Null: it cannot be set. */
export const FIXED_SETTINGS: Readonly<Record<string, string | null>> = {
  'alter.config.policy.class.name': null,
  'client.quota.callback.class': null,
  'config.providers': null,
  'cordoned.log.dirs': null,
  'create.topic.policy.class.name': null,
  'delegation.token.master.key': null,
  'delegation.token.secret.key': null,
  'group.consumer.assignors': 'uniform,range',
  'group.consumer.max.size': UNLIMITED,
  'group.consumer.migration.policy': 'bidirectional',
  'group.max.size': UNLIMITED,
  'log.cleaner.enable': 'true',
  'max.connection.creation.rate': UNLIMITED,
  'max.connections': UNLIMITED,
  'max.connections.per.ip': UNLIMITED,
  'max.connections.per.ip.overrides': null,
  'max.request.partition.size.limit': '2000',
  'offset.metadata.max.bytes': '4096',
  'offsets.retention.minutes': '10080',
  'principal.builder.class': 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
  'producer.id.expiration.ms': '86400000',
  'quota.consumer.default': null,
  'quota.producer.default': null,
  'remote.log.storage.system.enable': 'false',
  'transaction.partition.verification.enable': 'true',
  'transaction.two.phase.commit.enable': 'false',
  'transactional.id.expiration.ms': '604800000',
};

/** Another value makes a difference only where a partition can have several replicas. */
export const FIXED_FOR_SEVERAL_BROKERS: Readonly<Record<string, string>> = {
  'auto.leader.rebalance.enable': 'true',
  'unclean.leader.election.enable': 'false',
};
