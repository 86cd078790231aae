"""Code generated from the table of the HTTP API by npm run generate. DO NOT EDIT."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, TypedDict, Unpack, cast

from .client import Client, load
from .event_loop import awaitable

__tracebackhide__ = True


@dataclass(frozen=True)
class NodeStatus:
    id: int
    role: str
    voter: bool
    paused: bool
    stop_reason: str | None
    term: int
    leader: int | None
    commit_index: int
    applied_index: int
    first_log_index: int
    last_log_index: int
    snapshot_index: int


@dataclass(frozen=True)
class LinkStatus:
    ends: list[int]
    state: str
    delivered: int
    dropped: int
    reconnects: int
    last_error: str | None


@dataclass(frozen=True)
class ClusterStatus:
    leader: int | None
    term: int
    healthy: bool
    """Of the Raft nodes and their links."""
    problems: list[str]
    broker_problems: list[str] | None
    nodes: list[NodeStatus]
    links: list[LinkStatus]


@dataclass(frozen=True)
class Cleared:
    busy: list[str]
    """Who was still busy when the wait ran out."""


@dataclass(frozen=True)
class Finding:
    rule: str
    client_id: str | None
    message: str


@dataclass(frozen=True)
class ClientError:
    at: int
    """Milliseconds since 1970."""
    broker: int
    kind: str
    api: str | None
    error: str | None
    message: str | None
    topic: str | None
    partition: int | None
    group: str | None
    count: int


@dataclass(frozen=True)
class ClientInfo:
    client_id: str | None
    host: str
    listener: str
    principal: str | None
    software: dict[str, str] | None
    connections: list[dict[str, int]]
    connected_at: int
    """Milliseconds since 1970."""
    left_at: int | None
    """Milliseconds since 1970."""
    last_request: dict[str, Any] | None
    writes: list[str]
    reads: list[str]
    groups: list[str]
    errors: list[ClientError]
    roles: list[str]


@dataclass(frozen=True)
class AccessControl:
    is_enabled: bool
    super_users: list[str]
    allows_everyone_if_no_acl_found: bool
    acls: list[dict[str, str]]


@dataclass(frozen=True)
class RegisteredSchema:
    subject: str
    version: int
    id: int
    schema_type: str
    is_new: bool
    """False: the subject had this version already."""


@dataclass(frozen=True)
class CheckedSchema:
    subject: str
    is_compatible: bool
    reasons: list[str]
    has_versions: bool


@dataclass(frozen=True)
class TopicInfo:
    name: str
    id: str | None
    num_partitions: int
    replication_factor: int
    config: dict[str, Any]
    created_at: int
    """Milliseconds since 1970."""
    modified_at: int
    """Milliseconds since 1970."""


@dataclass(frozen=True)
class PartitionInfo:
    topic: str
    partition: int
    leader: int
    """0: it has none."""
    replicas: list[int]
    isr: list[int]
    offline_replicas: list[int]
    leader_epoch: int
    partition_epoch: int
    adding_replicas: list[int] | None
    removing_replicas: list[int] | None
    created_at: int
    """Milliseconds since 1970."""
    modified_at: int
    """Milliseconds since 1970."""


@dataclass(frozen=True)
class ConsumerGroup:
    group_id: str
    state: str
    protocol_type: str
    type: str | None
    assignment_epoch: int | None
    members: int
    lag: int | None
    waiting: int | None
    """The messages in its partitions without a committed offset."""


@dataclass(frozen=True)
class GroupPartition:
    topic: str
    partition: int
    offset: int | None
    """Null: the group has not committed one."""
    end_offset: int | None
    unread: int | None
    """The messages after the committed offset, or all without one."""
    member: str | None
    """The id of the member that reads it."""


@dataclass(frozen=True)
class DescribedGroup:
    group: dict[str, Any]
    """With its state and members."""
    partitions: list[GroupPartition]
    lag: int | None
    waiting: int | None


@dataclass(frozen=True)
class RebalanceCause:
    kind: str
    message: str
    at: int
    """Milliseconds since 1970."""
    member_id: str | None
    instance_id: str | None
    client_id: str | None
    client_reason: str | None


@dataclass(frozen=True)
class Rebalance:
    at: int
    """Milliseconds since 1970."""
    duration_ms: int | None
    protocol: str
    generation: int
    members: int
    member_ids: list[str]
    causes: list[RebalanceCause]


@dataclass(frozen=True)
class MovedOffset:
    topic: str
    partition: int
    previous: int | None
    offset: int


@dataclass(frozen=True)
class DescribedBroker:
    id: int
    addr: str
    rack: str
    status: str
    state: str


@dataclass(frozen=True)
class Written:
    partition: int
    offset: int


@dataclass(frozen=True)
class Follower:
    broker: int
    in_sync: bool
    after_ms: float | None


@dataclass(frozen=True)
class Copies:
    leader: int
    committed_after_ms: float | None
    followers: list[Follower]


@dataclass(frozen=True)
class TracedMessage:
    partition: int
    offset: int
    copies: Copies | None


@dataclass(frozen=True)
class Message:
    partition: int
    offset: int
    timestamp: int
    """Milliseconds since 1970."""
    key: str | None
    value: Any
    headers: dict[str, str]
    """The last value of each."""
    raw_key: bytes | None
    raw_value: bytes | None
    raw_headers: dict[str, list[bytes | None]]
    """All values of each."""
    decoded_key: str | None
    """With 'schema': the JSON of a key that names one."""
    undecodable: str | None
    """With 'schema': why the value was not decoded."""
    schema_type: str | None
    """With 'schema': AVRO, PROTOBUF or JSON, for a decoded value."""
    key_schema_type: str | None
    """The same for a decoded key."""


@dataclass(frozen=True)
class PartitionOffsets:
    partition: int
    start: int
    end: int
    last_stable: int | None
    """From this offset on, an open transaction holds messages back."""


@dataclass(frozen=True)
class BrokerSetting:
    key: str
    value: str | None
    source: str
    is_ignored: bool


@dataclass(frozen=True)
class BrokerListener:
    name: str
    protocol: str
    address: str
    """The host and port that the listener advertises to clients."""
    bound_address: str
    """The host and port on which it listens."""


@dataclass(frozen=True)
class BrokerLinkStatus:
    ends: list[int]
    is_cut: bool
    delay_ms: int


@dataclass(frozen=True)
class CaughtPartition:
    topic: str
    partition: int
    offset: int | None
    count: int


@dataclass(frozen=True)
class CaughtRequest:
    at: int
    """Milliseconds since 1970."""
    broker: int
    api: str
    version: int
    client_id: str | None
    connection: str
    listener: str
    request: dict[str, Any]
    partitions: list[CaughtPartition]


@dataclass(frozen=True)
class RegistryCall:
    at: int
    """Milliseconds since 1970."""
    method: str
    path: str


@dataclass(frozen=True)
class ClientRequest:
    at: int
    """Milliseconds since 1970."""
    broker: int
    api: str
    version: int
    client_id: str | None
    connection: str
    listener: str
    request: dict[str, Any]
    answer: dict[str, Any] | None
    answered_at: int
    """Milliseconds since 1970."""
    fault: int | None
    """The id of the fault that hit it."""
    closed: bool
    error: str | None
    batches: list[dict[str, Any]]
    delivered: list[dict[str, Any]]
    shared: list[dict[str, Any]] | None
    commits: list[dict[str, Any]]


class ClusterOptions(TypedDict, total=False):
    brokers: int
    """How many brokers. Default: 3."""
    strict: bool
    """The brokers refuse what Apache Kafka refuses. Default: true."""
    schema_registry: bool
    """Also runs a schema registry."""
    schemas: str
    """A folder of schemas, which a registry then has in every test."""
    topics: Sequence[str]
    """The topics that every test has. Each is NAME[:PARTITIONS[:REPLICAS]]."""
    settings: Mapping[str, Any]
    """Settings of the brokers, under Kafka's names."""
    arguments: Sequence[str]
    """Further flags of conclave run."""
    between_tests: Literal["reset", "clear"]
    """How the cluster is emptied. With clear, a service can stay connected. Default: reset."""
    traces: str
    """A folder that gets the trace of each failed test. Default: CONCLAVE_TRACES, or none."""
    quiet_ms: int
    """For how long nothing must be written until the cluster is idle. Default: 100, or 0 with a wait for commits."""
    kept_topics: Sequence[str]
    """Topics that a clear and the waits leave alone; * stands for any text."""
    wait_for_commits: Sequence[str]
    """Clears and waits for idleness wait until these groups have committed; * stands for all connected ones."""


