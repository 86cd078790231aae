/** Builds a cluster's status, and decides whether it is healthy. Pure: it uses only what the host has gathered. */
import type { ErrorCode } from '../errors/errors.js';
import type { HealthProblem, MetadataHealth } from '../metadata/queries/health.js';

export interface NodeStatus {
  id: number;
  role: 'leader' | 'follower' | 'preCandidate' | 'candidate' | 'learner' | 'stopped';
  voter: boolean;
  paused: boolean;
  stopReason?: 'killed' | 'stopped' | ErrorCode;
  term: number;
  leader: number | null;
  commitIndex: number;
  appliedIndex: number;
  firstLogIndex: number;
  lastLogIndex: number;
  snapshotIndex: number;
}

export interface LinkStatus {
  ends: [number, number];
  state: 'connected' | 'connecting' | 'cut';
  delivered: number;
  dropped: number;
  reconnects: number;
  /** Why the last attempt to connect was refused, or why the connection broke. */
  lastError?: string;
}

/** The reasons why a cluster is not healthy. They name nodes by id, and links as "1-2". */
export type ClusterReason =
  | 'noLeader'
  | 'stoppedNodes'
  | 'pausedNodes'
  | 'nodesNotVoting'
  | 'laggingNodes'
  | 'unconnectedLinks';

export interface ClusterStatus {
  leader: number | null;
  term: number;
  /** There is a leader, every member is up, unpaused, a voter and not lagging, and every link is connected. */
  healthy: boolean;
  /** One readable line for each problem. Empty if the cluster is healthy. */
  problems: string[];
  /** The same problems grouped by reason. */
  reasons: HealthProblem<ClusterReason>[];
  /**
   * The health of the metadata that the leader has applied. Its problems (fenced brokers, partitions without a leader)
   * concern the managed system, and do not make the cluster itself unhealthy. Null: no leader has answered, or the
   * state machine is your own.
   */
  metadata: MetadataHealth | null;
  /**
   * One readable line for each broker that has ended, with the cause, and for each failure, damage or loss in a
   * broker's storage. They do not make the cluster unhealthy. Absent if there are none.
   */
  brokerProblems?: string[];
  /**
   * The ids of the brokers that were started in this process, and of those among them that serve Kafka clients now.
   * A broker that has ended and was unregistered is left out. They do not affect `healthy`. Absent if there are none.
   */
  brokers?: { started: readonly number[]; serving: readonly number[] };
  nodes: NodeStatus[];
  links: LinkStatus[];
}

/** A healthy node may be this many entries behind the leader's commit index. */
const MAX_LAG_ENTRIES = 1_000;

interface Finding {
  readonly reason: ClusterReason;
  readonly name: string;
  readonly line: string;
}

interface Gathered {
  readonly leader: { readonly id: number; readonly term: number } | null;
  readonly nodes: NodeStatus[];
  readonly links: LinkStatus[];
  /** The reason, in words, why each stopped node ended. */
  readonly failures: ReadonlyMap<number, string>;
  readonly metadata: MetadataHealth | null;
}

export function check({ leader, nodes, links, failures, metadata }: Gathered): ClusterStatus {
  const term = Math.max(0, ...nodes.map((node) => node.term));
  const committed = Math.max(0, ...nodes.map((node) => node.commitIndex));
  const findings: Finding[] = leader === null ? [{ reason: 'noLeader', name: '', line: 'no leader' }] : [];
  for (const node of nodes) findings.push(...nodeFindings(node, committed, failures.get(node.id)));
  for (const link of links) findings.push(...linkFindings(link));
  return {
    leader: leader?.id ?? null,
    term,
    healthy: findings.length === 0,
    problems: findings.map(({ line }) => line),
    reasons: byReason(findings),
    metadata,
    nodes,
    links,
  };
}

function nodeFindings(node: NodeStatus, committed: number, failure = 'it was stopped'): Finding[] {
  const findings: Finding[] = [];
  const find = (reason: ClusterReason, what: string): void => {
    findings.push({ reason, name: String(node.id), line: `node ${node.id} is ${what}` });
  };
  if (node.role === 'stopped') {
    find('stoppedNodes', `stopped: ${failure}`);
    return findings;
  }
  if (node.paused) find('pausedNodes', 'paused');
  if (!node.voter) find('nodesNotVoting', 'not a voter yet');
  const lag = committed - node.appliedIndex;
  if (lag > MAX_LAG_ENTRIES) find('laggingNodes', `${lag} entries behind`);
  return findings;
}

function linkFindings({ ends, state, lastError }: LinkStatus): Finding[] {
  if (state === 'connected') return [];
  const name = ends.join('-');
  // A cut is its own cause. The last error is then from an earlier connection.
  const cause = lastError === undefined || state === 'cut' ? '' : `: ${lastError}`;
  return [{ reason: 'unconnectedLinks', name, line: `link ${name} is ${state}${cause}` }];
}

/** In the order in which the reasons were found. */
function byReason(findings: readonly Finding[]): HealthProblem<ClusterReason>[] {
  const groups = new Map<ClusterReason, Finding[]>();
  for (const finding of findings) groups.set(finding.reason, [...(groups.get(finding.reason) ?? []), finding]);
  return [...groups].map(([reason, found]) => ({
    reason,
    count: found.length,
    names: found.map(({ name }) => name).filter((name) => name !== ''),
    detail: found.map(({ line }) => line).join('; '),
  }));
}
