/** The settings in which a container of Testcontainers or an embedded broker differs from a launcher's cluster. */

type Setting = readonly [name: string, value: string];

const OF_ALL: readonly Setting[] = [
  ['default.replication.factor', '1'],
  ['group.initial.rebalance.delay.ms', '0'],
];
/** Defaults for images before Kafka 4, which began to refuse messages that are dated over an hour ahead. */
const BEFORE_KAFKA_4: readonly Setting[] = [['log.message.timestamp.after.max.ms', '9223372036854775807']];

/**
 * `image` is a name such as `apache/kafka:3.9.2`. Only defaults follow its release, so that every newer API stays
 * usable.
 */
export function defaultsOfImage(image: string): Setting[] {
  return [...OF_ALL, ...(isBeforeKafka4(image) ? BEFORE_KAFKA_4 : [])];
}

/** Confluent's versions 5 to 7 contain Kafka 2 and 3. */
export function isBeforeKafka4(image: string): boolean {
  const major = Number(/:(\d+)(?:[.-][^/:]*)?(?:@.*)?$/.exec(image)?.[1]);
  return /cp-|-c(?:cs|e)\b/.test(image) ? major < 8 : major < 4;
}
