// Code generated from the table of the HTTP API by npm run generate. DO NOT EDIT.

package conclavetest

const majorVersion = "4"

// NodeStatus is a result of a call.
type NodeStatus struct {
	ID            int    `json:"id"`
	Role          string `json:"role"`
	Voter         bool   `json:"voter"`
	Paused        bool   `json:"paused"`
	StopReason    string `json:"stopReason"`
	Term          int64  `json:"term"`
	Leader        *int   `json:"leader"`
	CommitIndex   int64  `json:"commitIndex"`
	AppliedIndex  int64  `json:"appliedIndex"`
	FirstLogIndex int64  `json:"firstLogIndex"`
	LastLogIndex  int64  `json:"lastLogIndex"`
	SnapshotIndex int64  `json:"snapshotIndex"`
}

// LinkStatus is a result of a call.
type LinkStatus struct {
	Ends       []int  `json:"ends"`
	State      string `json:"state"`
	Delivered  int64  `json:"delivered"`
	Dropped    int64  `json:"dropped"`
	Reconnects int64  `json:"reconnects"`
	LastError  string `json:"lastError"`
}

// ClusterStatus is a result of a call.
type ClusterStatus struct {
	Leader *int  `json:"leader"`
	Term   int64 `json:"term"`
	// Of the Raft nodes and their links.
	Healthy        bool         `json:"healthy"`
	Problems       []string     `json:"problems"`
	BrokerProblems []string     `json:"brokerProblems"`
	Nodes          []NodeStatus `json:"nodes"`
	Links          []LinkStatus `json:"links"`
}

// Cleared is a result of a call.
type Cleared struct {
	// Who was still busy when the wait ran out.
	Busy []string `json:"busy"`
}

// Finding is a result of a call.
type Finding struct {
	Rule     string `json:"rule"`
	ClientID string `json:"clientId"`
	Message  string `json:"message"`
}

// ClientError is a result of a call.
type ClientError struct {
	// Milliseconds since 1970.
	At        int64  `json:"at"`
	Broker    int    `json:"broker"`
	Kind      string `json:"kind"`
	API       string `json:"api"`
	Error     string `json:"error"`
	Message   string `json:"message"`
	Topic     string `json:"topic"`
	Partition *int   `json:"partition"`
	Group     string `json:"group"`
	Count     int    `json:"count"`
}

// ClientInfo is a result of a call.
type ClientInfo struct {
	ClientID    string            `json:"clientId"`
	Host        string            `json:"host"`
	Listener    string            `json:"listener"`
	Principal   string            `json:"principal"`
	Software    map[string]string `json:"software"`
	Connections []map[string]int  `json:"connections"`
	// Milliseconds since 1970.
	ConnectedAt int64 `json:"connectedAt"`
	// Milliseconds since 1970.
	LeftAt      *int64         `json:"leftAt"`
	LastRequest map[string]any `json:"lastRequest"`
	Writes      []string       `json:"writes"`
	Reads       []string       `json:"reads"`
	Groups      []string       `json:"groups"`
	Errors      []ClientError  `json:"errors"`
	Roles       []string       `json:"roles"`
}

// AccessControl is a result of a call.
type AccessControl struct {
	IsEnabled                  bool                `json:"isEnabled"`
	SuperUsers                 []string            `json:"superUsers"`
	AllowsEveryoneIfNoAclFound bool                `json:"allowsEveryoneIfNoAclFound"`
	ACLs                       []map[string]string `json:"acls"`
}

// RegisteredSchema is a result of a call.
type RegisteredSchema struct {
	Subject    string `json:"subject"`
	Version    int    `json:"version"`
	ID         int    `json:"id"`
	SchemaType string `json:"schemaType"`
	// False: the subject had this version already.
	IsNew bool `json:"isNew"`
}

// CheckedSchema is a result of a call.
type CheckedSchema struct {
	Subject      string   `json:"subject"`
	IsCompatible bool     `json:"isCompatible"`
	Reasons      []string `json:"reasons"`
	HasVersions  bool     `json:"hasVersions"`
}

// TopicInfo is a result of a call.
type TopicInfo struct {
	Name              string         `json:"name"`
	ID                string         `json:"id"`
	NumPartitions     int            `json:"numPartitions"`
	ReplicationFactor int            `json:"replicationFactor"`
	Config            map[string]any `json:"config"`
	// Milliseconds since 1970.
	CreatedAt int64 `json:"createdAt"`
	// Milliseconds since 1970.
	ModifiedAt int64 `json:"modifiedAt"`
}

// PartitionInfo is a result of a call.
type PartitionInfo struct {
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	// 0: it has none.
	Leader           int   `json:"leader"`
	Replicas         []int `json:"replicas"`
	ISR              []int `json:"isr"`
	OfflineReplicas  []int `json:"offlineReplicas"`
	LeaderEpoch      int   `json:"leaderEpoch"`
	PartitionEpoch   int   `json:"partitionEpoch"`
	AddingReplicas   []int `json:"addingReplicas"`
	RemovingReplicas []int `json:"removingReplicas"`
	// Milliseconds since 1970.
	CreatedAt int64 `json:"createdAt"`
	// Milliseconds since 1970.
	ModifiedAt int64 `json:"modifiedAt"`
}

// ConsumerGroup is a result of a call.
type ConsumerGroup struct {
	GroupID         string `json:"groupId"`
	State           string `json:"state"`
	ProtocolType    string `json:"protocolType"`
	Type            string `json:"type"`
	AssignmentEpoch int    `json:"assignmentEpoch"`
	Members         int    `json:"members"`
	Lag             *int64 `json:"lag"`
	// The messages in its partitions without a committed offset.
	Waiting *int64 `json:"waiting"`
}

// GroupPartition is a result of a call.
type GroupPartition struct {
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	// Null: the group has not committed one.
	Offset    *int64 `json:"offset"`
	EndOffset *int64 `json:"endOffset"`
	// The messages after the committed offset, or all without one.
	Unread *int64 `json:"unread"`
	// The id of the member that reads it.
	Member string `json:"member"`
}

// DescribedGroup is a result of a call.
type DescribedGroup struct {
	// With its state and members.
	Group      map[string]any   `json:"group"`
	Partitions []GroupPartition `json:"partitions"`
	Lag        *int64           `json:"lag"`
	Waiting    *int64           `json:"waiting"`
}

