/**
 * The limits for the content of operations. They are part of the format, since every node must refuse the same
 * operations.
 */

/** Kafka's broker ids are int32. Here 0 means "none". */
export const MAX_BROKER_ID = 2_147_483_647;
/** Brokers whose heartbeats one operation may record. */
export const MAX_BROKERS_PER_OPERATION = 10_000;
export const MAX_ADDRESS_LENGTH = 261;
export const MAX_RACK_LENGTH = 255;
/** Kafka uses UUIDs. Here any string works. */
export const MAX_INCARNATION_ID_LENGTH = 255;
/** The maximum for Kafka's topic names. */
export const MAX_NAME_LENGTH = 249;
export const MAX_PARTITIONS_PER_TOPIC = 100_000;
/** Kafka's factor is an int16. */
export const MAX_REPLICATION_FACTOR = 32_767;
/** The limit for a leader epoch that an operator sets. It leaves enough room for all later elections. */
export const MAX_REQUESTED_EPOCH = 2 ** 51;
/** Kafka's leader epochs are int32. */
export const MAX_LEADER_EPOCH = 2_147_483_647;
/** The highest epoch that a request can set. Higher ones are reduced to it. */
export const MAX_GIVEN_EPOCH = 2 ** 30;
/** Higher epochs cannot result from elections. */
export const MAX_STORED_EPOCH = 2 ** 52;
/**
 * Partitions for which one operation may elect leaders or change replicas. KRaft writes at most this many for one call.
 */
export const MAX_CHANGES_PER_OPERATION = 10_000;
/** Random numbers are seeded with 32 bits. */
export const MAX_PLACEMENT_SEED = 0xffff_ffff;
/** The limit for partitions times replication factor in one operation. */
export const MAX_REPLICAS_PER_OPERATION = 1_000_000;
/** Kafka's controller writes at most this many records for one request. */
export const MAX_TOPICS_PER_OPERATION = 10_000;
export const MAX_SETTING_LENGTH = 32_767;

/** The limit for ids and names in a group: the maximum string length in Kafka's protocol. */
export const MAX_GROUP_NAME_LENGTH = 32_767;
/** Kafka's group.max.size, which is unlimited by default. Here a change of one member copies the list of all. */
export const MAX_GROUP_MEMBERS = 10_000;
/** The limit for a streams group's topology, since each heartbeat derives the task count of every subtopology. */
export const MAX_SUBTOPOLOGIES = 1_000;
/** Kafka's generations are int32. */
export const MAX_GENERATION = 2_147_483_647;
/**
 * Kafka's group.max.session.timeout.ms. Kafka's minimum of 6,000 reduces the number of heartbeats for its brokers. Here
 * members may live in the same process, and tests need short sessions.
 */
export const MIN_SESSION_TIMEOUT_MS = 10;
export const MAX_SESSION_TIMEOUT_MS = 1_800_000;
/** Broker settings can raise the maximum session timeout up to this value. */
export const LONGEST_SESSION_MS = 2_147_483_647;
/** An int32 in Kafka. */
export const MAX_REBALANCE_TIMEOUT_MS = 2_147_483_647;
/** The maximum length of a topic subscription regex. */
export const MAX_PATTERN_LENGTH = 4_096;
/** Partitions that the server assigns in one operation. A user's own leader may assign more. */
export const MAX_ASSIGNED_PARTITIONS = 200_000;
export const MAX_OFFSETS_PER_COMMIT = 100_000;
/** Kafka's offset.metadata.max.bytes, in characters. */
export const MAX_OFFSET_METADATA_LENGTH = 4_096;
/** `offset.metadata.max.bytes` can be raised up to the maximum string length in Kafka's protocol. */
export const LONGEST_OFFSET_METADATA = 32_767;
/** The default of offsets.retention.minutes: one week. */
export const OFFSETS_RETENTION_MS = 604_800_000;
/** Kafka limits a transactional id only by the protocol's string length. Here control characters are refused too. */
export const MAX_TRANSACTIONAL_ID_LENGTH = 255;
export const MAX_TRANSACTIONS = 100_000;
/** The default of transactional.id.expiration.ms: one week. */
export const TRANSACTION_RETENTION_MS = 604_800_000;
export const MAX_PARTITIONS_PER_TRANSACTION = 100_000;
/** Kafka's transaction.max.timeout.ms: 15 minutes. */
export const MAX_TRANSACTION_TIMEOUT_MS = 900_000;
/** Kafka's epochs are int16. */
export const MAX_PRODUCER_EPOCH = 32_767;
/** The maximum partition count of `__consumer_offsets`. */
export const MAX_OFFSETS_PARTITIONS = 1_000;

export const MAX_SETTINGS_PER_RESOURCE = 1_000;
