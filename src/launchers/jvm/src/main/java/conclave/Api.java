// Code generated from the table of the HTTP API by npm run generate. DO NOT EDIT.
package conclave;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The test helpers of a cluster, with their options and results. */
public final class Api {
  private Api() {}

  public record NodeStatus(int id, String role, boolean voter, boolean paused, String stopReason, long term, Integer leader, long commitIndex, long appliedIndex, long firstLogIndex, long lastLogIndex, long snapshotIndex) {}

  public record LinkStatus(List<Integer> ends, String state, long delivered, long dropped, long reconnects, String lastError) {}

  /**
   * A result of a call.
   *
   * @param healthy Of the Raft nodes and their links.
   */
  public record ClusterStatus(Integer leader, long term, boolean healthy, List<String> problems, List<String> brokerProblems, List<NodeStatus> nodes, List<LinkStatus> links) {}

  /**
   * A result of a call.
   *
   * @param busy Who was still busy when the wait ran out.
   */
  public record Cleared(List<String> busy) {}

  public record Finding(String rule, String clientId, String message) {}

  /**
   * A result of a call.
   *
   * @param at Milliseconds since 1970.
   */
  public record ClientError(long at, int broker, String kind, String api, String error, String message, String topic, Integer partition, String group, int count) {}

  /**
   * A result of a call.
   *
   * @param connectedAt Milliseconds since 1970.
   * @param leftAt Milliseconds since 1970.
   */
  public record ClientInfo(String clientId, String host, String listener, String principal, Map<String, String> software, List<Map<String, Integer>> connections, long connectedAt, Long leftAt, Map<String, Object> lastRequest, List<String> writes, List<String> reads, List<String> groups, List<ClientError> errors, List<String> roles) {}

  public record AccessControl(boolean isEnabled, List<String> superUsers, boolean allowsEveryoneIfNoAclFound, List<Map<String, String>> acls) {}

  /**
   * A result of a call.
   *
   * @param isNew False: the subject had this version already.
   */
  public record RegisteredSchema(String subject, int version, int id, String schemaType, boolean isNew) {}

  public record CheckedSchema(String subject, boolean isCompatible, List<String> reasons, boolean hasVersions) {}

  /**
   * A result of a call.
   *
   * @param createdAt Milliseconds since 1970.
   * @param modifiedAt Milliseconds since 1970.
   */
  public record TopicInfo(String name, String id, int numPartitions, int replicationFactor, Map<String, Object> config, long createdAt, long modifiedAt) {}

  /**
   * A result of a call.
   *
   * @param leader 0: it has none.
   * @param createdAt Milliseconds since 1970.
   * @param modifiedAt Milliseconds since 1970.
   */
  public record PartitionInfo(String topic, int partition, int leader, List<Integer> replicas, List<Integer> isr, List<Integer> offlineReplicas, int leaderEpoch, int partitionEpoch, List<Integer> addingReplicas, List<Integer> removingReplicas, long createdAt, long modifiedAt) {}

  /**
   * A result of a call.
   *
   * @param waiting The messages in its partitions without a committed offset.
   */
  public record ConsumerGroup(String groupId, String state, String protocolType, String type, Integer assignmentEpoch, int members, Long lag, Long waiting) {}

  /**
   * A result of a call.
   *
   * @param offset Null: the group has not committed one.
   * @param unread The messages after the committed offset, or all without one.
   * @param member The id of the member that reads it.
   */
  public record GroupPartition(String topic, int partition, Long offset, Long endOffset, Long unread, String member) {}

  /**
   * A result of a call.
   *
   * @param group With its state and members.
   */
  public record DescribedGroup(Map<String, Object> group, List<GroupPartition> partitions, Long lag, Long waiting) {}

  /**
   * A result of a call.
   *
   * @param at Milliseconds since 1970.
   */
  public record RebalanceCause(String kind, String message, long at, String memberId, String instanceId, String clientId, String clientReason) {}

  /**
   * A result of a call.
   *
   * @param at Milliseconds since 1970.
   */
  public record Rebalance(long at, Long durationMs, String protocol, int generation, int members, List<String> memberIds, List<RebalanceCause> causes) {}

  public record MovedOffset(String topic, int partition, Long previous, long offset) {}

  public record DescribedBroker(int id, String addr, String rack, String status, String state) {}

  public record Written(int partition, long offset) {}

  public record Follower(int broker, boolean inSync, Double afterMs) {}

  public record Copies(int leader, Double committedAfterMs, List<Follower> followers) {}

  public record TracedMessage(int partition, long offset, Copies copies) {}

  /**
   * A result of a call.
   *
   * @param timestamp Milliseconds since 1970.
   * @param headers The last value of each.
   * @param rawHeaders All values of each.
   * @param decodedKey With 'schema': the JSON of a key that names one.
   * @param undecodable With 'schema': why the value was not decoded.
   * @param schemaType With 'schema': AVRO, PROTOBUF or JSON, for a decoded value.
   * @param keySchemaType The same for a decoded key.
   */
  public record Message(int partition, long offset, long timestamp, String key, String value, Map<String, String> headers, byte[] rawKey, byte[] rawValue, Map<String, List<byte[]>> rawHeaders, String decodedKey, String undecodable, String schemaType, String keySchemaType) {}

  /**
   * A result of a call.
   *
   * @param lastStable From this offset on, an open transaction holds messages back.
   */
  public record PartitionOffsets(int partition, long start, long end, Long lastStable) {}

  public record BrokerSetting(String key, String value, String source, boolean isIgnored) {}

  /**
   * A result of a call.
   *
   * @param address The host and port that the listener advertises to clients.
   * @param boundAddress The host and port on which it listens.
   */
  public record BrokerListener(String name, String protocol, String address, String boundAddress) {}

  public record BrokerLinkStatus(List<Integer> ends, boolean isCut, int delayMs) {}

  public record CaughtPartition(String topic, int partition, Long offset, int count) {}

  /**
   * A result of a call.
   *
   * @param at Milliseconds since 1970.
   */
  public record CaughtRequest(long at, int broker, String api, int version, String clientId, String connection, String listener, Map<String, Object> request, List<CaughtPartition> partitions) {}

  /**
   * A result of a call.
   *
   * @param at Milliseconds since 1970.
   */
  public record RegistryCall(long at, String method, String path) {}

  /**
   * A result of a call.
   *
   * @param at Milliseconds since 1970.
   * @param answeredAt Milliseconds since 1970.
   * @param fault The id of the fault that hit it.
   */
  public record ClientRequest(long at, int broker, String api, int version, String clientId, String connection, String listener, Map<String, Object> request, Map<String, Object> answer, long answeredAt, Integer fault, boolean closed, String error, List<Map<String, Object>> batches, List<Map<String, Object>> delivered, List<Map<String, Object>> shared, List<Map<String, Object>> commits) {}