// RebalanceCause is a result of a call.
type RebalanceCause struct {
	Kind    string `json:"kind"`
	Message string `json:"message"`
	// Milliseconds since 1970.
	At           int64  `json:"at"`
	MemberID     string `json:"memberId"`
	InstanceID   string `json:"instanceId"`
	ClientID     string `json:"clientId"`
	ClientReason string `json:"clientReason"`
}

// Rebalance is a result of a call.
type Rebalance struct {
	// Milliseconds since 1970.
	At         int64            `json:"at"`
	DurationMs *int64           `json:"durationMs"`
	Protocol   string           `json:"protocol"`
	Generation int              `json:"generation"`
	Members    int              `json:"members"`
	MemberIDs  []string         `json:"memberIds"`
	Causes     []RebalanceCause `json:"causes"`
}

// MovedOffset is a result of a call.
type MovedOffset struct {
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	Previous  *int64 `json:"previous"`
	Offset    int64  `json:"offset"`
}

// DescribedBroker is a result of a call.
type DescribedBroker struct {
	ID     int    `json:"id"`
	Addr   string `json:"addr"`
	Rack   string `json:"rack"`
	Status string `json:"status"`
	State  string `json:"state"`
}

// Written is a result of a call.
type Written struct {
	Partition int   `json:"partition"`
	Offset    int64 `json:"offset"`
}

// Follower is a result of a call.
type Follower struct {
	Broker  int      `json:"broker"`
	InSync  bool     `json:"inSync"`
	AfterMs *float64 `json:"afterMs"`
}

// Copies is a result of a call.
type Copies struct {
	Leader           int        `json:"leader"`
	CommittedAfterMs *float64   `json:"committedAfterMs"`
	Followers        []Follower `json:"followers"`
}

// TracedMessage is a result of a call.
type TracedMessage struct {
	Partition int     `json:"partition"`
	Offset    int64   `json:"offset"`
	Copies    *Copies `json:"copies"`
}

// Message is a result of a call.
type Message struct {
	Partition int   `json:"partition"`
	Offset    int64 `json:"offset"`
	// Milliseconds since 1970.
	Timestamp int64  `json:"timestamp"`
	Key       string `json:"key"`
	Value     string `json:"value"`
	// The last value of each.
	Headers  map[string]string `json:"headers"`
	RawKey   []byte            `json:"rawKey"`
	RawValue []byte            `json:"rawValue"`
	// All values of each.
	RawHeaders map[string][][]byte `json:"rawHeaders"`
	// With 'schema': the JSON of a key that names one.
	DecodedKey string `json:"decodedKey"`
	// With 'schema': why the value was not decoded.
	Undecodable string `json:"undecodable"`
	// With 'schema': AVRO, PROTOBUF or JSON, for a decoded value.
	SchemaType string `json:"schemaType"`
	// The same for a decoded key.
	KeySchemaType string `json:"keySchemaType"`
}

// PartitionOffsets is a result of a call.
type PartitionOffsets struct {
	Partition int   `json:"partition"`
	Start     int64 `json:"start"`
	End       int64 `json:"end"`
	// From this offset on, an open transaction holds messages back.
	LastStable *int64 `json:"lastStable"`
}

// BrokerSetting is a result of a call.
type BrokerSetting struct {
	Key       string `json:"key"`
	Value     string `json:"value"`
	Source    string `json:"source"`
	IsIgnored bool   `json:"isIgnored"`
}

// BrokerListener is a result of a call.
type BrokerListener struct {
	Name     string `json:"name"`
	Protocol string `json:"protocol"`
	// The host and port that the listener advertises to clients.
	Address string `json:"address"`
	// The host and port on which it listens.
	BoundAddress string `json:"boundAddress"`
}

// BrokerLinkStatus is a result of a call.
type BrokerLinkStatus struct {
	Ends    []int `json:"ends"`
	IsCut   bool  `json:"isCut"`
	DelayMs int   `json:"delayMs"`
}

// CaughtPartition is a result of a call.
type CaughtPartition struct {
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	Offset    *int64 `json:"offset"`
	Count     int    `json:"count"`
}

// CaughtRequest is a result of a call.
type CaughtRequest struct {
	// Milliseconds since 1970.
	At         int64             `json:"at"`
	Broker     int               `json:"broker"`
	API        string            `json:"api"`
	Version    int               `json:"version"`
	ClientID   string            `json:"clientId"`
	Connection string            `json:"connection"`
	Listener   string            `json:"listener"`
	Request    map[string]any    `json:"request"`
	Partitions []CaughtPartition `json:"partitions"`
}

// RegistryCall is a result of a call.
type RegistryCall struct {
	// Milliseconds since 1970.
	At     int64  `json:"at"`
	Method string `json:"method"`
	Path   string `json:"path"`
}

// ClientRequest is a result of a call.
type ClientRequest struct {
	// Milliseconds since 1970.
	At         int64          `json:"at"`
	Broker     int            `json:"broker"`
	API        string         `json:"api"`
	Version    int            `json:"version"`
	ClientID   string         `json:"clientId"`
	Connection string         `json:"connection"`
	Listener   string         `json:"listener"`
	Request    map[string]any `json:"request"`
	Answer     map[string]any `json:"answer"`
	// Milliseconds since 1970.
	AnsweredAt int64 `json:"answeredAt"`
	// The id of the fault that hit it.
	Fault     *int             `json:"fault"`
	Closed    bool             `json:"closed"`
	Error     string           `json:"error"`
	Batches   []map[string]any `json:"batches"`
	Delivered []map[string]any `json:"delivered"`
	Shared    []map[string]any `json:"shared"`
	Commits   []map[string]any `json:"commits"`
}