class WaitForHealthyOptions(TypedDict, total=False):
    brokers: bool
    """Also until every broker serves and all replicas are in sync."""
    timeout_ms: int
    """How long the call may wait."""


class WaitForIdleOptions(TypedDict, total=False):
    quiet_ms: int
    """For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits."""
    kept_topics: Sequence[str]
    """Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none."""
    wait_for_commits: Sequence[str]
    """Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none."""
    timeout_ms: int
    """How long the call may wait."""


class ClearOptions(TypedDict, total=False):
    idle_timeout_ms: int
    """First waits at most this long for work in flight. Default: 0, or 20000 with a wait for commits."""
    quiet_ms: int
    """For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits."""
    kept_topics: Sequence[str]
    """Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none."""
    wait_for_commits: Sequence[str]
    """Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none."""
    timeout_ms: int
    """How long the call may wait."""


class WaitOptions(TypedDict, total=False):
    timeout_ms: int
    """How long the call may wait."""


class RegisterSchemaOptions(TypedDict, total=False):
    schema_type: Literal["AVRO", "PROTOBUF", "JSON"]
    """The format of the schema. Default: what the text shows."""
    references: Sequence[Mapping[str, Any]]
    """Each has a name, a subject and a version. Default: the subjects with the names that it needs."""
    force: bool
    """Also if it is incompatible."""


class CheckSchemaOptions(TypedDict, total=False):
    schema_type: Literal["AVRO", "PROTOBUF", "JSON"]
    """The format of the schema. Default: what the text shows."""
    references: Sequence[Mapping[str, Any]]
    """Each has a name, a subject and a version. Default: the subjects with the names that it needs."""


