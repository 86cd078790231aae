/**
 * `cluster.transferLeadership`. A leader accepts no writes during an attempt (thesis 3.10), so the host starts one only
 * if it can succeed, and leaves time for writes after one that failed.
 */
import { ClusterError, invalid } from '../../base/errors/errors.ts';
import { remainingMs, timeoutMessage, type Deadline } from '../../consensus/client/waiting.ts';
import { performance } from '../../base/time/real-time.ts';
import { STATUS_TIMEOUT_MS } from '../metrics/gather.ts';
import type { ClusterHost } from '../hosts/cluster-host.ts';

/** The pause after a failed attempt, as a multiple of its duration. */
const PAUSE_FACTOR = 3;
const MAX_PAUSE_MS = 1_000;

export async function transferLeadership(host: ClusterHost, to: number, deadline: Deadline): Promise<void> {
  let causes: string[] = [];
  let nextAttemptAt = 0;
  const attempt = async (leaderId: number): Promise<void> => {
    const leader = host.leader();
    if (leader === null) return;
    const timeoutMs = Math.min(STATUS_TIMEOUT_MS, remainingMs(deadline));
    const status = await leader
      .within(timeoutMs)
      .status()
      .catch(() => null);
    if (status?.role !== 'leader') return;
    if (!status.configuration.voters.some(({ id }) => id === to)) throw invalid(`Node ${to} is not a voter.`);
    const responds = status.followers.some(({ member, connected }) => member.id === to && connected);
    if (!responds || (await isCutOff(host, leaderId, to))) {
      causes = [`the leader cannot reach node ${to}`];
      return;
    }
    causes = [`node ${to} did not catch up and win an election in time`];
    const startedAt = performance.now();
    // The old leader may end or step down before it responds. The next poll shows who leads.
    const refused = await leader
      .within(remainingMs(deadline))
      .transferLeadership(to)
      .catch(() => null);
    const now = performance.now();
    if (refused === 'timeout') nextAttemptAt = now + Math.min(PAUSE_FACTOR * (now - startedAt), MAX_PAUSE_MS);
    if (refused === 'changeInProgress') causes = ['another leadership transfer is in progress'];
  };
  const poll = async (): Promise<true | null> => {
    host.divergence.checkSound(to, `node ${to} cannot get the leadership`);
    const leaderId = host.router.leader()?.id;
    if (leaderId === to) return true;
    if (leaderId !== undefined && remainingMs(deadline) > 0 && performance.now() >= nextAttemptAt)
      await attempt(leaderId);
    return null;
  };
  await host.until(poll, deadline).catch(async (error: unknown) => {
    if (!(error instanceof ClusterError) || error.code !== 'Timeout') throw error;
    const { problems, reasons } = await host.status(false, 0);
    throw new ClusterError('Timeout', timeoutMessage(deadline, [...causes, ...problems]), { reasons });
  });
}

/** The host knows of these faults before the leader notices the silence. */
async function isCutOff({ nodes, links }: ClusterHost, leaderId: number, id: number): Promise<boolean> {
  if (!nodes.has(leaderId) || nodes.get(id)?.paused !== false) return true;
  return (await links.between(leaderId, id).status()).state !== 'connected';
}