// ClusterOptions holds the options of a call.
type ClusterOptions struct {
	// How many brokers. Default: 3.
	Brokers int `json:"brokers,omitempty"`
	// The brokers refuse what Apache Kafka refuses. Default: true.
	Strict *bool `json:"strict,omitempty"`
	// Also runs a schema registry.
	SchemaRegistry bool `json:"schemaRegistry,omitempty"`
	// A folder of schemas, which a registry then has in every test.
	Schemas string `json:"schemas,omitempty"`
	// The topics that every test has. Each is NAME[:PARTITIONS[:REPLICAS]].
	Topics []string `json:"topics,omitempty"`
	// Settings of the brokers, under Kafka's names.
	Settings map[string]any `json:"settings,omitempty"`
	// Further flags of conclave run.
	Arguments []string `json:"arguments,omitempty"`
	// How the cluster is emptied. With clear, a service can stay connected. Default: reset.
	BetweenTests string `json:"betweenTests,omitempty"`
	// A folder that gets the trace of each failed test. Default: CONCLAVE_TRACES, or none.
	Traces string `json:"traces,omitempty"`
	// For how long nothing must be written until the cluster is idle. Default: 100, or 0 with a wait for commits.
	QuietMs *int `json:"quietMs,omitempty"`
	// Topics that a clear and the waits leave alone; * stands for any text.
	KeptTopics []string `json:"keptTopics,omitempty"`
	// Clears and waits for idleness wait until these groups have committed; * stands for all connected ones.
	WaitForCommits []string `json:"waitForCommits,omitempty"`
}