class CreateTopicOptions(TypedDict, total=False):
    partitions: int
    """How many partitions. Default: num.partitions if it was given, or 1."""
    replication_factor: int
    """How many replicas. Default: default.replication.factor if it was given, or 1."""
    config: Mapping[str, Any]
    """Such as retentionMs, with Kafka's other settings by their names in the member extra."""
    assignment: Any
    """'auto', 'none', or the replicas of each partition. Default: 'auto'."""
    strategy: str
    """How 'auto' places replicas: 'striped', 'roundRobin' or 'resource'. Default: 'striped'."""
    first_leader_epoch: int
    """The leader epoch with which the partitions begin: 0 or 1. Default: 1."""
    timeout_ms: int
    """How long the call may wait."""


class AlterTopicConfigsOptions(TypedDict, total=False):
    validate_only: bool
    """Returns the result without changing anything."""
    timeout_ms: int
    """How long the call may wait."""


class ListPartitionsOptions(TypedDict, total=False):
    topic: str
    """Only those of this topic. Default: all topics."""
    only_problems: bool
    """Only those that are offline or under-replicated."""
    timeout_ms: int
    """How long the call may wait."""


class ElectLeadersOptions(TypedDict, total=False):
    partitions: Sequence[Mapping[str, Any]]
    """Only these, each with topic and partition. Default: all."""
    timeout_ms: int
    """How long the call may wait."""


class WaitForGroupOptions(TypedDict, total=False):
    topics: Sequence[str]
    """The topics in question. Default: those that the group reads."""
    timeout_ms: int
    """How long the call may wait."""


class WaitForConsumersOptions(TypedDict, total=False):
    topics: Sequence[str]
    """The topics in question. Default: those that the group reads."""
    members: int
    """The group must have this many. Default: 1."""
    timeout_ms: int
    """How long the call may wait."""


class ResetOffsetsOptions(TypedDict, total=False):
    to: Literal["earliest", "latest"] | int
    """To the start of each partition, its end, or this offset."""
    time: int
    """To the first message from this time on, in milliseconds since 1970."""
    shift_by: int
    """By this distance, but not beyond the start or the end."""
    topics: Sequence[str]
    """The topics in question. Default: those that the group reads."""
    partition: int
    """Only the offsets of this partition. Default: all partitions."""
    validate_only: bool
    """Returns the result without changing anything."""
    timeout_ms: int
    """How long the call may wait."""


class EvictMemberOptions(TypedDict, total=False):
    member: str
    """A member id, an instance id or a client id. Default: the first member."""


class MoveCoordinatorOptions(TypedDict, total=False):
    group: str
    """The group. Give this or transactionalId."""
    transactional_id: str
    """The transactional id."""
    broker: int
    """The broker that takes over. Default: the next one that can."""


class MoveLeaderOptions(TypedDict, total=False):
    broker: int
    """The broker that takes over. Default: the next one that can."""


class DisturbRequestsOptions(TypedDict, total=False):
    api: str | Sequence[str]
    """Kafka's name, such as 'Produce', or a list of them. Default: any."""
    broker: int
    """Only requests to this broker. Default: any."""
    client_id: str
    """Only requests of this client. Default: any."""
    group: str
    """Only requests that name this group, which a Fetch never does. Default: any."""
    transactional_id: str
    """Only requests with this transactional id. Default: any."""
    topic: str
    """Only requests for this topic. Default: any."""
    partition: int
    """Only requests for this partition. Default: any."""
    offset: int
    """Only requests that write, ask for or commit this offset, or a later one."""
    delay_ms: int
    """The request waits for this time."""
    error: str | int
    """Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its number."""
    disconnect: bool
    """Closes the connection instead of responding."""
    after_effect: bool
    """The request takes effect first, and only its response is disturbed. Default: only for errors after a write."""
    end_fetch_at: int
    """Fetches deliver only the messages before this offset."""
    count: int | Literal["all"]
    """How many requests are hit. Default: 1, or all with a duration."""
    duration_ms: int
    """The fault ends this long after its first hit."""


class DisturbRegistryOptions(TypedDict, total=False):
    method: str
    """Such as 'GET'. Default: any."""
    path: str
    """Without the query, such as '/subjects/orders-*'. Default: any."""
    status: int
    """From 400 to 599."""
    delay_ms: int
    """The request waits for this time."""
    disconnect: bool
    """Closes the connection instead of responding."""
    count: int | Literal["all"]
    """How many requests are hit. Default: 1, or all with a duration."""
    duration_ms: int
    """The fault ends this long after its first hit."""


class AddBrokerOptions(TypedDict, total=False):
    id: int
    """The id of the broker. Default: the next free one."""
    port: int
    """Its port. Default: a free one, or the next after those in listeners."""
    rack: str
    """Its rack."""


class SendOptions(TypedDict, total=False):
    partitioner: Literal["java", "librdkafka"]
    """Whose default chooses the partition of a key. Default: 'java'."""
    subject: str
    """Encodes the values with a schema of this subject in the registry."""
    version: int
    """The version of that subject. Default: the latest."""
    message_type: str
    """The message type in a Protobuf schema. Default: the first."""
    key_subject: str
    """Encodes the keys with the latest schema of this subject."""
    must_exist: bool
    """Refuses a missing topic instead of creating it."""
    timeout_ms: int
    """How long the call may wait."""


