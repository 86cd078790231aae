/** `cluster.waitForHealthy`: waits for the Raft nodes, and on request for the brokers and their replicas too. */
import { findBrokerProblems } from './broker-health.js';
import { ClusterError, invalid } from '../errors/errors.js';
import { readFlag, type Wait } from '../store/options.js';
import { timeoutMessage, callerDeadline, type Deadline } from '../store/waiting.js';
import type { ClusterHost } from './hosts/cluster-host.js';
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
  const poll = async (): Promise<ClusterStatus | null> => {
    let status = await host.status(false);
    if (status.healthy) status = await host.status();
    lacking = status.healthy && withBrokers ? findBrokerProblems(status).map(({ detail }) => detail) : status.problems;
    return lacking.length === 0 ? status : null;
  };
  return until(poll, deadline).catch((error: unknown) => {
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
    throw new ClusterError('Timeout', timeoutMessage(deadline, lacking));
  });
}