// WaitForHealthyOptions holds the options of a call.
type WaitForHealthyOptions struct {
	// Also until every broker serves and all replicas are in sync.
	Brokers bool `json:"brokers,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// WaitForIdleOptions holds the options of a call.
type WaitForIdleOptions struct {
	// For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits.
	QuietMs *int `json:"quietMs,omitempty"`
	// Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none.
	KeptTopics []string `json:"keptTopics,omitempty"`
	// Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none.
	WaitForCommits []string `json:"waitForCommits,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// ClearOptions holds the options of a call.
type ClearOptions struct {
	// First waits at most this long for work in flight. Default: 0, or 20000 with a wait for commits.
	IdleTimeoutMs int `json:"idleTimeoutMs,omitempty"`
	// For how long nothing must be written. Default: the cluster's, or 100, or 0 with a wait for commits.
	QuietMs *int `json:"quietMs,omitempty"`
	// Topics that a clear and the waits leave alone; * stands for any text. Default: the cluster's, or none.
	KeptTopics []string `json:"keptTopics,omitempty"`
	// Waits until these groups have committed; * stands for all connected ones. Default: the cluster's, or none.
	WaitForCommits []string `json:"waitForCommits,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// WaitOptions holds the options of a call.
type WaitOptions struct {
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// RegisterSchemaOptions holds the options of a call.
type RegisterSchemaOptions struct {
	// The format of the schema. Default: what the text shows.
	SchemaType string `json:"schemaType,omitempty"`
	// Each has a name, a subject and a version. Default: the subjects with the names that it needs.
	References []map[string]any `json:"references,omitempty"`
	// Also if it is incompatible.
	Force bool `json:"force,omitempty"`
}

// CheckSchemaOptions holds the options of a call.
type CheckSchemaOptions struct {
	// The format of the schema. Default: what the text shows.
	SchemaType string `json:"schemaType,omitempty"`
	// Each has a name, a subject and a version. Default: the subjects with the names that it needs.
	References []map[string]any `json:"references,omitempty"`
}

// CreateTopicOptions holds the options of a call.
type CreateTopicOptions struct {
	// How many partitions. Default: num.partitions if it was given, or 1.
	Partitions int `json:"partitions,omitempty"`
	// How many replicas. Default: default.replication.factor if it was given, or 1.
	ReplicationFactor int `json:"replicationFactor,omitempty"`
	// Such as retentionMs, with Kafka's other settings by their names in the member extra.
	Config map[string]any `json:"config,omitempty"`
	// 'auto', 'none', or the replicas of each partition. Default: 'auto'.
	Assignment any `json:"assignment,omitempty"`
	// How 'auto' places replicas: 'striped', 'roundRobin' or 'resource'. Default: 'striped'.
	Strategy string `json:"strategy,omitempty"`
	// The leader epoch with which the partitions begin: 0 or 1. Default: 1.
	FirstLeaderEpoch *int `json:"firstLeaderEpoch,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// AlterTopicConfigsOptions holds the options of a call.
type AlterTopicConfigsOptions struct {
	// Returns the result without changing anything.
	ValidateOnly bool `json:"validateOnly,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// ListPartitionsOptions holds the options of a call.
type ListPartitionsOptions struct {
	// Only those of this topic. Default: all topics.
	Topic string `json:"topic,omitempty"`
	// Only those that are offline or under-replicated.
	OnlyProblems bool `json:"onlyProblems,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// ElectLeadersOptions holds the options of a call.
type ElectLeadersOptions struct {
	// Only these, each with topic and partition. Default: all.
	Partitions []map[string]any `json:"partitions,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// WaitForGroupOptions holds the options of a call.
type WaitForGroupOptions struct {
	// The topics in question. Default: those that the group reads.
	Topics []string `json:"topics,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// WaitForConsumersOptions holds the options of a call.
type WaitForConsumersOptions struct {
	// The topics in question. Default: those that the group reads.
	Topics []string `json:"topics,omitempty"`
	// The group must have this many. Default: 1.
	Members int `json:"members,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// ResetOffsetsOptions holds the options of a call.
type ResetOffsetsOptions struct {
	// To the start of each partition, its end, or this offset.
	To any `json:"to,omitempty"`
	// To the first message from this time on, in milliseconds since 1970.
	Time int64 `json:"time,omitempty"`
	// By this distance, but not beyond the start or the end.
	ShiftBy int64 `json:"shiftBy,omitempty"`
	// The topics in question. Default: those that the group reads.
	Topics []string `json:"topics,omitempty"`
	// Only the offsets of this partition. Default: all partitions.
	Partition *int `json:"partition,omitempty"`
	// Returns the result without changing anything.
	ValidateOnly bool `json:"validateOnly,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// EvictMemberOptions holds the options of a call.
type EvictMemberOptions struct {
	// A member id, an instance id or a client id. Default: the first member.
	Member string `json:"member,omitempty"`
}

// MoveCoordinatorOptions holds the options of a call.
type MoveCoordinatorOptions struct {
	// The group. Give this or transactionalId.
	Group string `json:"group,omitempty"`
	// The transactional id.
	TransactionalID string `json:"transactionalId,omitempty"`
	// The broker that takes over. Default: the next one that can.
	Broker int `json:"broker,omitempty"`
}

// MoveLeaderOptions holds the options of a call.
type MoveLeaderOptions struct {
	// The broker that takes over. Default: the next one that can.
	Broker int `json:"broker,omitempty"`
}

// DisturbRequestsOptions holds the options of a call.
type DisturbRequestsOptions struct {
	// Kafka's name, such as 'Produce', or a list of them. Default: any.
	API any `json:"api,omitempty"`
	// Only requests to this broker. Default: any.
	Broker int `json:"broker,omitempty"`
	// Only requests of this client. Default: any.
	ClientID string `json:"clientId,omitempty"`
	// Only requests that name this group, which a Fetch never does. Default: any.
	Group string `json:"group,omitempty"`
	// Only requests with this transactional id. Default: any.
	TransactionalID string `json:"transactionalId,omitempty"`
	// Only requests for this topic. Default: any.
	Topic string `json:"topic,omitempty"`
	// Only requests for this partition. Default: any.
	Partition *int `json:"partition,omitempty"`
	// Only requests that write, ask for or commit this offset, or a later one.
	Offset int64 `json:"offset,omitempty"`
	// The request waits for this time.
	DelayMs int `json:"delayMs,omitempty"`
	// Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its number.
	Error any `json:"error,omitempty"`
	// Closes the connection instead of responding.
	Disconnect bool `json:"disconnect,omitempty"`
	// The request takes effect first, and only its response is disturbed. Default: only for errors after a write.
	AfterEffect *bool `json:"afterEffect,omitempty"`
	// Fetches deliver only the messages before this offset.
	EndFetchAt *int64 `json:"endFetchAt,omitempty"`
	// How many requests are hit. Default: 1, or all with a duration.
	Count any `json:"count,omitempty"`
	// The fault ends this long after its first hit.
	DurationMs int `json:"durationMs,omitempty"`
}

// DisturbRegistryOptions holds the options of a call.
type DisturbRegistryOptions struct {
	// Such as 'GET'. Default: any.
	Method string `json:"method,omitempty"`
	// Without the query, such as '/subjects/orders-*'. Default: any.
	Path string `json:"path,omitempty"`
	// From 400 to 599.
	Status int `json:"status,omitempty"`
	// The request waits for this time.
	DelayMs int `json:"delayMs,omitempty"`
	// Closes the connection instead of responding.
	Disconnect bool `json:"disconnect,omitempty"`
	// How many requests are hit. Default: 1, or all with a duration.
	Count any `json:"count,omitempty"`
	// The fault ends this long after its first hit.
	DurationMs int `json:"durationMs,omitempty"`
}

// AddBrokerOptions holds the options of a call.
type AddBrokerOptions struct {
	// The id of the broker. Default: the next free one.
	ID int `json:"id,omitempty"`
	// Its port. Default: a free one, or the next after those in listeners.
	Port int `json:"port,omitempty"`
	// Its rack.
	Rack string `json:"rack,omitempty"`
}

// SendOptions holds the options of a call.
type SendOptions struct {
	// Whose default chooses the partition of a key. Default: 'java'.
	Partitioner string `json:"partitioner,omitempty"`
	// Encodes the values with a schema of this subject in the registry.
	Subject string `json:"subject,omitempty"`
	// The version of that subject. Default: the latest.
	Version int `json:"version,omitempty"`
	// The message type in a Protobuf schema. Default: the first.
	MessageType string `json:"messageType,omitempty"`
	// Encodes the keys with the latest schema of this subject.
	KeySubject string `json:"keySubject,omitempty"`
	// Refuses a missing topic instead of creating it.
	MustExist bool `json:"mustExist,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// TraceOptions holds the options of a call.
type TraceOptions struct {
	// Whose default chooses the partition of a key. Default: 'java'.
	Partitioner string `json:"partitioner,omitempty"`
	// Encodes the values with a schema of this subject in the registry.
	Subject string `json:"subject,omitempty"`
	// The version of that subject. Default: the latest.
	Version int `json:"version,omitempty"`
	// The message type in a Protobuf schema. Default: the first.
	MessageType string `json:"messageType,omitempty"`
	// Encodes the keys with the latest schema of this subject.
	KeySubject string `json:"keySubject,omitempty"`
	// Refuses a missing topic instead of creating it.
	MustExist bool `json:"mustExist,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// MessagesOptions holds the options of a call.
type MessagesOptions struct {
	// Only messages of this partition. Default: all partitions.
	Partition *int `json:"partition,omitempty"`
	// Only messages from this offset on.
	Offset int64 `json:"offset,omitempty"`
	// Only messages from this time on, in milliseconds since 1970.
	Time int64 `json:"time,omitempty"`
	// Only messages with this key.
	Key []byte `json:"key,omitempty"`
	// Only messages with this text in their key, value or headers, in any case.
	Contains string `json:"contains,omitempty"`
	// At most this many of the oldest.
	Limit int `json:"limit,omitempty"`
	// At most this many of the newest.
	Last int `json:"last,omitempty"`
	// Waits until there are this many. Default: 0.
	AtLeast int `json:"atLeast,omitempty"`
	// The form of the values. With 'schema', the registry decodes the values to JSON. Default: 'text'.
	As string `json:"as,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// OffsetsOptions holds the options of a call.
type OffsetsOptions struct {
	// Leaves out the partitions without a leader, instead of waiting.
	Partial bool `json:"partial,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// EmptyOptions holds the options of a call.
type EmptyOptions struct {
	// Only those of this partition.
	Partition *int `json:"partition,omitempty"`
	// With partition: only those before this offset.
	Before *int64 `json:"before,omitempty"`
	// How long the call may wait.
	TimeoutMs int `json:"timeoutMs,omitempty"`
}

// RestartOptions holds the options of a call.
type RestartOptions struct {
	// It starts without its data.
	Wipe bool `json:"wipe,omitempty"`
}

// CutOptions holds the options of a call.
type CutOptions struct {
	// Only the messages from this node. Default: both directions.
	From int `json:"from,omitempty"`
}

// SetFaultsOptions holds the options of a call.
type SetFaultsOptions struct {
	// How long each message waits: a time, or the least and the most.
	DelayMs any `json:"delayMs,omitempty"`
	// The share of messages that is lost, from 0 to 1. Default: 0.
	DropRate float64 `json:"dropRate,omitempty"`
	// The share of messages that is repeated. Default: 0.
	DuplicateRate float64 `json:"duplicateRate,omitempty"`
	// The share of messages that is held back for up to 20 ms. Default: 0.
	ReorderRate float64 `json:"reorderRate,omitempty"`
	// This many connection attempts fail. Default: 0.
	RefuseHandshakes int `json:"refuseHandshakes,omitempty"`
	// The connection breaks once, after this many messages.
	CloseAfterMessages int `json:"closeAfterMessages,omitempty"`
	// Only the messages from this node. Default: both directions.
	From int `json:"from,omitempty"`
}

// RequestsOptions holds the options of a call.
type RequestsOptions struct {
	// Only those with Kafka's name, such as 'Produce'.
	API string `json:"api,omitempty"`
}

// Topic stands for the messages of a topic.
type Topic struct {
	client *client
	Name   string
}

// Topic returns the messages of a topic.
func (h *Cluster) Topic(name string) Topic {
	return Topic{h.client, name}
}

// Broker stands for a running broker.
type Broker struct {
	client *client
	ID     int
}

// Broker returns a running broker.
func (h *Cluster) Broker(id int) Broker {
	return Broker{h.client, id}
}

// BrokerLink stands for the link through which two brokers replicate.
type BrokerLink struct {
	client *client
	A      int
	B      int
}

// BrokerLink returns the link through which two brokers replicate.
func (h *Cluster) BrokerLink(a int, b int) BrokerLink {
	return BrokerLink{h.client, a, b}
}

// Node stands for a Raft node, which holds the metadata.
type Node struct {
	client *client
	ID     int
}

// Node returns a Raft node, which holds the metadata.
func (h *Cluster) Node(id int) Node {
	return Node{h.client, id}
}

// Link stands for the link between two Raft nodes.
type Link struct {
	client *client
	A      int
	B      int
}

// Link returns the link between two Raft nodes.
func (h *Cluster) Link(a int, b int) Link {
	return Link{h.client, a, b}
}

// DisturbedRequests stands for a fault of requests.
type DisturbedRequests struct {
	client *client
	ID     int
}

// DisturbedRegistry stands for a fault of the schema registry.
type DisturbedRegistry struct {
	client *client
	ID     int
}

// RequestRecord stands for a record of the requests of Kafka clients.
type RequestRecord struct {
	client *client
}

// WaitForHealthy waits until the Raft nodes and their links are healthy.
func (h *Cluster) WaitForHealthy(options ...WaitForHealthyOptions) error {
	_, err := call[any](h.client, request{"POST /v1/health/wait", []any{}, members{}, options})
	return err
}

// Status describes the Raft nodes, their links and their health.
func (h *Cluster) Status() (ClusterStatus, error) {
	got, err := call[struct{ Status ClusterStatus }](h.client, request{"GET /v1/status", []any{}, members{}, nil})
	return got.Status, err
}

// WaitForIdle waits until consumers have taken all messages, no transaction or rebalance is open, and nobody writes.
func (h *Cluster) WaitForIdle(options ...WaitForIdleOptions) error {
	_, err := call[any](h.client, request{"POST /v1/idle/wait", []any{}, members{}, options})
	return err
}

// Clear ends all faults, and empties the cluster down to its baseline, while connected clients go on.
func (h *Cluster) Clear(options ...ClearOptions) (Cleared, error) {
	return call[Cleared](h.client, request{"POST /v1/clear", []any{}, members{}, options})
}

// Reset ends all faults, and empties the cluster down to its baseline.
func (h *Cluster) Reset() error {
	_, err := call[any](h.client, request{"POST /v1/reset", []any{}, members{}, nil})
	return err
}

// SetBaseline makes the present topics, schemas, users and ACLs the state to which clear and reset return.
func (h *Cluster) SetBaseline() error {
	_, err := call[any](h.client, request{"POST /v1/baseline", []any{}, members{}, nil})
	return err
}

// Age makes messages, offsets, transactions and logins older, and cleans up.
func (h *Cluster) Age(ms int64, options ...WaitOptions) error {
	_, err := call[any](h.client, request{"POST /v1/age", []any{}, members{"ms": ms}, options})
	return err
}

// Findings lists what clients did that Apache Kafka refuses.
func (h *Cluster) Findings() ([]Finding, error) {
	return call[[]Finding](h.client, request{"GET /v1/findings", []any{}, members{}, nil})
}

// Clients lists the Kafka clients with their errors.
func (h *Cluster) Clients() ([]ClientInfo, error) {
	return call[[]ClientInfo](h.client, request{"GET /v1/clients", []any{}, members{}, nil})
}

// ACLs returns the access control lists.
func (h *Cluster) ACLs() (AccessControl, error) {
	return call[AccessControl](h.client, request{"GET /v1/acls", []any{}, members{}, nil})
}

// RegisterSchema registers a schema.
func (h *Cluster) RegisterSchema(subject string, schema string, options ...RegisterSchemaOptions) (RegisteredSchema, error) {
	return call[RegisteredSchema](h.client, request{"POST /v1/schemas/{}", []any{subject}, members{"schema": schema}, options})
}

// CheckSchema says whether a subject would take a schema, or why not.
func (h *Cluster) CheckSchema(subject string, schema string, options ...CheckSchemaOptions) (CheckedSchema, error) {
	return call[CheckedSchema](h.client, request{"POST /v1/schemas/{}/check", []any{subject}, members{"schema": schema}, options})
}

// DeleteSubject deletes a subject of the registry.
func (h *Cluster) DeleteSubject(subject string) error {
	_, err := call[any](h.client, request{"DELETE /v1/schemas/{}", []any{subject}, members{}, nil})
	return err
}

// ListTopics lists the topics.
func (h *Cluster) ListTopics(options ...WaitOptions) ([]TopicInfo, error) {
	return call[[]TopicInfo](h.client, request{"GET /v1/topics", []any{}, members{}, options})
}

// CreateTopic creates a topic with one partition and one replica, unless options or given settings say otherwise.
func (h *Cluster) CreateTopic(name string, options ...CreateTopicOptions) (TopicInfo, error) {
	return call[TopicInfo](h.client, request{"POST /v1/topics", []any{}, members{"name": name}, options})
}

// GetTopic describes a topic, or fails with TopicNotFound.
func (h *Cluster) GetTopic(name string, options ...WaitOptions) (TopicInfo, error) {
	got, err := call[struct{ Topic TopicInfo }](h.client, request{"GET /v1/topics/{}", []any{name}, members{}, options})
	return got.Topic, err
}

// DeleteTopic deletes a topic.
func (h *Cluster) DeleteTopic(name string, options ...WaitOptions) error {
	_, err := call[any](h.client, request{"DELETE /v1/topics/{}", []any{name}, members{}, options})
	return err
}

// AlterTopicConfigs changes settings under Kafka's names; each change has key, op and value.
func (h *Cluster) AlterTopicConfigs(name string, changes []map[string]any, options ...AlterTopicConfigsOptions) (TopicInfo, error) {
	return call[TopicInfo](h.client, request{"PATCH /v1/topics/{}/configs", []any{name}, members{"changes": changes}, options})
}

// AddPartitions adds partitions until the topic has this total.
func (h *Cluster) AddPartitions(name string, total int, options ...WaitOptions) ([]PartitionInfo, error) {
	return call[[]PartitionInfo](h.client, request{"POST /v1/topics/{}/partitions", []any{name}, members{"total": total}, options})
}

// ListPartitions lists the partitions with their leaders and replicas.
func (h *Cluster) ListPartitions(options ...ListPartitionsOptions) ([]PartitionInfo, error) {
	return call[[]PartitionInfo](h.client, request{"GET /v1/partitions", []any{}, members{}, options})
}

// ElectLeaders elects leaders of partitions.
func (h *Cluster) ElectLeaders(kind string, options ...ElectLeadersOptions) error {
	_, err := call[any](h.client, request{"POST /v1/elections", []any{}, members{"kind": kind}, options})
	return err
}

// CountMessages counts the offsets in each topic, which gives null if it does not exist or lacks a leader.
func (h *Cluster) CountMessages(topics []string) ([]*int64, error) {
	got, err := call[struct{ Counts []*int64 }](h.client, request{"POST /v1/message-counts", []any{}, members{"topics": topics}, nil})
	return got.Counts, err
}

// ConsumerGroups lists the consumer groups with their lag.
func (h *Cluster) ConsumerGroups(options ...WaitOptions) ([]ConsumerGroup, error) {
	return call[[]ConsumerGroup](h.client, request{"GET /v1/groups", []any{}, members{}, options})
}

// DescribeGroup describes a group with its members, and its offset and lag in each partition.
func (h *Cluster) DescribeGroup(groupID string, options ...WaitOptions) (DescribedGroup, error) {
	return call[DescribedGroup](h.client, request{"GET /v1/groups/{}", []any{groupID}, members{}, options})
}

// DeleteGroup deletes a group.
func (h *Cluster) DeleteGroup(groupID string, options ...WaitOptions) error {
	_, err := call[any](h.client, request{"DELETE /v1/groups/{}", []any{groupID}, members{}, options})
	return err
}

// Rebalances lists the last rebalances of a group with their causes, the newest first.
func (h *Cluster) Rebalances(groupID string, options ...WaitOptions) ([]Rebalance, error) {
	return call[[]Rebalance](h.client, request{"GET /v1/groups/{}/rebalances", []any{groupID}, members{}, options})
}

// WaitForGroup waits until the group has committed every message of its topics.
func (h *Cluster) WaitForGroup(groupID string, options ...WaitForGroupOptions) error {
	_, err := call[any](h.client, request{"POST /v1/groups/{}/wait", []any{groupID}, members{}, options})
	return err
}

// WaitForConsumers waits until the consumers of the group get every message that is sent.
func (h *Cluster) WaitForConsumers(groupID string, options ...WaitForConsumersOptions) error {
	_, err := call[any](h.client, request{"POST /v1/groups/{}/wait-for-consumers", []any{groupID}, members{}, options})
	return err
}

// ResetOffsets moves the offsets of a group without members.
func (h *Cluster) ResetOffsets(groupID string, options ...ResetOffsetsOptions) ([]MovedOffset, error) {
	return call[[]MovedOffset](h.client, request{"POST /v1/groups/{}/reset-offsets", []any{groupID}, members{}, options})
}

// EvictMember removes a member from its group, as the end of its session would, and returns its id.
func (h *Cluster) EvictMember(groupID string, options ...EvictMemberOptions) (string, error) {
	got, err := call[struct{ MemberID string }](h.client, request{"POST /v1/groups/{}/evict", []any{groupID}, members{}, options})
	return got.MemberID, err
}

// RebalanceGroup makes the group rebalance, and waits until it is stable.
func (h *Cluster) RebalanceGroup(groupID string, options ...WaitOptions) error {
	_, err := call[any](h.client, request{"POST /v1/groups/{}/rebalance", []any{groupID}, members{}, options})
	return err
}

// ExpireTransaction aborts the open transaction and fences its producer, as its timeout would.
func (h *Cluster) ExpireTransaction(transactionalID string) error {
	_, err := call[any](h.client, request{"POST /v1/transactions/{}/expire", []any{transactionalID}, members{}, nil})
	return err
}

// MoveCoordinator gives a group or a transactional id another coordinator, and returns its id.
func (h *Cluster) MoveCoordinator(options ...MoveCoordinatorOptions) (int, error) {
	got, err := call[struct{ Broker int }](h.client, request{"POST /v1/coordinators", []any{}, members{}, options})
	return got.Broker, err
}

// MoveLeader makes another in-sync replica the leader of a partition, and returns its id.
func (h *Cluster) MoveLeader(topic string, partition int, options ...MoveLeaderOptions) (int, error) {
	got, err := call[struct{ Broker int }](h.client, request{"POST /v1/leaders", []any{}, members{"topic": topic, "partition": partition}, options})
	return got.Broker, err
}

// DisturbRequests refuses or delays the next requests of Kafka clients, or closes their connections.
func (h *Cluster) DisturbRequests(options ...DisturbRequestsOptions) (DisturbedRequests, error) {
	got, err := call[struct{ ID int }](h.client, request{"POST /v1/disturbances", []any{}, members{}, options})
	return DisturbedRequests{h.client, got.ID}, err
}

// Disturbances lists the faults of requests that have not ended.
func (h *Cluster) Disturbances() ([]DisturbedRequests, error) {
	all, err := call[[]DisturbedRequests](h.client, request{"GET /v1/disturbances", []any{}, members{}, nil})
	for at := range all {
		all[at].client = h.client
	}
	return all, err
}

// DisturbRegistry refuses or delays the next requests to the schema registry, or closes their connections.
func (h *Cluster) DisturbRegistry(options ...DisturbRegistryOptions) (DisturbedRegistry, error) {
	got, err := call[struct{ ID int }](h.client, request{"POST /v1/registry-disturbances", []any{}, members{}, options})
	return DisturbedRegistry{h.client, got.ID}, err
}

// RegistryDisturbances lists the faults of the registry that have not ended.
func (h *Cluster) RegistryDisturbances() ([]DisturbedRegistry, error) {
	all, err := call[[]DisturbedRegistry](h.client, request{"GET /v1/registry-disturbances", []any{}, members{}, nil})
	for at := range all {
		all[at].client = h.client
	}
	return all, err
}

// RecordRequests begins a record of the requests of Kafka clients, in place of an earlier one.
func (h *Cluster) RecordRequests() (RequestRecord, error) {
	_, err := call[any](h.client, request{"POST /v1/requests", []any{}, members{}, nil})
	return RequestRecord{h.client}, err
}

// ListBrokers lists the brokers.
func (h *Cluster) ListBrokers(options ...WaitOptions) ([]DescribedBroker, error) {
	return call[[]DescribedBroker](h.client, request{"GET /v1/brokers", []any{}, members{}, options})
}

// AddBroker starts another broker.
func (h *Cluster) AddBroker(options ...AddBrokerOptions) (Broker, error) {
	got, err := call[struct{ ID int }](h.client, request{"POST /v1/brokers/add", []any{}, members{}, options})
	return Broker{h.client, got.ID}, err
}

// AddNode adds a Raft node.
func (h *Cluster) AddNode() (Node, error) {
	got, err := call[struct{ ID int }](h.client, request{"POST /v1/nodes", []any{}, members{}, nil})
	return Node{h.client, got.ID}, err
}

// AddNodeInRegionOf adds a Raft node to the region of another.
func (h *Cluster) AddNodeInRegionOf(regionOf int) (Node, error) {
	got, err := call[struct{ ID int }](h.client, request{"POST /v1/nodes", []any{}, members{"regionOf": regionOf}, nil})
	return Node{h.client, got.ID}, err
}

// RemoveNode removes a Raft node.
func (h *Cluster) RemoveNode(id int) error {
	_, err := call[any](h.client, request{"DELETE /v1/nodes/{}", []any{id}, members{}, nil})
	return err
}

// TransferLeadership makes the node the leader.
func (h *Cluster) TransferLeadership(id int) error {
	_, err := call[any](h.client, request{"POST /v1/nodes/{}/transfer", []any{id}, members{}, nil})
	return err
}

// Partition cuts every link between Raft nodes of different groups.
func (h *Cluster) Partition(groups [][]int) error {
	_, err := call[any](h.client, request{"POST /v1/partition", []any{}, members{"groups": groups}, nil})
	return err
}

// Heal restores every link of nodes and of brokers.
func (h *Cluster) Heal() error {
	_, err := call[any](h.client, request{"POST /v1/heal", []any{}, members{}, nil})
	return err
}

// send writes messages, and returns their partitions and offsets once all in-sync replicas have them.
func (h Topic) send(messages []any, options ...SendOptions) ([]Written, error) {
	return call[[]Written](h.client, request{"POST /v1/topics/{}/messages", []any{h.Name}, members{"messages": messages}, options})
}

// trace writes one message, and tells when each replica had it.
func (h Topic) trace(message map[string]any, options ...TraceOptions) (TracedMessage, error) {
	return call[TracedMessage](h.client, request{"POST /v1/topics/{}/trace", []any{h.Name}, message, options})
}

// Messages returns the messages that consumers can read, uncut and sorted by partition and offset.
func (h Topic) Messages(options ...MessagesOptions) ([]Message, error) {
	return call[[]Message](h.client, request{"POST /v1/topics/{}/read", []any{h.Name}, members{}, options})
}

// Offsets says where the messages of each partition begin and end.
func (h Topic) Offsets(options ...OffsetsOptions) ([]PartitionOffsets, error) {
	return call[[]PartitionOffsets](h.client, request{"GET /v1/topics/{}/offsets", []any{h.Name}, members{}, options})
}

// Empty deletes all messages of the topic.
func (h Topic) Empty(options ...EmptyOptions) error {
	_, err := call[any](h.client, request{"POST /v1/topics/{}/empty", []any{h.Name}, members{}, options})
	return err
}

// Compact compacts the topic at once.
func (h Topic) Compact(options ...WaitOptions) error {
	_, err := call[any](h.client, request{"POST /v1/topics/{}/compact", []any{h.Name}, members{}, options})
	return err
}

// Address returns its host and port, which a restart keeps.
func (h Broker) Address() (string, error) {
	got, err := call[struct{ Addr string }](h.client, request{"GET /v1/brokers/{}", []any{h.ID}, members{}, nil})
	return got.Addr, err
}

// Settings lists the settings of the broker.
func (h Broker) Settings() ([]BrokerSetting, error) {
	return call[[]BrokerSetting](h.client, request{"GET /v1/brokers/{}/configs", []any{h.ID}, members{}, nil})
}

// Listeners lists the client listeners of the broker, with their addresses.
func (h Broker) Listeners() ([]BrokerListener, error) {
	return call[[]BrokerListener](h.client, request{"GET /v1/brokers/{}/listeners", []any{h.ID}, members{}, nil})
}

// Kill ends the broker at once, like kill -9.
func (h Broker) Kill() error {
	_, err := call[any](h.client, request{"POST /v1/brokers/{}/kill", []any{h.ID}, members{}, nil})
	return err
}

// Stop ends the broker after it has handed over what it leads.
func (h Broker) Stop() error {
	_, err := call[any](h.client, request{"POST /v1/brokers/{}/stop", []any{h.ID}, members{}, nil})
	return err
}

// Pause makes the broker stand still, with its connections open.
func (h Broker) Pause() error {
	_, err := call[any](h.client, request{"POST /v1/brokers/{}/pause", []any{h.ID}, members{}, nil})
	return err
}

// Resume lets a paused broker go on.
func (h Broker) Resume() error {
	_, err := call[any](h.client, request{"POST /v1/brokers/{}/resume", []any{h.ID}, members{}, nil})
	return err
}

// Restart starts the broker again.
func (h Broker) Restart(options ...RestartOptions) error {
	_, err := call[any](h.client, request{"POST /v1/brokers/{}/restart", []any{h.ID}, members{}, options})
	return err
}

// Cut keeps the two brokers from replicating.
func (h BrokerLink) Cut() (BrokerLinkStatus, error) {
	return call[BrokerLinkStatus](h.client, request{"POST /v1/broker-links/{}/{}/cut", []any{h.A, h.B}, members{}, nil})
}

// Delay delays the replication between the two brokers.
func (h BrokerLink) Delay(ms int) (BrokerLinkStatus, error) {
	return call[BrokerLinkStatus](h.client, request{"POST /v1/broker-links/{}/{}/delay", []any{h.A, h.B}, members{"ms": ms}, nil})
}

// Heal removes the cut and the delay.
func (h BrokerLink) Heal() (BrokerLinkStatus, error) {
	return call[BrokerLinkStatus](h.client, request{"POST /v1/broker-links/{}/{}/heal", []any{h.A, h.B}, members{}, nil})
}

// TakeSnapshot makes the node take a snapshot.
func (h Node) TakeSnapshot() error {
	_, err := call[any](h.client, request{"POST /v1/nodes/{}/snapshot", []any{h.ID}, members{}, nil})
	return err
}

// Kill ends the node at once, like kill -9.
func (h Node) Kill() error {
	_, err := call[any](h.client, request{"POST /v1/nodes/{}/kill", []any{h.ID}, members{}, nil})
	return err
}

// Stop ends the node after it has handed over what it leads.
func (h Node) Stop() error {
	_, err := call[any](h.client, request{"POST /v1/nodes/{}/stop", []any{h.ID}, members{}, nil})
	return err
}

// Pause makes the node stand still, with its connections open.
func (h Node) Pause() error {
	_, err := call[any](h.client, request{"POST /v1/nodes/{}/pause", []any{h.ID}, members{}, nil})
	return err
}

// Resume lets a paused node go on.
func (h Node) Resume() error {
	_, err := call[any](h.client, request{"POST /v1/nodes/{}/resume", []any{h.ID}, members{}, nil})
	return err
}

// Restart starts the node again.
func (h Node) Restart(options ...RestartOptions) error {
	_, err := call[any](h.client, request{"POST /v1/nodes/{}/restart", []any{h.ID}, members{}, options})
	return err
}

// Cut cuts the link.
func (h Link) Cut(options ...CutOptions) error {
	_, err := call[any](h.client, request{"POST /v1/links/{}/{}/cut", []any{h.A, h.B}, members{}, options})
	return err
}

// SetFaults replaces the faults of the link.
func (h Link) SetFaults(options ...SetFaultsOptions) error {
	_, err := call[any](h.client, request{"POST /v1/links/{}/{}/faults", []any{h.A, h.B}, members{}, options})
	return err
}

// Heal removes the cuts and faults.
func (h Link) Heal() error {
	_, err := call[any](h.client, request{"POST /v1/links/{}/{}/heal", []any{h.A, h.B}, members{}, nil})
	return err
}

// Hits counts the requests that the fault has hit.
func (h DisturbedRequests) Hits() (int, error) {
	got, err := call[struct{ Hits int }](h.client, request{"GET /v1/disturbances/{}", []any{h.ID}, members{}, nil})
	return got.Hits, err
}

// Left counts the requests that it may still hit, or is 'all'.
func (h DisturbedRequests) Left() (any, error) {
	got, err := call[struct{ Left any }](h.client, request{"GET /v1/disturbances/{}", []any{h.ID}, members{}, nil})
	return got.Left, err
}

// Fired waits for the first request that the fault hits, and returns it.
func (h DisturbedRequests) Fired(options ...WaitOptions) (CaughtRequest, error) {
	return call[CaughtRequest](h.client, request{"POST /v1/disturbances/{}/wait", []any{h.ID}, members{"answered": false}, options})
}

// Answered also waits for the response.
func (h DisturbedRequests) Answered(options ...WaitOptions) (CaughtRequest, error) {
	return call[CaughtRequest](h.client, request{"POST /v1/disturbances/{}/wait", []any{h.ID}, members{"answered": true}, options})
}

// End ends the fault.
func (h DisturbedRequests) End() error {
	_, err := call[any](h.client, request{"DELETE /v1/disturbances/{}", []any{h.ID}, members{}, nil})
	return err
}

// Hits counts the requests that the fault has hit.
func (h DisturbedRegistry) Hits() (int, error) {
	got, err := call[struct{ Hits int }](h.client, request{"GET /v1/registry-disturbances/{}", []any{h.ID}, members{}, nil})
	return got.Hits, err
}

// Left counts the requests that it may still hit, or is 'all'.
func (h DisturbedRegistry) Left() (any, error) {
	got, err := call[struct{ Left any }](h.client, request{"GET /v1/registry-disturbances/{}", []any{h.ID}, members{}, nil})
	return got.Left, err
}

// Fired waits for the first request that the fault hits, and returns it.
func (h DisturbedRegistry) Fired(options ...WaitOptions) (RegistryCall, error) {
	return call[RegistryCall](h.client, request{"POST /v1/registry-disturbances/{}/wait", []any{h.ID}, members{}, options})
}

// End ends the fault.
func (h DisturbedRegistry) End() error {
	_, err := call[any](h.client, request{"DELETE /v1/registry-disturbances/{}", []any{h.ID}, members{}, nil})
	return err
}

// Requests lists the recorded requests, in the order of their arrival.
func (h RequestRecord) Requests(options ...RequestsOptions) ([]ClientRequest, error) {
	return call[[]ClientRequest](h.client, request{"GET /v1/requests", []any{}, members{}, options})
}

// Stop ends the record.
func (h RequestRecord) Stop() error {
	_, err := call[any](h.client, request{"DELETE /v1/requests", []any{}, members{}, nil})
	return err
}