class TraceOptions(TypedDict, total=False):
    partitioner: Literal["java", "librdkafka"]
    """Whose default chooses the partition of a key. Default: 'java'."""
    subject: str
    """Encodes the values with a schema of this subject in the registry."""
    version: int
    """The version of that subject. Default: the latest."""
    message_type: str
    """The message type in a Protobuf schema. Default: the first."""
    key_subject: str
    """Encodes the keys with the latest schema of this subject."""
    must_exist: bool
    """Refuses a missing topic instead of creating it."""
    timeout_ms: int
    """How long the call may wait."""


class MessagesOptions(TypedDict, total=False):
    partition: int
    """Only messages of this partition. Default: all partitions."""
    offset: int
    """Only messages from this offset on."""
    time: int
    """Only messages from this time on, in milliseconds since 1970."""
    key: str | bytes
    """Only messages with this key."""
    contains: str
    """Only messages with this text in their key, value or headers, in any case."""
    limit: int
    """At most this many of the oldest."""
    last: int
    """At most this many of the newest."""
    at_least: int
    """Waits until there are this many. Default: 0."""
    as_: Literal["text", "json", "bytes", "schema"]
    """The form of the values. With 'schema', the registry decodes the values to JSON. Default: 'text'."""
    timeout_ms: int
    """How long the call may wait."""


class OffsetsOptions(TypedDict, total=False):
    partial: bool
    """Leaves out the partitions without a leader, instead of waiting."""
    timeout_ms: int
    """How long the call may wait."""


class EmptyOptions(TypedDict, total=False):
    partition: int
    """Only those of this partition."""
    before: int
    """With partition: only those before this offset."""
    timeout_ms: int
    """How long the call may wait."""


class RestartOptions(TypedDict, total=False):
    wipe: bool
    """It starts without its data."""


class CutOptions(TypedDict, total=False):
    from_: int
    """Only the messages from this node. Default: both directions."""


class SetFaultsOptions(TypedDict, total=False):
    delay_ms: int | Sequence[int]
    """How long each message waits: a time, or the least and the most."""
    drop_rate: float
    """The share of messages that is lost, from 0 to 1. Default: 0."""
    duplicate_rate: float
    """The share of messages that is repeated. Default: 0."""
    reorder_rate: float
    """The share of messages that is held back for up to 20 ms. Default: 0."""
    refuse_handshakes: int
    """This many connection attempts fail. Default: 0."""
    close_after_messages: int
    """The connection breaks once, after this many messages."""
    from_: int
    """Only the messages from this node. Default: both directions."""


class RequestsOptions(TypedDict, total=False):
    api: str
    """Only those with Kafka's name, such as 'Produce'."""