  public static final class ClusterOptions extends Options {
    /** How many brokers. Default: 3. */
    public ClusterOptions brokers(int value) { set("brokers", value); return this; }
    /** The brokers refuse what Apache Kafka refuses. Default: true. */
    public ClusterOptions strict(boolean value) { set("strict", value); return this; }
    /** Also runs a schema registry. */
    public ClusterOptions schemaRegistry(boolean value) { set("schemaRegistry", value); return this; }
    /** A folder of schemas, which a registry then has in every test. */
    public ClusterOptions schemas(String value) { set("schemas", value); return this; }
    /** The topics that every test has. Each is NAME[:PARTITIONS[:REPLICAS]]. */
    public ClusterOptions topics(String... value) { set("topics", List.of(value)); return this; }
    /** Settings of the brokers, under Kafka's names. */
    public ClusterOptions settings(Map<String, ?> value) { set("settings", value); return this; }
    /** Further flags of conclave run. */
    public ClusterOptions arguments(String... value) { set("arguments", List.of(value)); return this; }
    /** How the cluster is emptied. With clear, a service can stay connected. Default: reset. */
    public ClusterOptions betweenTests(String value) { set("betweenTests", value); return this; }
    /** A folder that gets the trace of each failed test. Default: CONCLAVE_TRACES, or none. */
    public ClusterOptions traces(String value) { set("traces", value); return this; }
    /** For how long nothing must be written until the cluster is idle. Default: 100, or 0 with a wait for commits. */
    public ClusterOptions quietMs(int value) { set("quietMs", value); return this; }
    /** Topics that a clear and the waits leave alone; * stands for any text. */
    public ClusterOptions keptTopics(String... value) { set("keptTopics", List.of(value)); return this; }
    /** Clears and waits for idleness wait until these groups have committed; * stands for all connected ones. */
    public ClusterOptions waitForCommits(String... value) { set("waitForCommits", List.of(value)); return this; }
  }

