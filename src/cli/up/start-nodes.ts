/** The steps of `up` that concern only the Raft nodes, whatever they replicate. */
import type { Cluster, ClusterOptions, ClusterStatus, LogSink, Wait } from '../../index.ts';
import { DEFAULT_TIMEOUT_MS, ELECTION_TIMEOUTS_PER_CALL, fitTimeoutMs } from '../../base/time/default-timeouts.ts';
import { asSentence, counted } from '../../base/text/words.ts';
import { DEFAULT_NODES } from '../../consensus/raft/limits.ts';
import { CommandError, ExitCode, remark } from '../errors.ts';
import type { Progress } from '../output/progress.ts';
import type { Terminal } from '../output/terminal.ts';
import type { TimeLimit } from '../time-limit.ts';
import { pause } from './check.ts';
import type { NodesRequest } from './up-command.ts';

export interface NodesRun {
  options: NodesRequest;
  isCheck: boolean;
  terminal: Terminal;
  progress: Progress;
  /** Limits every call until the cluster stays up. */
  wait: Wait;
}

export function startingText({ nodes, data }: NodesRequest): string {
  if (data !== null) return `Starting the nodes of ${data}`;
  return `Starting ${counted(nodes ?? DEFAULT_NODES, 'node')}`;
}

export function clusterOptions(
  options: NodesRequest,
  log: LogSink['write'],
  { timeoutMs, signal }: TimeLimit['wait'],
): ClusterOptions {
  const { nodes, data, durability, logLevel, electionTimeoutMs, regions, linkDelayMs, preferredLeaders } = options;
  const callTimeoutMs = fitTimeoutMs(DEFAULT_TIMEOUT_MS, linkDelayMs ?? 0);
  return {
    ...(logLevel === null ? {} : { logger: { level: logLevel, write: log } }),
    ...(nodes === null ? {} : { nodes }),
    ...(data === null ? {} : { dataDir: data, durability }),
    ...(electionTimeoutMs !== undefined && {
      electionTimeoutMs,
      proposalTimeoutMs: Math.max(callTimeoutMs, ELECTION_TIMEOUTS_PER_CALL * electionTimeoutMs),
    }),
    ...(regions !== undefined && { regions }),
    ...(linkDelayMs !== undefined && { linkDelayMs }),
    ...(preferredLeaders !== undefined && { preferredLeaders }),
    startTimeoutMs: timeoutMs,
    signal,
  };
}

/** Returns the likely cause of a timeout. All problems together would be too long for a line. */
export async function problemOf(cluster: Cluster | undefined): Promise<string[]> {
  const reasons = (await cluster?.status().catch(() => undefined))?.reasons ?? [];
  const ofNodes = reasons.find(({ reason }) => reason !== 'noLeader' && reason !== 'unconnectedLinks');
  return ofNodes === undefined ? [] : [ofNodes.detail];
}

/** An intact node may be wiped only if the remaining voters can fill it again. */
function checkWipe(wiped: readonly number[], { nodes }: ClusterStatus): void {
  const intact = nodes.filter(({ role }) => role !== 'stopped');
  const lost = intact.find(({ id }) => wiped.includes(id));
  const remaining = intact.filter(({ id, voter }) => voter && !wiped.includes(id));
  if (lost === undefined || remaining.length > nodes.length / 2) return;
  throw new CommandError(
    `Node ${lost.id} is intact, and no majority would remain to restore it, so nothing was wiped. Remove it from --wipe.`,
    ExitCode.failure,
  );
}

/** Wipes the requested nodes, and reports all others that cannot start because of their files. */
export async function wipeAndReportNodes(
  { options, isCheck, terminal, progress, wait }: NodesRun,
  cluster: Cluster,
): Promise<void> {
  if (options.wipe.length > 0) checkWipe(options.wipe, await cluster.status());
  for (const id of options.wipe) {
    progress.begin(`Wiping node ${id}`);
    await cluster.node(id).stop();
    await cluster.node(id).restart({ ...wait, wipe: true });
    progress.end(`Node ${id} was wiped and is copying the state from the leader`);
  }
  const { nodes } = await cluster.status();
  for (const { id, role, stopReason, stopMessage } of nodes) {
    if (role !== 'stopped') continue;
    const sentence = asSentence(`Node ${id} is stopped: ${stopMessage ?? `it was ${stopReason}`}`);
    const advice =
      stopReason === 'CorruptLog' ? `${sentence} Use --wipe ${id} to restore it from the other nodes.` : sentence;
    if (isCheck) throw new CommandError(advice, ExitCode.failure);
    remark(terminal.stderr, advice);
  }
}

/**
 * Returns the status once the followers have learned of the last commits, since a first table in which they lag would
 * be confusing.
 */
export async function settledStatus(cluster: Cluster, wait: Wait): Promise<ClusterStatus> {
  for (;;) {
    const status = await cluster.status();
    const committed = Math.max(...status.nodes.map((node) => node.commitIndex));
    if (status.nodes.every((node) => node.appliedIndex >= committed || node.role === 'stopped')) return status;
    await pause(wait);
  }
}
