/** More settings that user interfaces and monitors read from a broker. DescribeConfigs shows them. */

/** Kafka's numbers for the types of settings. */
export const SettingType = { boolean: 1, string: 2, int: 3, short: 4, long: 5, list: 7 } as const;
const { boolean, string, int, short, long, list } = SettingType;

/** Each with its type and Kafka's default. A value that the user has given is shown instead. */
export const SHOWN_SETTINGS: Readonly<Record<string, readonly [type: number, usual: string | null]>> = {
  'authorizer.class.name': [string, ''],
  'auto.leader.rebalance.enable': [boolean, 'true'],
  'controlled.shutdown.enable': [boolean, 'true'],
  'delete.topic.enable': [boolean, 'true'],
  'group.max.size': [int, '2147483647'],
  'inter.broker.listener.name': [string, null],
  'leader.imbalance.check.interval.seconds': [long, '300'],
  'log.cleaner.enable': [boolean, 'true'],
  'log.flush.interval.ms': [long, null],
  'log.retention.check.interval.ms': [long, '300000'],
  'log.retention.hours': [int, '168'],
  'log.retention.minutes': [int, null],
  'log.retention.ms': [long, null],
  'log.roll.hours': [int, '168'],
  'log.roll.jitter.hours': [int, '0'],
  'log.roll.jitter.ms': [long, null],
  'log.roll.ms': [long, null],
  'max.connections': [int, '2147483647'],
  'max.connections.per.ip': [int, '2147483647'],
  'num.io.threads': [int, '8'],
  'num.network.threads': [int, '3'],
  'num.replica.fetchers': [int, '1'],
  'offset.metadata.max.bytes': [int, '4096'],
  'offsets.retention.minutes': [int, '10080'],
  'offsets.topic.num.partitions': [int, '50'],
  'offsets.topic.replication.factor': [short, '3'],
  'process.roles': [list, 'broker'],
  'producer.id.expiration.ms': [int, '86400000'],
  'remote.log.storage.system.enable': [boolean, 'false'],
  'replica.fetch.max.bytes': [int, '1048576'],
  'sasl.enabled.mechanisms': [list, 'GSSAPI'],
  'transaction.state.log.min.isr': [int, '2'],
  'transaction.state.log.num.partitions': [int, '50'],
  'transaction.state.log.replication.factor': [short, '3'],
  'transactional.id.expiration.ms': [int, '604800000'],
};