  public static final class WaitForHealthyOptions extends Options {
    /** Also until every broker serves and all replicas are in sync. */
    public WaitForHealthyOptions brokers(boolean value) { set("brokers", value); return this; }
    /** How long the call may wait. */
    public WaitForHealthyOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class WaitForIdleOptions extends Options {
    /** For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits. */
    public WaitForIdleOptions quietMs(int value) { set("quietMs", value); return this; }
    /** Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none. */
    public WaitForIdleOptions keptTopics(String... value) { set("keptTopics", List.of(value)); return this; }
    /** Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none. */
    public WaitForIdleOptions waitForCommits(String... value) { set("waitForCommits", List.of(value)); return this; }
    /** How long the call may wait. */
    public WaitForIdleOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class ClearOptions extends Options {
    /** First waits at most this long for work in flight. Default: 0, or 20000 with a wait for commits. */
    public ClearOptions idleTimeoutMs(int value) { set("idleTimeoutMs", value); return this; }
    /** For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits. */
    public ClearOptions quietMs(int value) { set("quietMs", value); return this; }
    /** Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none. */
    public ClearOptions keptTopics(String... value) { set("keptTopics", List.of(value)); return this; }
    /** Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none. */
    public ClearOptions waitForCommits(String... value) { set("waitForCommits", List.of(value)); return this; }
    /** How long the call may wait. */
    public ClearOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class WaitOptions extends Options {
    /** How long the call may wait. */
    public WaitOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class RegisterSchemaOptions extends Options {
    /** The format of the schema. Default: what the text shows. */
    public RegisterSchemaOptions schemaType(String value) { set("schemaType", value); return this; }
    /** Each has a name, a subject and a version. Default: the subjects with the names that it needs. */
    public RegisterSchemaOptions references(List<Map<String, Object>> value) { set("references", value); return this; }
    /** Also if it is incompatible. */
    public RegisterSchemaOptions force(boolean value) { set("force", value); return this; }
  }

  public static final class CheckSchemaOptions extends Options {
    /** The format of the schema. Default: what the text shows. */
    public CheckSchemaOptions schemaType(String value) { set("schemaType", value); return this; }
    /** Each has a name, a subject and a version. Default: the subjects with the names that it needs. */
    public CheckSchemaOptions references(List<Map<String, Object>> value) { set("references", value); return this; }
  }

  public static final class CreateTopicOptions extends Options {
    /** How many partitions. Default: num.partitions if it was given, or 1. */
    public CreateTopicOptions partitions(int value) { set("partitions", value); return this; }
    /** How many replicas. Default: default.replication.factor if it was given, or 1. */
    public CreateTopicOptions replicationFactor(int value) { set("replicationFactor", value); return this; }
    /** Such as retentionMs, with Kafka's other settings by their names in the member extra. */
    public CreateTopicOptions config(Map<String, ?> value) { set("config", value); return this; }
    /** 'auto', 'none', or the replicas of each partition. Default: 'auto'. */
    public CreateTopicOptions assignment(Object value) { set("assignment", value); return this; }
    /** How 'auto' places replicas: 'striped', 'roundRobin' or 'resource'. Default: 'striped'. */
    public CreateTopicOptions strategy(String value) { set("strategy", value); return this; }
    /** The leader epoch with which the partitions begin: 0 or 1. Default: 1. */
    public CreateTopicOptions firstLeaderEpoch(int value) { set("firstLeaderEpoch", value); return this; }
    /** How long the call may wait. */
    public CreateTopicOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class AlterTopicConfigsOptions extends Options {
    /** Returns the result without changing anything. */
    public AlterTopicConfigsOptions validateOnly(boolean value) { set("validateOnly", value); return this; }
    /** How long the call may wait. */
    public AlterTopicConfigsOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class ListPartitionsOptions extends Options {
    /** Only those of this topic. Default: all topics. */
    public ListPartitionsOptions topic(String value) { set("topic", value); return this; }
    /** Only those that are offline or under-replicated. */
    public ListPartitionsOptions onlyProblems(boolean value) { set("onlyProblems", value); return this; }
    /** How long the call may wait. */
    public ListPartitionsOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class ElectLeadersOptions extends Options {
    /** Only these, each with topic and partition. Default: all. */
    public ElectLeadersOptions partitions(List<Map<String, Object>> value) { set("partitions", value); return this; }
    /** How long the call may wait. */
    public ElectLeadersOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class WaitForGroupOptions extends Options {
    /** The topics in question. Default: those that the group reads. */
    public WaitForGroupOptions topics(String... value) { set("topics", List.of(value)); return this; }
    /** How long the call may wait. */
    public WaitForGroupOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class WaitForConsumersOptions extends Options {
    /** The topics in question. Default: those that the group reads. */
    public WaitForConsumersOptions topics(String... value) { set("topics", List.of(value)); return this; }
    /** The group must have this many. Default: 1. */
    public WaitForConsumersOptions members(int value) { set("members", value); return this; }
    /** How long the call may wait. */
    public WaitForConsumersOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class ResetOffsetsOptions extends Options {
    /** To the start of each partition, its end, or this offset. */
    public ResetOffsetsOptions to(String value) { set("to", value); return this; }
    public ResetOffsetsOptions to(long value) { set("to", value); return this; }
    /** To the first message from this time on, in milliseconds since 1970. */
    public ResetOffsetsOptions time(long value) { set("time", value); return this; }
    /** By this distance, but not beyond the start or the end. */
    public ResetOffsetsOptions shiftBy(long value) { set("shiftBy", value); return this; }
    /** The topics in question. Default: those that the group reads. */
    public ResetOffsetsOptions topics(String... value) { set("topics", List.of(value)); return this; }
    /** Only the offsets of this partition. Default: all partitions. */
    public ResetOffsetsOptions partition(int value) { set("partition", value); return this; }
    /** Returns the result without changing anything. */
    public ResetOffsetsOptions validateOnly(boolean value) { set("validateOnly", value); return this; }
    /** How long the call may wait. */
    public ResetOffsetsOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class EvictMemberOptions extends Options {
    /** A member id, an instance id or a client id. Default: the first member. */
    public EvictMemberOptions member(String value) { set("member", value); return this; }
  }

  public static final class MoveCoordinatorOptions extends Options {
    /** The group. Give this or transactionalId. */
    public MoveCoordinatorOptions group(String value) { set("group", value); return this; }
    /** The transactional id. */
    public MoveCoordinatorOptions transactionalId(String value) { set("transactionalId", value); return this; }
    /** The broker that takes over. Default: the next one that can. */
    public MoveCoordinatorOptions broker(int value) { set("broker", value); return this; }
  }

  public static final class MoveLeaderOptions extends Options {
    /** The broker that takes over. Default: the next one that can. */
    public MoveLeaderOptions broker(int value) { set("broker", value); return this; }
  }

  public static final class DisturbRequestsOptions extends Options {
    /** Kafka's name, such as 'Produce', or a list of them. Default: any. */
    public DisturbRequestsOptions api(String value) { set("api", value); return this; }
    public DisturbRequestsOptions api(String... value) { set("api", List.of(value)); return this; }
    /** Only requests to this broker. Default: any. */
    public DisturbRequestsOptions broker(int value) { set("broker", value); return this; }
    /** Only requests of this client. Default: any. */
    public DisturbRequestsOptions clientId(String value) { set("clientId", value); return this; }
    /** Only requests that name this group, which a Fetch never does. Default: any. */
    public DisturbRequestsOptions group(String value) { set("group", value); return this; }
    /** Only requests with this transactional id. Default: any. */
    public DisturbRequestsOptions transactionalId(String value) { set("transactionalId", value); return this; }
    /** Only requests for this topic. Default: any. */
    public DisturbRequestsOptions topic(String value) { set("topic", value); return this; }
    /** Only requests for this partition. Default: any. */
    public DisturbRequestsOptions partition(int value) { set("partition", value); return this; }
    /** Only requests that write, ask for or commit this offset, or a later one. */
    public DisturbRequestsOptions offset(long value) { set("offset", value); return this; }
    /** The request waits for this time. */
    public DisturbRequestsOptions delayMs(int value) { set("delayMs", value); return this; }
    /** Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its number. */
    public DisturbRequestsOptions error(String value) { set("error", value); return this; }
    public DisturbRequestsOptions error(int value) { set("error", value); return this; }
    /** Closes the connection instead of responding. */
    public DisturbRequestsOptions disconnect(boolean value) { set("disconnect", value); return this; }
    /** The request takes effect first, and only its response is disturbed. Default: only for errors after a write. */
    public DisturbRequestsOptions afterEffect(boolean value) { set("afterEffect", value); return this; }
    /** Fetches deliver only the messages before this offset. */
    public DisturbRequestsOptions endFetchAt(long value) { set("endFetchAt", value); return this; }
    /** How many requests are hit. Default: 1, or all with a duration. */
    public DisturbRequestsOptions count(int value) { set("count", value); return this; }
    public DisturbRequestsOptions count(String value) { set("count", value); return this; }
    /** The fault ends this long after its first hit. */
    public DisturbRequestsOptions durationMs(int value) { set("durationMs", value); return this; }
  }

  public static final class DisturbRegistryOptions extends Options {
    /** Such as 'GET'. Default: any. */
    public DisturbRegistryOptions method(String value) { set("method", value); return this; }
    /** Without the query, such as '/subjects/orders-*'. Default: any. */
    public DisturbRegistryOptions path(String value) { set("path", value); return this; }
    /** From 400 to 599. */
    public DisturbRegistryOptions status(int value) { set("status", value); return this; }
    /** The request waits for this time. */
    public DisturbRegistryOptions delayMs(int value) { set("delayMs", value); return this; }
    /** Closes the connection instead of responding. */
    public DisturbRegistryOptions disconnect(boolean value) { set("disconnect", value); return this; }
    /** How many requests are hit. Default: 1, or all with a duration. */
    public DisturbRegistryOptions count(int value) { set("count", value); return this; }
    public DisturbRegistryOptions count(String value) { set("count", value); return this; }
    /** The fault ends this long after its first hit. */
    public DisturbRegistryOptions durationMs(int value) { set("durationMs", value); return this; }
  }

  public static final class AddBrokerOptions extends Options {
    /** The id of the broker. Default: the next free one. */
    public AddBrokerOptions id(int value) { set("id", value); return this; }
    /** Its port. Default: a free one, or the next after those in listeners. */
    public AddBrokerOptions port(int value) { set("port", value); return this; }
    /** Its rack. */
    public AddBrokerOptions rack(String value) { set("rack", value); return this; }
  }

  public static final class SendOptions extends Options {
    /** Whose default chooses the partition of a key. Default: 'java'. */
    public SendOptions partitioner(String value) { set("partitioner", value); return this; }
    /** Encodes the values with a schema of this subject in the registry. */
    public SendOptions subject(String value) { set("subject", value); return this; }
    /** The version of that subject. Default: the latest. */
    public SendOptions version(int value) { set("version", value); return this; }
    /** The message type in a Protobuf schema. Default: the first. */
    public SendOptions messageType(String value) { set("messageType", value); return this; }
    /** Encodes the keys with the latest schema of this subject. */
    public SendOptions keySubject(String value) { set("keySubject", value); return this; }
    /** Refuses a missing topic instead of creating it. */
    public SendOptions mustExist(boolean value) { set("mustExist", value); return this; }
    /** How long the call may wait. */
    public SendOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class TraceOptions extends Options {
    /** Whose default chooses the partition of a key. Default: 'java'. */
    public TraceOptions partitioner(String value) { set("partitioner", value); return this; }
    /** Encodes the values with a schema of this subject in the registry. */
    public TraceOptions subject(String value) { set("subject", value); return this; }
    /** The version of that subject. Default: the latest. */
    public TraceOptions version(int value) { set("version", value); return this; }
    /** The message type in a Protobuf schema. Default: the first. */
    public TraceOptions messageType(String value) { set("messageType", value); return this; }
    /** Encodes the keys with the latest schema of this subject. */
    public TraceOptions keySubject(String value) { set("keySubject", value); return this; }
    /** Refuses a missing topic instead of creating it. */
    public TraceOptions mustExist(boolean value) { set("mustExist", value); return this; }
    /** How long the call may wait. */
    public TraceOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class MessagesOptions extends Options {
    /** Only messages of this partition. Default: all partitions. */
    public MessagesOptions partition(int value) { set("partition", value); return this; }
    /** Only messages from this offset on. */
    public MessagesOptions offset(long value) { set("offset", value); return this; }
    /** Only messages from this time on, in milliseconds since 1970. */
    public MessagesOptions time(long value) { set("time", value); return this; }
    /** Only messages with this key. */
    public MessagesOptions key(byte[] value) { set("key", value); return this; }
    public MessagesOptions key(String value) { set("key", value.getBytes(StandardCharsets.UTF_8)); return this; }
    /** Only messages with this text in their key, value or headers, in any case. */
    public MessagesOptions contains(String value) { set("contains", value); return this; }
    /** At most this many of the oldest. */
    public MessagesOptions limit(int value) { set("limit", value); return this; }
    /** At most this many of the newest. */
    public MessagesOptions last(int value) { set("last", value); return this; }
    /** Waits until there are this many. Default: 0. */
    public MessagesOptions atLeast(int value) { set("atLeast", value); return this; }
    /** The form of the values. With 'schema', the registry decodes the values to JSON. Default: 'text'. */
    public MessagesOptions as(String value) { set("as", value); return this; }
    /** How long the call may wait. */
    public MessagesOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class OffsetsOptions extends Options {
    /** Leaves out the partitions without a leader, instead of waiting. */
    public OffsetsOptions partial(boolean value) { set("partial", value); return this; }
    /** How long the call may wait. */
    public OffsetsOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class EmptyOptions extends Options {
    /** Only those of this partition. */
    public EmptyOptions partition(int value) { set("partition", value); return this; }
    /** With partition: only those before this offset. */
    public EmptyOptions before(long value) { set("before", value); return this; }
    /** How long the call may wait. */
    public EmptyOptions timeoutMs(int value) { set("timeoutMs", value); return this; }
  }

  public static final class RestartOptions extends Options {
    /** It starts without its data. */
    public RestartOptions wipe(boolean value) { set("wipe", value); return this; }
  }

  public static final class CutOptions extends Options {
    /** Only the messages from this node. Default: both directions. */
    public CutOptions from(int value) { set("from", value); return this; }
  }

  public static final class SetFaultsOptions extends Options {
    /** How long each message waits: a time, or the least and the most. */
    public SetFaultsOptions delayMs(int value) { set("delayMs", value); return this; }
    public SetFaultsOptions delayMs(List<Integer> value) { set("delayMs", value); return this; }
    /** The share of messages that is lost, from 0 to 1. Default: 0. */
    public SetFaultsOptions dropRate(double value) { set("dropRate", value); return this; }
    /** The share of messages that is repeated. Default: 0. */
    public SetFaultsOptions duplicateRate(double value) { set("duplicateRate", value); return this; }
    /** The share of messages that is held back for up to 20 ms. Default: 0. */
    public SetFaultsOptions reorderRate(double value) { set("reorderRate", value); return this; }
    /** This many connection attempts fail. Default: 0. */
    public SetFaultsOptions refuseHandshakes(int value) { set("refuseHandshakes", value); return this; }
    /** The connection breaks once, after this many messages. */
    public SetFaultsOptions closeAfterMessages(int value) { set("closeAfterMessages", value); return this; }
    /** Only the messages from this node. Default: both directions. */
    public SetFaultsOptions from(int value) { set("from", value); return this; }
  }

  public static final class RequestsOptions extends Options {
    /** Only those with Kafka's name, such as 'Produce'. */
    public RequestsOptions api(String value) { set("api", value); return this; }
  }

  /** The test helpers of a running cluster. */
  public static class ClusterCalls {
    final Client client;

    ClusterCalls(Client client) {
      this.client = client;
    }

    /** A running broker. */
    public Broker broker(int id) {
      return new Broker(client, id);
    }

    /** The link through which two brokers replicate. */
    public BrokerLink brokerLink(int a, int b) {
      return new BrokerLink(client, a, b);
    }

    /** A Raft node, which holds the metadata. */
    public Node node(int id) {
      return new Node(client, id);
    }

    /** The link between two Raft nodes. */
    public Link link(int a, int b) {
      return new Link(client, a, b);
    }

    /** Waits until the Raft nodes and their links are healthy. */
    public void waitForHealthy() {
      waitForHealthy(options -> {});
    }

    /** Waits until the Raft nodes and their links are healthy. */
    public void waitForHealthy(Consumer<WaitForHealthyOptions> options) {
      client.call("POST /v1/health/wait", List.of(), Options.of(new WaitForHealthyOptions(), options, Map.of()));
    }

    /** Describes the Raft nodes, their links and their health. */
    public ClusterStatus status() {
      return Json.pick(ClusterStatus.class, client.call("GET /v1/status", List.of(), Map.of()), "status");
    }

    /** Waits until consumers have taken all messages, no transaction or rebalance is open, and nobody writes. */
    public void waitForIdle() {
      waitForIdle(options -> {});
    }

    /** Waits until consumers have taken all messages, no transaction or rebalance is open, and nobody writes. */
    public void waitForIdle(Consumer<WaitForIdleOptions> options) {
      client.call("POST /v1/idle/wait", List.of(), Options.of(new WaitForIdleOptions(), options, Map.of()));
    }

    /** Ends all faults, and empties the cluster down to its baseline, while connected clients go on. */
    public Cleared clear() {
      return clear(options -> {});
    }

    /** Ends all faults, and empties the cluster down to its baseline, while connected clients go on. */
    public Cleared clear(Consumer<ClearOptions> options) {
      return Json.load(Cleared.class, client.call("POST /v1/clear", List.of(), Options.of(new ClearOptions(), options, Map.of())));
    }

    /** Ends all faults, and empties the cluster down to its baseline. */
    public void reset() {
      client.call("POST /v1/reset", List.of(), Map.of());
    }

    /** Makes the present topics, schemas, users and ACLs the state to which clear and reset return. */
    public void setBaseline() {
      client.call("POST /v1/baseline", List.of(), Map.of());
    }

    /** Makes messages, offsets, transactions and logins older, and cleans up. */
    public void age(long ms) {
      age(ms, options -> {});
    }

    /** Makes messages, offsets, transactions and logins older, and cleans up. */
    public void age(long ms, Consumer<WaitOptions> options) {
      client.call("POST /v1/age", List.of(), Options.of(new WaitOptions(), options, Map.of("ms", ms)));
    }

    /** Lists what clients did that Apache Kafka refuses. */
    public List<Finding> findings() {
      return Json.loadAll(Finding.class, client.call("GET /v1/findings", List.of(), Map.of()));
    }

    /** Lists the Kafka clients with their errors. */
    public List<ClientInfo> clients() {
      return Json.loadAll(ClientInfo.class, client.call("GET /v1/clients", List.of(), Map.of()));
    }

    /** Returns the access control lists. */
    public AccessControl acls() {
      return Json.load(AccessControl.class, client.call("GET /v1/acls", List.of(), Map.of()));
    }

    /** Registers a schema. */
    public RegisteredSchema registerSchema(String subject, String schema) {
      return registerSchema(subject, schema, options -> {});
    }

    /** Registers a schema. */
    public RegisteredSchema registerSchema(String subject, String schema, Consumer<RegisterSchemaOptions> options) {
      return Json.load(RegisteredSchema.class, client.call("POST /v1/schemas/{}", List.of(subject), Options.of(new RegisterSchemaOptions(), options, Map.of("schema", schema))));
    }

    /** Says whether a subject would take a schema, or why not. */
    public CheckedSchema checkSchema(String subject, String schema) {
      return checkSchema(subject, schema, options -> {});
    }

    /** Says whether a subject would take a schema, or why not. */
    public CheckedSchema checkSchema(String subject, String schema, Consumer<CheckSchemaOptions> options) {
      return Json.load(CheckedSchema.class, client.call("POST /v1/schemas/{}/check", List.of(subject), Options.of(new CheckSchemaOptions(), options, Map.of("schema", schema))));
    }

    /** Deletes a subject of the registry. */
    public void deleteSubject(String subject) {
      client.call("DELETE /v1/schemas/{}", List.of(subject), Map.of());
    }

    /** Lists the topics. */
    public List<TopicInfo> listTopics() {
      return listTopics(options -> {});
    }

    /** Lists the topics. */
    public List<TopicInfo> listTopics(Consumer<WaitOptions> options) {
      return Json.loadAll(TopicInfo.class, client.call("GET /v1/topics", List.of(), Options.of(new WaitOptions(), options, Map.of())));
    }

    /** Creates a topic with one partition and one replica, unless options or given settings say otherwise. */
    public TopicInfo createTopic(String name) {
      return createTopic(name, options -> {});
    }

    /** Creates a topic with one partition and one replica, unless options or given settings say otherwise. */
    public TopicInfo createTopic(String name, Consumer<CreateTopicOptions> options) {
      return Json.load(TopicInfo.class, client.call("POST /v1/topics", List.of(), Options.of(new CreateTopicOptions(), options, Map.of("name", name))));
    }

    /** Describes a topic, or fails with TopicNotFound. */
    public TopicInfo getTopic(String name) {
      return getTopic(name, options -> {});
    }

    /** Describes a topic, or fails with TopicNotFound. */
    public TopicInfo getTopic(String name, Consumer<WaitOptions> options) {
      return Json.pick(TopicInfo.class, client.call("GET /v1/topics/{}", List.of(name), Options.of(new WaitOptions(), options, Map.of())), "topic");
    }

    /** Deletes a topic. */
    public void deleteTopic(String name) {
      deleteTopic(name, options -> {});
    }

    /** Deletes a topic. */
    public void deleteTopic(String name, Consumer<WaitOptions> options) {
      client.call("DELETE /v1/topics/{}", List.of(name), Options.of(new WaitOptions(), options, Map.of()));
    }

    /** Changes settings under Kafka's names; each change has key, op and value. */
    public TopicInfo alterTopicConfigs(String name, List<Map<String, Object>> changes) {
      return alterTopicConfigs(name, changes, options -> {});
    }

    /** Changes settings under Kafka's names; each change has key, op and value. */
    public TopicInfo alterTopicConfigs(String name, List<Map<String, Object>> changes, Consumer<AlterTopicConfigsOptions> options) {
      return Json.load(TopicInfo.class, client.call("PATCH /v1/topics/{}/configs", List.of(name), Options.of(new AlterTopicConfigsOptions(), options, Map.of("changes", changes))));
    }

    /** Adds partitions until the topic has this total. */
    public List<PartitionInfo> addPartitions(String name, int total) {
      return addPartitions(name, total, options -> {});
    }

    /** Adds partitions until the topic has this total. */
    public List<PartitionInfo> addPartitions(String name, int total, Consumer<WaitOptions> options) {
      return Json.loadAll(PartitionInfo.class, client.call("POST /v1/topics/{}/partitions", List.of(name), Options.of(new WaitOptions(), options, Map.of("total", total))));
    }

    /** Lists the partitions with their leaders and replicas. */
    public List<PartitionInfo> listPartitions() {
      return listPartitions(options -> {});
    }

    /** Lists the partitions with their leaders and replicas. */
    public List<PartitionInfo> listPartitions(Consumer<ListPartitionsOptions> options) {
      return Json.loadAll(PartitionInfo.class, client.call("GET /v1/partitions", List.of(), Options.of(new ListPartitionsOptions(), options, Map.of())));
    }

    /** Elects leaders of partitions. */
    public void electLeaders(String kind) {
      electLeaders(kind, options -> {});
    }

    /** Elects leaders of partitions. */
    public void electLeaders(String kind, Consumer<ElectLeadersOptions> options) {
      client.call("POST /v1/elections", List.of(), Options.of(new ElectLeadersOptions(), options, Map.of("kind", kind)));
    }

    /** Counts the offsets in each topic, which gives null if it does not exist or lacks a leader. */
    public List<Long> countMessages(List<String> topics) {
      return Json.loadAll(Long.class, ((Map<?, ?>) client.call("POST /v1/message-counts", List.of(), Map.of("topics", topics))).get("counts"));
    }

    /** Lists the consumer groups with their lag. */
    public List<ConsumerGroup> consumerGroups() {
      return consumerGroups(options -> {});
    }

    /** Lists the consumer groups with their lag. */
    public List<ConsumerGroup> consumerGroups(Consumer<WaitOptions> options) {
      return Json.loadAll(ConsumerGroup.class, client.call("GET /v1/groups", List.of(), Options.of(new WaitOptions(), options, Map.of())));
    }

    /** Describes a group with its members, and its offset and lag in each partition. */
    public DescribedGroup describeGroup(String groupId) {
      return describeGroup(groupId, options -> {});
    }

    /** Describes a group with its members, and its offset and lag in each partition. */
    public DescribedGroup describeGroup(String groupId, Consumer<WaitOptions> options) {
      return Json.load(DescribedGroup.class, client.call("GET /v1/groups/{}", List.of(groupId), Options.of(new WaitOptions(), options, Map.of())));
    }

    /** Deletes a group. */
    public void deleteGroup(String groupId) {
      deleteGroup(groupId, options -> {});
    }

    /** Deletes a group. */
    public void deleteGroup(String groupId, Consumer<WaitOptions> options) {
      client.call("DELETE /v1/groups/{}", List.of(groupId), Options.of(new WaitOptions(), options, Map.of()));
    }

    /** Lists the last rebalances of a group with their causes, the newest first. */
    public List<Rebalance> rebalances(String groupId) {
      return rebalances(groupId, options -> {});
    }

    /** Lists the last rebalances of a group with their causes, the newest first. */
    public List<Rebalance> rebalances(String groupId, Consumer<WaitOptions> options) {
      return Json.loadAll(Rebalance.class, client.call("GET /v1/groups/{}/rebalances", List.of(groupId), Options.of(new WaitOptions(), options, Map.of())));
    }

    /** Waits until the group has committed every message of its topics. */
    public void waitForGroup(String groupId) {
      waitForGroup(groupId, options -> {});
    }

    /** Waits until the group has committed every message of its topics. */
    public void waitForGroup(String groupId, Consumer<WaitForGroupOptions> options) {
      client.call("POST /v1/groups/{}/wait", List.of(groupId), Options.of(new WaitForGroupOptions(), options, Map.of()));
    }

    /** Waits until the consumers of the group get every message that is sent. */
    public void waitForConsumers(String groupId) {
      waitForConsumers(groupId, options -> {});
    }

    /** Waits until the consumers of the group get every message that is sent. */
    public void waitForConsumers(String groupId, Consumer<WaitForConsumersOptions> options) {
      client.call("POST /v1/groups/{}/wait-for-consumers", List.of(groupId), Options.of(new WaitForConsumersOptions(), options, Map.of()));
    }

    /** Moves the offsets of a group without members. */
    public List<MovedOffset> resetOffsets(String groupId) {
      return resetOffsets(groupId, options -> {});
    }

    /** Moves the offsets of a group without members. */
    public List<MovedOffset> resetOffsets(String groupId, Consumer<ResetOffsetsOptions> options) {
      return Json.loadAll(MovedOffset.class, client.call("POST /v1/groups/{}/reset-offsets", List.of(groupId), Options.of(new ResetOffsetsOptions(), options, Map.of())));
    }

    /** Removes a member from its group, as the end of its session would, and returns its id. */
    public String evictMember(String groupId) {
      return evictMember(groupId, options -> {});
    }

    /** Removes a member from its group, as the end of its session would, and returns its id. */
    public String evictMember(String groupId, Consumer<EvictMemberOptions> options) {
      return Json.pick(String.class, client.call("POST /v1/groups/{}/evict", List.of(groupId), Options.of(new EvictMemberOptions(), options, Map.of())), "memberId");
    }

    /** Makes the group rebalance, and waits until it is stable. */
    public void rebalanceGroup(String groupId) {
      rebalanceGroup(groupId, options -> {});
    }

    /** Makes the group rebalance, and waits until it is stable. */
    public void rebalanceGroup(String groupId, Consumer<WaitOptions> options) {
      client.call("POST /v1/groups/{}/rebalance", List.of(groupId), Options.of(new WaitOptions(), options, Map.of()));
    }

    /** Aborts the open transaction and fences its producer, as its timeout would. */
    public void expireTransaction(String transactionalId) {
      client.call("POST /v1/transactions/{}/expire", List.of(transactionalId), Map.of());
    }

    /** Gives a group or a transactional id another coordinator, and returns its id. */
    public int moveCoordinator() {
      return moveCoordinator(options -> {});
    }

    /** Gives a group or a transactional id another coordinator, and returns its id. */
    public int moveCoordinator(Consumer<MoveCoordinatorOptions> options) {
      return Json.pick(Integer.class, client.call("POST /v1/coordinators", List.of(), Options.of(new MoveCoordinatorOptions(), options, Map.of())), "broker");
    }

    /** Makes another in-sync replica the leader of a partition, and returns its id. */
    public int moveLeader(String topic, int partition) {
      return moveLeader(topic, partition, options -> {});
    }

    /** Makes another in-sync replica the leader of a partition, and returns its id. */
    public int moveLeader(String topic, int partition, Consumer<MoveLeaderOptions> options) {
      return Json.pick(Integer.class, client.call("POST /v1/leaders", List.of(), Options.of(new MoveLeaderOptions(), options, Map.of("topic", topic, "partition", partition))), "broker");
    }

    /** Refuses or delays the next requests of Kafka clients, or closes their connections. */
    public DisturbedRequests disturbRequests() {
      return disturbRequests(options -> {});
    }

    /** Refuses or delays the next requests of Kafka clients, or closes their connections. */
    public DisturbedRequests disturbRequests(Consumer<DisturbRequestsOptions> options) {
      return new DisturbedRequests(client, Json.pick(Integer.class, client.call("POST /v1/disturbances", List.of(), Options.of(new DisturbRequestsOptions(), options, Map.of())), "id"));
    }

    /** Lists the faults of requests that have not ended. */
    public List<DisturbedRequests> disturbances() {
      return ((List<?>) client.call("GET /v1/disturbances", List.of(), Map.of())).stream().map(each -> new DisturbedRequests(client, Json.pick(Integer.class, each, "id"))).toList();
    }

    /** Refuses or delays the next requests to the schema registry, or closes their connections. */
    public DisturbedRegistry disturbRegistry() {
      return disturbRegistry(options -> {});
    }

    /** Refuses or delays the next requests to the schema registry, or closes their connections. */
    public DisturbedRegistry disturbRegistry(Consumer<DisturbRegistryOptions> options) {
      return new DisturbedRegistry(client, Json.pick(Integer.class, client.call("POST /v1/registry-disturbances", List.of(), Options.of(new DisturbRegistryOptions(), options, Map.of())), "id"));
    }

    /** Lists the faults of the registry that have not ended. */
    public List<DisturbedRegistry> registryDisturbances() {
      return ((List<?>) client.call("GET /v1/registry-disturbances", List.of(), Map.of())).stream().map(each -> new DisturbedRegistry(client, Json.pick(Integer.class, each, "id"))).toList();
    }

    /** Begins a record of the requests of Kafka clients, in place of an earlier one. */
    public RequestRecord recordRequests() {
      client.call("POST /v1/requests", List.of(), Map.of());
      return new RequestRecord(client);
    }

    /** Lists the brokers. */
    public List<DescribedBroker> listBrokers() {
      return listBrokers(options -> {});
    }

    /** Lists the brokers. */
    public List<DescribedBroker> listBrokers(Consumer<WaitOptions> options) {
      return Json.loadAll(DescribedBroker.class, client.call("GET /v1/brokers", List.of(), Options.of(new WaitOptions(), options, Map.of())));
    }

    /** Starts another broker. */
    public Broker addBroker() {
      return addBroker(options -> {});
    }

    /** Starts another broker. */
    public Broker addBroker(Consumer<AddBrokerOptions> options) {
      return new Broker(client, Json.pick(Integer.class, client.call("POST /v1/brokers/add", List.of(), Options.of(new AddBrokerOptions(), options, Map.of())), "id"));
    }

    /** Adds a Raft node. */
    public Node addNode() {
      return new Node(client, Json.pick(Integer.class, client.call("POST /v1/nodes", List.of(), Map.of()), "id"));
    }

    /** Adds a Raft node to the region of another. */
    public Node addNodeInRegionOf(int regionOf) {
      return new Node(client, Json.pick(Integer.class, client.call("POST /v1/nodes", List.of(), Map.of("regionOf", regionOf)), "id"));
    }

    /** Removes a Raft node. */
    public void removeNode(int id) {
      client.call("DELETE /v1/nodes/{}", List.of(id), Map.of());
    }

    /** Makes the node the leader. */
    public void transferLeadership(int id) {
      client.call("POST /v1/nodes/{}/transfer", List.of(id), Map.of());
    }

    /** Cuts every link between Raft nodes of different groups. */
    public void partition(List<List<Integer>> groups) {
      client.call("POST /v1/partition", List.of(), Map.of("groups", groups));
    }

    /** Restores every link of nodes and of brokers. */
    public void heal() {
      client.call("POST /v1/heal", List.of(), Map.of());
    }
  }

  /** The messages of a topic. */
  public static class TopicCalls {
    final Client client;
    final String name;

    TopicCalls(Client client, String name) {
      this.client = client;
      this.name = name;
    }

    public String name() { return name; }

    /** Writes messages, and returns their partitions and offsets once all in-sync replicas have them. */
    List<Written> sendEncoded(List<Object> messages, Consumer<SendOptions> options) {
      return Json.loadAll(Written.class, client.call("POST /v1/topics/{}/messages", List.of(name), Options.of(new SendOptions(), options, Map.of("messages", messages))));
    }

    /** Writes one message, and tells when each replica had it. */
    TracedMessage traceEncoded(Map<String, Object> message, Consumer<TraceOptions> options) {
      return Json.load(TracedMessage.class, client.call("POST /v1/topics/{}/trace", List.of(name), Options.of(new TraceOptions(), options, message)));
    }

    /** Returns the messages that consumers can read, uncut and sorted by partition and offset. */
    public List<Message> messages() {
      return messages(options -> {});
    }

    /** Returns the messages that consumers can read, uncut and sorted by partition and offset. */
    public List<Message> messages(Consumer<MessagesOptions> options) {
      return Json.loadAll(Message.class, client.call("POST /v1/topics/{}/read", List.of(name), Options.of(new MessagesOptions(), options, Map.of())));
    }

    /** Says where the messages of each partition begin and end. */
    public List<PartitionOffsets> offsets() {
      return offsets(options -> {});
    }

    /** Says where the messages of each partition begin and end. */
    public List<PartitionOffsets> offsets(Consumer<OffsetsOptions> options) {
      return Json.loadAll(PartitionOffsets.class, client.call("GET /v1/topics/{}/offsets", List.of(name), Options.of(new OffsetsOptions(), options, Map.of())));
    }

    /** Deletes all messages of the topic. */
    public void empty() {
      empty(options -> {});
    }

    /** Deletes all messages of the topic. */
    public void empty(Consumer<EmptyOptions> options) {
      client.call("POST /v1/topics/{}/empty", List.of(name), Options.of(new EmptyOptions(), options, Map.of()));
    }

    /** Compacts the topic at once. */
    public void compact() {
      compact(options -> {});
    }

    /** Compacts the topic at once. */
    public void compact(Consumer<WaitOptions> options) {
      client.call("POST /v1/topics/{}/compact", List.of(name), Options.of(new WaitOptions(), options, Map.of()));
    }
  }

  /** A running broker. */
  public static final class Broker {
    final Client client;
    final int id;

    Broker(Client client, int id) {
      this.client = client;
      this.id = id;
    }

    public int id() { return id; }

    /** Returns its host and port, which a restart keeps. */
    public String address() {
      return Json.pick(String.class, client.call("GET /v1/brokers/{}", List.of(id), Map.of()), "addr");
    }

    /** Lists the settings of the broker. */
    public List<BrokerSetting> settings() {
      return Json.loadAll(BrokerSetting.class, client.call("GET /v1/brokers/{}/configs", List.of(id), Map.of()));
    }

    /** Lists the client listeners of the broker, with their addresses. */
    public List<BrokerListener> listeners() {
      return Json.loadAll(BrokerListener.class, client.call("GET /v1/brokers/{}/listeners", List.of(id), Map.of()));
    }

    /** Ends the broker at once, like kill -9. */
    public void kill() {
      client.call("POST /v1/brokers/{}/kill", List.of(id), Map.of());
    }

    /** Ends the broker after it has handed over what it leads. */
    public void stop() {
      client.call("POST /v1/brokers/{}/stop", List.of(id), Map.of());
    }

    /** Makes the broker stand still, with its connections open. */
    public void pause() {
      client.call("POST /v1/brokers/{}/pause", List.of(id), Map.of());
    }

    /** Lets a paused broker go on. */
    public void resume() {
      client.call("POST /v1/brokers/{}/resume", List.of(id), Map.of());
    }

    /** Starts the broker again. */
    public void restart() {
      restart(options -> {});
    }

    /** Starts the broker again. */
    public void restart(Consumer<RestartOptions> options) {
      client.call("POST /v1/brokers/{}/restart", List.of(id), Options.of(new RestartOptions(), options, Map.of()));
    }
  }

  /** The link through which two brokers replicate. */
  public static final class BrokerLink {
    final Client client;
    final int a;
    final int b;

    BrokerLink(Client client, int a, int b) {
      this.client = client;
      this.a = a;
      this.b = b;
    }

    public int a() { return a; }

    public int b() { return b; }

    /** Keeps the two brokers from replicating. */
    public BrokerLinkStatus cut() {
      return Json.load(BrokerLinkStatus.class, client.call("POST /v1/broker-links/{}/{}/cut", List.of(a, b), Map.of()));
    }

    /** Delays the replication between the two brokers. */
    public BrokerLinkStatus delay(int ms) {
      return Json.load(BrokerLinkStatus.class, client.call("POST /v1/broker-links/{}/{}/delay", List.of(a, b), Map.of("ms", ms)));
    }

    /** Removes the cut and the delay. */
    public BrokerLinkStatus heal() {
      return Json.load(BrokerLinkStatus.class, client.call("POST /v1/broker-links/{}/{}/heal", List.of(a, b), Map.of()));
    }
  }

  /** A Raft node, which holds the metadata. */
  public static final class Node {
    final Client client;
    final int id;

    Node(Client client, int id) {
      this.client = client;
      this.id = id;
    }

    public int id() { return id; }

    /** Makes the node take a snapshot. */
    public void takeSnapshot() {
      client.call("POST /v1/nodes/{}/snapshot", List.of(id), Map.of());
    }

    /** Ends the node at once, like kill -9. */
    public void kill() {
      client.call("POST /v1/nodes/{}/kill", List.of(id), Map.of());
    }

    /** Ends the node after it has handed over what it leads. */
    public void stop() {
      client.call("POST /v1/nodes/{}/stop", List.of(id), Map.of());
    }

    /** Makes the node stand still, with its connections open. */
    public void pause() {
      client.call("POST /v1/nodes/{}/pause", List.of(id), Map.of());
    }

    /** Lets a paused node go on. */
    public void resume() {
      client.call("POST /v1/nodes/{}/resume", List.of(id), Map.of());
    }

    /** Starts the node again. */
    public void restart() {
      restart(options -> {});
    }

    /** Starts the node again. */
    public void restart(Consumer<RestartOptions> options) {
      client.call("POST /v1/nodes/{}/restart", List.of(id), Options.of(new RestartOptions(), options, Map.of()));
    }
  }

  /** The link between two Raft nodes. */
  public static final class Link {
    final Client client;
    final int a;
    final int b;

    Link(Client client, int a, int b) {
      this.client = client;
      this.a = a;
      this.b = b;
    }

    public int a() { return a; }

    public int b() { return b; }

    /** Cuts the link. */
    public void cut() {
      cut(options -> {});
    }

    /** Cuts the link. */
    public void cut(Consumer<CutOptions> options) {
      client.call("POST /v1/links/{}/{}/cut", List.of(a, b), Options.of(new CutOptions(), options, Map.of()));
    }

    /** Replaces the faults of the link. */
    public void setFaults() {
      setFaults(options -> {});
    }

    /** Replaces the faults of the link. */
    public void setFaults(Consumer<SetFaultsOptions> options) {
      client.call("POST /v1/links/{}/{}/faults", List.of(a, b), Options.of(new SetFaultsOptions(), options, Map.of()));
    }

    /** Removes the cuts and faults. */
    public void heal() {
      client.call("POST /v1/links/{}/{}/heal", List.of(a, b), Map.of());
    }
  }

  /** A fault of requests. */
  public static final class DisturbedRequests {
    final Client client;
    final int id;

    DisturbedRequests(Client client, int id) {
      this.client = client;
      this.id = id;
    }

    public int id() { return id; }

    /** Counts the requests that the fault has hit. */
    public int hits() {
      return Json.pick(Integer.class, client.call("GET /v1/disturbances/{}", List.of(id), Map.of()), "hits");
    }

    /** Counts the requests that it may still hit, or is 'all'. */
    public Object left() {
      return Json.pick(Object.class, client.call("GET /v1/disturbances/{}", List.of(id), Map.of()), "left");
    }

    /** Waits for the first request that the fault hits, and returns it. */
    public CaughtRequest fired() {
      return fired(options -> {});
    }

    /** Waits for the first request that the fault hits, and returns it. */
    public CaughtRequest fired(Consumer<WaitOptions> options) {
      return Json.load(CaughtRequest.class, client.call("POST /v1/disturbances/{}/wait", List.of(id), Options.of(new WaitOptions(), options, Map.of("answered", false))));
    }

    /** Also waits for the response. */
    public CaughtRequest answered() {
      return answered(options -> {});
    }

    /** Also waits for the response. */
    public CaughtRequest answered(Consumer<WaitOptions> options) {
      return Json.load(CaughtRequest.class, client.call("POST /v1/disturbances/{}/wait", List.of(id), Options.of(new WaitOptions(), options, Map.of("answered", true))));
    }

    /** Ends the fault. */
    public void end() {
      client.call("DELETE /v1/disturbances/{}", List.of(id), Map.of());
    }
  }

  /** A fault of the schema registry. */
  public static final class DisturbedRegistry {
    final Client client;
    final int id;

    DisturbedRegistry(Client client, int id) {
      this.client = client;
      this.id = id;
    }

    public int id() { return id; }

    /** Counts the requests that the fault has hit. */
    public int hits() {
      return Json.pick(Integer.class, client.call("GET /v1/registry-disturbances/{}", List.of(id), Map.of()), "hits");
    }

    /** Counts the requests that it may still hit, or is 'all'. */
    public Object left() {
      return Json.pick(Object.class, client.call("GET /v1/registry-disturbances/{}", List.of(id), Map.of()), "left");
    }

    /** Waits for the first request that the fault hits, and returns it. */
    public RegistryCall fired() {
      return fired(options -> {});
    }

    /** Waits for the first request that the fault hits, and returns it. */
    public RegistryCall fired(Consumer<WaitOptions> options) {
      return Json.load(RegistryCall.class, client.call("POST /v1/registry-disturbances/{}/wait", List.of(id), Options.of(new WaitOptions(), options, Map.of())));
    }

    /** Ends the fault. */
    public void end() {
      client.call("DELETE /v1/registry-disturbances/{}", List.of(id), Map.of());
    }
  }

  /** A record of the requests of Kafka clients. */
  public static final class RequestRecord {
    final Client client;

    RequestRecord(Client client) {
      this.client = client;
    }

    /** Lists the recorded requests, in the order of their arrival. */
    public List<ClientRequest> requests() {
      return requests(options -> {});
    }

    /** Lists the recorded requests, in the order of their arrival. */
    public List<ClientRequest> requests(Consumer<RequestsOptions> options) {
      return Json.loadAll(ClientRequest.class, client.call("GET /v1/requests", List.of(), Options.of(new RequestsOptions(), options, Map.of())));
    }

    /** Ends the record. */
    public void stop() {
      client.call("DELETE /v1/requests", List.of(), Map.of());
    }
  }
}