class ClusterCalls:
    """The test helpers of a running cluster."""

    def __init__(self, client: Client) -> None:
        self._client = client

    def broker(self, id: int) -> Broker:
        """A running broker."""
        return Broker(self._client, id)

    def broker_link(self, a: int, b: int) -> BrokerLink:
        """The link through which two brokers replicate."""
        return BrokerLink(self._client, a, b)

    def node(self, id: int) -> Node:
        """A Raft node, which holds the metadata."""
        return Node(self._client, id)

    def link(self, a: int, b: int) -> Link:
        """The link between two Raft nodes."""
        return Link(self._client, a, b)

    def wait_for_healthy(self, **options: Unpack[WaitForHealthyOptions]) -> None:
        """Waits until the Raft nodes and their links are healthy."""
        self._client.call("POST /v1/health/wait", [], {**options})
    wait_for_healthy_async = awaitable(wait_for_healthy)

    def status(self) -> ClusterStatus:
        """Describes the Raft nodes, their links and their health."""
        return load(ClusterStatus, self._client.call("GET /v1/status", [], {})["status"])
    status_async = awaitable(status)

    def wait_for_idle(self, **options: Unpack[WaitForIdleOptions]) -> None:
        """Waits until consumers have taken all messages, no transaction or rebalance is open, and nobody writes."""
        self._client.call("POST /v1/idle/wait", [], {**options})
    wait_for_idle_async = awaitable(wait_for_idle)

    def clear(self, **options: Unpack[ClearOptions]) -> Cleared:
        """Ends all faults, and empties the cluster down to its baseline, while connected clients go on."""
        return load(Cleared, self._client.call("POST /v1/clear", [], {**options}))
    clear_async = awaitable(clear)

    def reset(self) -> None:
        """Ends all faults, and empties the cluster down to its baseline."""
        self._client.call("POST /v1/reset", [], {})
    reset_async = awaitable(reset)

    def set_baseline(self) -> None:
        """Makes the present topics, schemas, users and ACLs the state to which clear and reset return."""
        self._client.call("POST /v1/baseline", [], {})
    set_baseline_async = awaitable(set_baseline)

    def age(self, ms: int, **options: Unpack[WaitOptions]) -> None:
        """Makes messages, offsets, transactions and logins older, and cleans up."""
        self._client.call("POST /v1/age", [], {"ms": ms, **options})
    age_async = awaitable(age)

    def findings(self) -> list[Finding]:
        """Lists what clients did that Apache Kafka refuses."""
        return load(list[Finding], self._client.call("GET /v1/findings", [], {}))
    findings_async = awaitable(findings)

    def clients(self) -> list[ClientInfo]:
        """Lists the Kafka clients with their errors."""
        return load(list[ClientInfo], self._client.call("GET /v1/clients", [], {}))
    clients_async = awaitable(clients)

    def acls(self) -> AccessControl:
        """Returns the access control lists."""
        return load(AccessControl, self._client.call("GET /v1/acls", [], {}))
    acls_async = awaitable(acls)

    def register_schema(self, subject: str, schema: str, **options: Unpack[RegisterSchemaOptions]) -> RegisteredSchema:
        """Registers a schema."""
        return load(RegisteredSchema, self._client.call("POST /v1/schemas/{}", [subject], {"schema": schema, **options}))
    register_schema_async = awaitable(register_schema)

    def check_schema(self, subject: str, schema: str, **options: Unpack[CheckSchemaOptions]) -> CheckedSchema:
        """Says whether a subject would take a schema, or why not."""
        return load(CheckedSchema, self._client.call("POST /v1/schemas/{}/check", [subject], {"schema": schema, **options}))
    check_schema_async = awaitable(check_schema)

    def delete_subject(self, subject: str) -> None:
        """Deletes a subject of the registry."""
        self._client.call("DELETE /v1/schemas/{}", [subject], {})
    delete_subject_async = awaitable(delete_subject)

    def list_topics(self, **options: Unpack[WaitOptions]) -> list[TopicInfo]:
        """Lists the topics."""
        return load(list[TopicInfo], self._client.call("GET /v1/topics", [], {**options}))
    list_topics_async = awaitable(list_topics)

    def create_topic(self, name: str, **options: Unpack[CreateTopicOptions]) -> TopicInfo:
        """Creates a topic with one partition and one replica, unless options or given settings say otherwise."""
        return load(TopicInfo, self._client.call("POST /v1/topics", [], {"name": name, **options}))
    create_topic_async = awaitable(create_topic)

    def get_topic(self, name: str, **options: Unpack[WaitOptions]) -> TopicInfo:
        """Describes a topic, or fails with TopicNotFound."""
        return load(TopicInfo, self._client.call("GET /v1/topics/{}", [name], {**options})["topic"])
    get_topic_async = awaitable(get_topic)

    def delete_topic(self, name: str, **options: Unpack[WaitOptions]) -> None:
        """Deletes a topic."""
        self._client.call("DELETE /v1/topics/{}", [name], {**options})
    delete_topic_async = awaitable(delete_topic)

    def alter_topic_configs(self, name: str, changes: Sequence[Mapping[str, Any]], **options: Unpack[AlterTopicConfigsOptions]) -> TopicInfo:
        """Changes settings under Kafka's names; each change has key, op and value."""
        return load(TopicInfo, self._client.call("PATCH /v1/topics/{}/configs", [name], {"changes": changes, **options}))
    alter_topic_configs_async = awaitable(alter_topic_configs)

    def add_partitions(self, name: str, total: int, **options: Unpack[WaitOptions]) -> list[PartitionInfo]:
        """Adds partitions until the topic has this total."""
        return load(list[PartitionInfo], self._client.call("POST /v1/topics/{}/partitions", [name], {"total": total, **options}))
    add_partitions_async = awaitable(add_partitions)

    def list_partitions(self, **options: Unpack[ListPartitionsOptions]) -> list[PartitionInfo]:
        """Lists the partitions with their leaders and replicas."""
        return load(list[PartitionInfo], self._client.call("GET /v1/partitions", [], {**options}))
    list_partitions_async = awaitable(list_partitions)

    def elect_leaders(self, kind: Literal["preferred", "unclean"], **options: Unpack[ElectLeadersOptions]) -> None:
        """Elects leaders of partitions."""
        self._client.call("POST /v1/elections", [], {"kind": kind, **options})
    elect_leaders_async = awaitable(elect_leaders)

    def count_messages(self, topics: Sequence[str]) -> list[int | None]:
        """Counts the offsets in each topic, which gives null if it does not exist or lacks a leader."""
        return cast('list[int | None]', self._client.call("POST /v1/message-counts", [], {"topics": topics})["counts"])
    count_messages_async = awaitable(count_messages)

    def consumer_groups(self, **options: Unpack[WaitOptions]) -> list[ConsumerGroup]:
        """Lists the consumer groups with their lag."""
        return load(list[ConsumerGroup], self._client.call("GET /v1/groups", [], {**options}))
    consumer_groups_async = awaitable(consumer_groups)

    def describe_group(self, group_id: str, **options: Unpack[WaitOptions]) -> DescribedGroup:
        """Describes a group with its members, and its offset and lag in each partition."""
        return load(DescribedGroup, self._client.call("GET /v1/groups/{}", [group_id], {**options}))
    describe_group_async = awaitable(describe_group)

    def delete_group(self, group_id: str, **options: Unpack[WaitOptions]) -> None:
        """Deletes a group."""
        self._client.call("DELETE /v1/groups/{}", [group_id], {**options})
    delete_group_async = awaitable(delete_group)

    def rebalances(self, group_id: str, **options: Unpack[WaitOptions]) -> list[Rebalance]:
        """Lists the last rebalances of a group with their causes, the newest first."""
        return load(list[Rebalance], self._client.call("GET /v1/groups/{}/rebalances", [group_id], {**options}))
    rebalances_async = awaitable(rebalances)

    def wait_for_group(self, group_id: str, **options: Unpack[WaitForGroupOptions]) -> None:
        """Waits until the group has committed every message of its topics."""
        self._client.call("POST /v1/groups/{}/wait", [group_id], {**options})
    wait_for_group_async = awaitable(wait_for_group)

    def wait_for_consumers(self, group_id: str, **options: Unpack[WaitForConsumersOptions]) -> None:
        """Waits until the consumers of the group get every message that is sent."""
        self._client.call("POST /v1/groups/{}/wait-for-consumers", [group_id], {**options})
    wait_for_consumers_async = awaitable(wait_for_consumers)

    def reset_offsets(self, group_id: str, **options: Unpack[ResetOffsetsOptions]) -> list[MovedOffset]:
        """Moves the offsets of a group without members."""
        return load(list[MovedOffset], self._client.call("POST /v1/groups/{}/reset-offsets", [group_id], {**options}))
    reset_offsets_async = awaitable(reset_offsets)

    def evict_member(self, group_id: str, **options: Unpack[EvictMemberOptions]) -> str:
        """Removes a member from its group, as the end of its session would, and returns its id."""
        return cast('str', self._client.call("POST /v1/groups/{}/evict", [group_id], {**options})["memberId"])
    evict_member_async = awaitable(evict_member)

    def rebalance_group(self, group_id: str, **options: Unpack[WaitOptions]) -> None:
        """Makes the group rebalance, and waits until it is stable."""
        self._client.call("POST /v1/groups/{}/rebalance", [group_id], {**options})
    rebalance_group_async = awaitable(rebalance_group)

    def expire_transaction(self, transactional_id: str) -> None:
        """Aborts the open transaction and fences its producer, as its timeout would."""
        self._client.call("POST /v1/transactions/{}/expire", [transactional_id], {})
    expire_transaction_async = awaitable(expire_transaction)

    def move_coordinator(self, **options: Unpack[MoveCoordinatorOptions]) -> int:
        """Gives a group or a transactional id another coordinator, and returns its id."""
        return cast('int', self._client.call("POST /v1/coordinators", [], {**options})["broker"])
    move_coordinator_async = awaitable(move_coordinator)

    def move_leader(self, topic: str, partition: int, **options: Unpack[MoveLeaderOptions]) -> int:
        """Makes another in-sync replica the leader of a partition, and returns its id."""
        return cast('int', self._client.call("POST /v1/leaders", [], {"topic": topic, "partition": partition, **options})["broker"])
    move_leader_async = awaitable(move_leader)

    def disturb_requests(self, **options: Unpack[DisturbRequestsOptions]) -> DisturbedRequests:
        """Refuses or delays the next requests of Kafka clients, or closes their connections."""
        return DisturbedRequests(self._client, self._client.call("POST /v1/disturbances", [], {**options})["id"])
    disturb_requests_async = awaitable(disturb_requests)

    def disturbances(self) -> list[DisturbedRequests]:
        """Lists the faults of requests that have not ended."""
        return [DisturbedRequests(self._client, each["id"]) for each in self._client.call("GET /v1/disturbances", [], {})]
    disturbances_async = awaitable(disturbances)

    def disturb_registry(self, **options: Unpack[DisturbRegistryOptions]) -> DisturbedRegistry:
        """Refuses or delays the next requests to the schema registry, or closes their connections."""
        return DisturbedRegistry(self._client, self._client.call("POST /v1/registry-disturbances", [], {**options})["id"])
    disturb_registry_async = awaitable(disturb_registry)

    def registry_disturbances(self) -> list[DisturbedRegistry]:
        """Lists the faults of the registry that have not ended."""
        return [DisturbedRegistry(self._client, each["id"]) for each in self._client.call("GET /v1/registry-disturbances", [], {})]
    registry_disturbances_async = awaitable(registry_disturbances)

    def record_requests(self) -> RequestRecord:
        """Begins a record of the requests of Kafka clients, in place of an earlier one."""
        self._client.call("POST /v1/requests", [], {})
        return RequestRecord(self._client)
    record_requests_async = awaitable(record_requests)

    def list_brokers(self, **options: Unpack[WaitOptions]) -> list[DescribedBroker]:
        """Lists the brokers."""
        return load(list[DescribedBroker], self._client.call("GET /v1/brokers", [], {**options}))
    list_brokers_async = awaitable(list_brokers)

    def add_broker(self, **options: Unpack[AddBrokerOptions]) -> Broker:
        """Starts another broker."""
        return Broker(self._client, self._client.call("POST /v1/brokers/add", [], {**options})["id"])
    add_broker_async = awaitable(add_broker)

    def add_node(self) -> Node:
        """Adds a Raft node."""
        return Node(self._client, self._client.call("POST /v1/nodes", [], {})["id"])
    add_node_async = awaitable(add_node)

    def add_node_in_region_of(self, region_of: int) -> Node:
        """Adds a Raft node to the region of another."""
        return Node(self._client, self._client.call("POST /v1/nodes", [], {"regionOf": region_of})["id"])
    add_node_in_region_of_async = awaitable(add_node_in_region_of)

    def remove_node(self, id: int) -> None:
        """Removes a Raft node."""
        self._client.call("DELETE /v1/nodes/{}", [id], {})
    remove_node_async = awaitable(remove_node)

    def transfer_leadership(self, id: int) -> None:
        """Makes the node the leader."""
        self._client.call("POST /v1/nodes/{}/transfer", [id], {})
    transfer_leadership_async = awaitable(transfer_leadership)

    def partition(self, groups: Sequence[Sequence[int]]) -> None:
        """Cuts every link between Raft nodes of different groups."""
        self._client.call("POST /v1/partition", [], {"groups": groups})
    partition_async = awaitable(partition)

    def heal(self) -> None:
        """Restores every link of nodes and of brokers."""
        self._client.call("POST /v1/heal", [], {})
    heal_async = awaitable(heal)


