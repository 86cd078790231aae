/** `cluster.waitForHealthy`: waits for the Raft nodes, and on request for the brokers and their replicas too. */
import { findBrokerProblems } from './broker-health.js';
import { ClusterError, invalid } from '../errors/errors.js';
import { readFlag, type Wait } from '../store/options.js';
import { timeoutMessage, callerDeadline, remainingMs, type Deadline } from '../store/waiting.js';
import type { ClusterHost } from './hosts/cluster-host.js';
import { describeDivergence } from './replicas/result-comparison.js';
import type { ClusterStatus } from './status.js';

type Until = (poll: () => Promise<ClusterStatus | null>, deadline: Deadline) => Promise<ClusterStatus>;

export async function waitForHealthy(
  host: ClusterHost,
  until: Until,
  options?: Wait & { brokers?: boolean },
): Promise<ClusterStatus> {
  const deadline = callerDeadline(options, host.options.proposalTimeoutMs, 'the cluster to become healthy', [
    'brokers',
  ]);
  const withBrokers = readFlag(options, 'brokers');
  if (withBrokers && host.options.stateMachine !== null) {
    throw invalid('The brokers option does not apply: this cluster runs a custom state machine and has no brokers.');
  }
  let lacking: string[] = [];
  // Read only once, so that the wait ends under continuous writes.
  let targetIndex: number | null = null;
  const findUnapplied = async ({ leader, nodes }: ClusterStatus): Promise<string[]> => {
    const index = (targetIndex ??= await readCommitIndex(host));
    if (index === null || leader === null) return ['the leader has not confirmed its commit index'];
    const needsHeartbeat = nodes.some((node) => node.commitIndex < index && node.lastLogIndex >= index);
    if (needsHeartbeat) host.nodes.get(leader)?.flushCommits();
    return nodes
      .filter(({ appliedIndex }) => appliedIndex < index)
      .map(({ id, appliedIndex }) => `node ${id} has applied ${appliedIndex} of ${index} committed entries`);
  };
  const poll = async (): Promise<ClusterStatus | null> => {
    const ofNodes = await host.status(false, remainingMs(deadline));
    checkNotDiverged(host);
    lacking = ofNodes.healthy ? await findUnapplied(ofNodes) : ofNodes.problems;
    if (lacking.length > 0) return null;
    const status = await host.status();
    lacking = status.healthy && withBrokers ? findBrokerProblems(status).map(({ detail }) => detail) : status.problems;
    return lacking.length === 0 ? status : null;
  };
  return until(poll, deadline).catch((error: unknown) => {
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
    throw new ClusterError('Timeout', timeoutMessage(deadline, lacking));
  });
}

/** A divergence is permanent, so waiting cannot help. */
function checkNotDiverged(host: ClusterHost): void {
  const divergence = host.replicas?.compare() ?? null;
  if (divergence === null) return;
  throw invalid(
    `The cluster cannot become healthy, since its ${describeDivergence(divergence)}. Fix the state machine, and start a new cluster.`,
    { permanent: true, index: divergence.index },
  );
}

/** A leader's commit index covers all acknowledged writes only once it has committed an entry of its own term. */
async function readCommitIndex(host: ClusterHost): Promise<number | null> {
  const status = await host
    .leader()
    ?.status()
    .catch(() => null);
  return status?.role === 'leader' && status.committedInTerm ? status.commitIndex : null;
}
