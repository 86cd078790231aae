/**
 * Every exported metric by name, with its type, help text and source. Names and meanings follow etcd's server, Kafka's
 * controller and the common metrics of processes, where these have such a metric. Durations are in seconds, sizes in
 * bytes.
 */
import {
  countOf,
  eachBroker,
  eachDirection,
  eachLink,
  eachNode,
  eachRaft,
  eachRunningBroker,
  eachStore,
  eachThread,
  eachTimer,
  ofMetadata,
  problem,
  whole,
  type Samples,
} from './metric-samples.ts';

export interface MetricFamily {
  readonly name: string;
  readonly type: 'gauge' | 'counter' | 'histogram';
  readonly help: string;
  readonly samples: Samples;
}

function gauge(name: string, help: string, samples: Samples): MetricFamily {
  return { name: `conclave_${name}`, type: 'gauge', help, samples };
}

function counter(name: string, help: string, samples: Samples): MetricFamily {
  return { name: `conclave_${name}_total`, type: 'counter', help, samples };
}

function histogram(name: string, help: string, samples: Samples): MetricFamily {
  return { name: `conclave_${name}`, type: 'histogram', help, samples };
}

const server: readonly MetricFamily[] = [
  gauge(
    'server_up',
    'Whether the node runs. 0 after a kill, a stop or a crash.',
    eachNode(({ up }) => Number(up)),
  ),
  gauge(
    'server_paused',
    'Whether the node is paused.',
    eachNode(({ paused }) => Number(paused)),
  ),
  gauge(
    'server_has_leader',
    'Whether the node knows a leader.',
    eachRaft(({ leader }) => Number(leader !== null)),
  ),
  gauge(
    'server_is_leader',
    'Whether the node is the leader.',
    eachRaft(({ role }) => Number(role === 'leader')),
  ),
  gauge(
    'server_is_learner',
    'Whether the node is a learner, which has no vote.',
    eachRaft(({ voter }) => Number(!voter)),
  ),
  counter(
    'server_leader_changes_seen',
    'Changes of the leader seen by the node.',
    eachRaft((raft) => raft.leaderChanges),
  ),
  gauge(
    'server_term',
    'Current term of the node.',
    eachRaft(({ term }) => term),
  ),
  gauge(
    'server_commit_index',
    'Index of the last entry that the node knows to be committed.',
    eachRaft((raft) => raft.commitIndex),
  ),
  gauge(
    'server_applied_index',
    'Index of the last entry that the node has applied.',
    eachStore((store) => store.appliedIndex),
  ),
  gauge(
    'server_last_log_index',
    'Index of the last entry in the log of the node.',
    eachRaft((raft) => raft.lastLogIndex),
  ),
  gauge(
    'server_snapshot_index',
    'Index of the last entry in the newest snapshot.',
    eachRaft((raft) => raft.snapshotIndex),
  ),
  counter(
    'server_proposals_committed',
    'Committed entries.',
    eachRaft((raft) => raft.committedEntries),
  ),
  counter(
    'server_proposals_applied',
    'Applied entries.',
    eachStore((store) => store.appliedEntries),
  ),
  gauge(
    'server_proposals_pending',
    'Writes of this process without an answer yet.',
    whole(({ client }) => client.writesPending),
  ),
  counter('server_proposals_failed', 'Failed writes by error code.', ({ client }) =>
    Object.entries(client.writesFailed).map(([code, value]) => ({ labels: { code }, value })),
  ),
  gauge(
    'server_reads_pending',
    'Reads of this process without an answer yet.',
    whole(({ client }) => client.readsPending),
  ),
  counter(
    'server_snapshots_received',
    'Snapshots that the node received from a leader.',
    eachStore((store) => store.snapshotsReceived),
  ),
  histogram(
    'server_mailbox_depth',
    'Messages handled in each turn of the node.',
    eachRaft((raft) => raft.mailboxDepth),
  ),
  histogram(
    'server_batch_entries',
    'Entries in each write to the log.',
    eachRaft((raft) => raft.batchEntries),
  ),
];

const disk: readonly MetricFamily[] = [
  histogram(
    'disk_wal_fsync_duration_seconds',
    'Duration of each sync of the log.',
    eachRaft((raft) => raft.walSyncSeconds),
  ),
  histogram(
    'snapshot_save_duration_seconds',
    'Working time for each stored snapshot, without pauses.',
    eachStore((store) => store.snapshotSaveSeconds),
  ),
];