class TopicCalls:
    """The messages of a topic."""

    def __init__(self, client: Client, name: str) -> None:
        self._client = client
        self.name = name

    def _send(self, messages: Sequence[Any], **options: Unpack[SendOptions]) -> list[Written]:
        """Writes messages, and returns their partitions and offsets once all in-sync replicas have them."""
        return load(list[Written], self._client.call("POST /v1/topics/{}/messages", [self.name], {"messages": messages, **options}))

    def _trace(self, message: Mapping[str, Any], **options: Unpack[TraceOptions]) -> TracedMessage:
        """Writes one message, and tells when each replica had it."""
        return load(TracedMessage, self._client.call("POST /v1/topics/{}/trace", [self.name], {**message, **options}))

    def messages(self, **options: Unpack[MessagesOptions]) -> list[Message]:
        """Returns the messages that consumers can read, uncut and sorted by partition and offset."""
        return load(list[Message], self._client.call("POST /v1/topics/{}/read", [self.name], {**options}))
    messages_async = awaitable(messages)

    def offsets(self, **options: Unpack[OffsetsOptions]) -> list[PartitionOffsets]:
        """Says where the messages of each partition begin and end."""
        return load(list[PartitionOffsets], self._client.call("GET /v1/topics/{}/offsets", [self.name], {**options}))
    offsets_async = awaitable(offsets)

    def empty(self, **options: Unpack[EmptyOptions]) -> None:
        """Deletes all messages of the topic."""
        self._client.call("POST /v1/topics/{}/empty", [self.name], {**options})
    empty_async = awaitable(empty)

    def compact(self, **options: Unpack[WaitOptions]) -> None:
        """Compacts the topic at once."""
        self._client.call("POST /v1/topics/{}/compact", [self.name], {**options})
    compact_async = awaitable(compact)


class Broker:
    """A running broker."""

    def __init__(self, client: Client, id: int) -> None:
        self._client = client
        self.id = id

    @property
    def address(self) -> str:
        """Returns its host and port, which a restart keeps."""
        return cast('str', self._client.call("GET /v1/brokers/{}", [self.id], {})["addr"])

    def settings(self) -> list[BrokerSetting]:
        """Lists the settings of the broker."""
        return load(list[BrokerSetting], self._client.call("GET /v1/brokers/{}/configs", [self.id], {}))
    settings_async = awaitable(settings)

    def listeners(self) -> list[BrokerListener]:
        """Lists the client listeners of the broker, with their addresses."""
        return load(list[BrokerListener], self._client.call("GET /v1/brokers/{}/listeners", [self.id], {}))
    listeners_async = awaitable(listeners)

    def kill(self) -> None:
        """Ends the broker at once, like kill -9."""
        self._client.call("POST /v1/brokers/{}/kill", [self.id], {})
    kill_async = awaitable(kill)

    def stop(self) -> None:
        """Ends the broker after it has handed over what it leads."""
        self._client.call("POST /v1/brokers/{}/stop", [self.id], {})
    stop_async = awaitable(stop)

    def pause(self) -> None:
        """Makes the broker stand still, with its connections open."""
        self._client.call("POST /v1/brokers/{}/pause", [self.id], {})
    pause_async = awaitable(pause)

    def resume(self) -> None:
        """Lets a paused broker go on."""
        self._client.call("POST /v1/brokers/{}/resume", [self.id], {})
    resume_async = awaitable(resume)

    def restart(self, **options: Unpack[RestartOptions]) -> None:
        """Starts the broker again."""
        self._client.call("POST /v1/brokers/{}/restart", [self.id], {**options})
    restart_async = awaitable(restart)


class BrokerLink:
    """The link through which two brokers replicate."""

    def __init__(self, client: Client, a: int, b: int) -> None:
        self._client = client
        self.a = a
        self.b = b

    def cut(self) -> BrokerLinkStatus:
        """Keeps the two brokers from replicating."""
        return load(BrokerLinkStatus, self._client.call("POST /v1/broker-links/{}/{}/cut", [self.a, self.b], {}))
    cut_async = awaitable(cut)

    def delay(self, ms: int) -> BrokerLinkStatus:
        """Delays the replication between the two brokers."""
        return load(BrokerLinkStatus, self._client.call("POST /v1/broker-links/{}/{}/delay", [self.a, self.b], {"ms": ms}))
    delay_async = awaitable(delay)

    def heal(self) -> BrokerLinkStatus:
        """Removes the cut and the delay."""
        return load(BrokerLinkStatus, self._client.call("POST /v1/broker-links/{}/{}/heal", [self.a, self.b], {}))
    heal_async = awaitable(heal)