const network: readonly MetricFamily[] = [
  gauge(
    'network_connected',
    'Whether the link is connected.',
    eachLink(({ state }) => Number(state === 'connected')),
  ),
  gauge(
    'network_cut',
    'Whether the link is cut by an injected fault.',
    eachLink(({ state }) => Number(state === 'cut')),
  ),
  counter(
    'network_reconnects',
    'Reconnections of the link.',
    eachLink((link) => link.reconnects),
  ),
  counter(
    'network_messages_delivered',
    'Delivered messages.',
    eachDirection((reported) => reported.delivered),
  ),
  counter(
    'network_messages_dropped',
    'Lost messages.',
    eachDirection((reported) => reported.dropped),
  ),
  gauge(
    'network_messages_queued',
    'Messages waiting in the link.',
    eachDirection((reported) => reported.queued),
  ),
];

const brokers: readonly MetricFamily[] = [
  gauge(
    'broker_up',
    'Whether the broker runs.',
    eachBroker(({ state }) => Number(state === 'running' || state === 'paused')),
  ),
  gauge(
    'broker_paused',
    'Whether the broker is paused.',
    eachBroker(({ state }) => Number(state === 'paused')),
  ),
  counter(
    'broker_messages_in',
    'Messages written by clients.',
    eachRunningBroker(({ messagesIn }) => messagesIn),
  ),
  counter(
    'broker_bytes_in',
    'Bytes written by clients.',
    eachRunningBroker(({ bytesIn }) => bytesIn),
  ),
  counter(
    'broker_messages_out',
    'Messages read by clients.',
    eachRunningBroker(({ messagesOut }) => messagesOut),
  ),
  counter(
    'broker_bytes_out',
    'Bytes read by clients.',
    eachRunningBroker(({ bytesOut }) => bytesOut),
  ),
  gauge(
    'broker_leader_count',
    'Partitions that the broker leads.',
    eachRunningBroker(({ partitionsLed }) => partitionsLed),
  ),
];

const controller: readonly MetricFamily[] = [
  gauge(
    'controller_brokers',
    'Registered brokers.',
    ofMetadata(({ brokers }) => brokers),
  ),
  gauge(
    'controller_active_brokers',
    'Brokers that are not fenced.',
    ofMetadata((health) => health.brokers - countOf(health, 'fencedBrokers')),
  ),
  gauge('controller_fenced_brokers', 'Brokers that are fenced.', problem('fencedBrokers')),
  gauge(
    'controller_topics',
    'Topics.',
    ofMetadata(({ topics }) => topics),
  ),
  gauge(
    'controller_partitions',
    'Partitions.',
    ofMetadata(({ partitions }) => partitions),
  ),
  gauge('controller_offline_partitions', 'Partitions without a leader.', problem('offlinePartitions')),
  gauge(
    'controller_under_replicated_partitions',
    'Partitions with replicas that are not in sync.',
    problem('underReplicatedPartitions'),
  ),
  gauge(
    'controller_under_min_isr_partitions',
    'Partitions without a leader, or with fewer replicas in sync than min.insync.replicas.',
    problem('underMinIsrPartitions'),
  ),
];

const threads: readonly MetricFamily[] = [
  counter(
    'thread_active_seconds',
    'Working time of the thread, including waits for the disk.',
    eachThread((one) => one.activeSeconds),
  ),
  counter(
    'thread_idle_seconds',
    'Idle time of the thread.',
    eachThread((one) => one.idleSeconds),
  ),
  gauge(
    'thread_heap_used_bytes',
    'Heap in use.',
    eachThread((one) => one.heapUsedBytes),
  ),
  gauge(
    'thread_heap_size_bytes',
    'Heap allocated from the system.',
    eachThread((one) => one.heapTotalBytes),
  ),
  gauge(
    'thread_external_memory_bytes',
    'Memory outside the heap.',
    eachThread((one) => one.externalBytes),
  ),
];

const timers: readonly MetricFamily[] = [
  gauge(
    'timer_overdue_seconds',
    "How long ago a definition's timer has become due. 0 if it is not due.",
    eachTimer(({ overdueMs }) => overdueMs / 1_000),
  ),
  gauge(
    'timer_stuck',
    "Whether a definition's timer has a problem, which the status names.",
    eachTimer(({ isStuck }) => Number(isStuck)),
  ),
];

const wholeProcess: readonly MetricFamily[] = [
  {
    name: 'process_cpu_seconds_total',
    type: 'counter',
    help: 'CPU time of all threads.',
    samples: whole(({ process }) => process.cpuSeconds),
  },
  {
    name: 'process_resident_memory_bytes',
    type: 'gauge',
    help: 'Memory of the process.',
    samples: whole(({ process }) => process.residentBytes),
  },
  {
    name: 'process_start_time_seconds',
    type: 'gauge',
    help: 'Start time of the process in Unix seconds.',
    samples: whole(({ process }) => process.startSeconds),
  },
];

export const metricFamilies: readonly MetricFamily[] = [
  ...server,
  ...disk,
  ...network,
  ...brokers,
  ...controller,
  ...timers,
  ...threads,
  ...wholeProcess,
];