class Node:
    """A Raft node, which holds the metadata."""

    def __init__(self, client: Client, id: int) -> None:
        self._client = client
        self.id = id

    def take_snapshot(self) -> None:
        """Makes the node take a snapshot."""
        self._client.call("POST /v1/nodes/{}/snapshot", [self.id], {})
    take_snapshot_async = awaitable(take_snapshot)

    def kill(self) -> None:
        """Ends the node at once, like kill -9."""
        self._client.call("POST /v1/nodes/{}/kill", [self.id], {})
    kill_async = awaitable(kill)

    def stop(self) -> None:
        """Ends the node after it has handed over what it leads."""
        self._client.call("POST /v1/nodes/{}/stop", [self.id], {})
    stop_async = awaitable(stop)

    def pause(self) -> None:
        """Makes the node stand still, with its connections open."""
        self._client.call("POST /v1/nodes/{}/pause", [self.id], {})
    pause_async = awaitable(pause)

    def resume(self) -> None:
        """Lets a paused node go on."""
        self._client.call("POST /v1/nodes/{}/resume", [self.id], {})
    resume_async = awaitable(resume)

    def restart(self, **options: Unpack[RestartOptions]) -> None:
        """Starts the node again."""
        self._client.call("POST /v1/nodes/{}/restart", [self.id], {**options})
    restart_async = awaitable(restart)


class Link:
    """The link between two Raft nodes."""

    def __init__(self, client: Client, a: int, b: int) -> None:
        self._client = client
        self.a = a
        self.b = b

    def cut(self, **options: Unpack[CutOptions]) -> None:
        """Cuts the link."""
        self._client.call("POST /v1/links/{}/{}/cut", [self.a, self.b], {**options})
    cut_async = awaitable(cut)

    def set_faults(self, **options: Unpack[SetFaultsOptions]) -> None:
        """Replaces the faults of the link."""
        self._client.call("POST /v1/links/{}/{}/faults", [self.a, self.b], {**options})
    set_faults_async = awaitable(set_faults)

    def heal(self) -> None:
        """Removes the cuts and faults."""
        self._client.call("POST /v1/links/{}/{}/heal", [self.a, self.b], {})
    heal_async = awaitable(heal)


class DisturbedRequests:
    """A fault of requests."""

    def __init__(self, client: Client, id: int) -> None:
        self._client = client
        self.id = id

    @property
    def hits(self) -> int:
        """Counts the requests that the fault has hit."""
        return cast('int', self._client.call("GET /v1/disturbances/{}", [self.id], {})["hits"])

    @property
    def left(self) -> int | Literal["all"]:
        """Counts the requests that it may still hit, or is 'all'."""
        return cast('int | Literal["all"]', self._client.call("GET /v1/disturbances/{}", [self.id], {})["left"])

    def fired(self, **options: Unpack[WaitOptions]) -> CaughtRequest:
        """Waits for the first request that the fault hits, and returns it."""
        return load(CaughtRequest, self._client.call("POST /v1/disturbances/{}/wait", [self.id], {"answered": False, **options}))
    fired_async = awaitable(fired)

    def answered(self, **options: Unpack[WaitOptions]) -> CaughtRequest:
        """Also waits for the response."""
        return load(CaughtRequest, self._client.call("POST /v1/disturbances/{}/wait", [self.id], {"answered": True, **options}))
    answered_async = awaitable(answered)

    def end(self) -> None:
        """Ends the fault."""
        self._client.call("DELETE /v1/disturbances/{}", [self.id], {})
    end_async = awaitable(end)


class DisturbedRegistry:
    """A fault of the schema registry."""

    def __init__(self, client: Client, id: int) -> None:
        self._client = client
        self.id = id

    @property
    def hits(self) -> int:
        """Counts the requests that the fault has hit."""
        return cast('int', self._client.call("GET /v1/registry-disturbances/{}", [self.id], {})["hits"])

    @property
    def left(self) -> int | Literal["all"]:
        """Counts the requests that it may still hit, or is 'all'."""
        return cast('int | Literal["all"]', self._client.call("GET /v1/registry-disturbances/{}", [self.id], {})["left"])

    def fired(self, **options: Unpack[WaitOptions]) -> RegistryCall:
        """Waits for the first request that the fault hits, and returns it."""
        return load(RegistryCall, self._client.call("POST /v1/registry-disturbances/{}/wait", [self.id], {**options}))
    fired_async = awaitable(fired)

    def end(self) -> None:
        """Ends the fault."""
        self._client.call("DELETE /v1/registry-disturbances/{}", [self.id], {})
    end_async = awaitable(end)


class RequestRecord:
    """A record of the requests of Kafka clients."""

    def __init__(self, client: Client) -> None:
        self._client = client

    def requests(self, **options: Unpack[RequestsOptions]) -> list[ClientRequest]:
        """Lists the recorded requests, in the order of their arrival."""
        return load(list[ClientRequest], self._client.call("GET /v1/requests", [], {**options}))
    requests_async = awaitable(requests)

    def stop(self) -> None:
        """Ends the record."""
        self._client.call("DELETE /v1/requests", [], {})
    stop_async = awaitable(stop)
