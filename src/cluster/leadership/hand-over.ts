/** The transfer of the leadership before a leader stops. */
import { ClusterError } from '../../base/errors/errors.ts';
import { includesMember } from '../../consensus/raft/configuration.ts';
import type { ClusterHost } from '../hosts/cluster-host.ts';
import type { NodeHost } from '../hosts/node-host.ts';
import { gatherCandidates } from './candidates.ts';
import { chooseSuccessor } from './fitness.ts';

/** A user's replica that is too busy to respond must not delay the stop. Its record shows what it has applied. */
const BUSY_AFTER_MS = 100;

/** Does nothing unless the node leads, and another one can take over. */
export async function handOver(host: ClusterHost, node: NodeHost): Promise<void> {
  if (host.router.leader()?.id !== node.id || node.paused) return;
  const raft = node.running().raft.within(host.options.electionTimeoutMs * 2);
  const { committedBefore } = host.keeper;
  try {
    const needsResponses = !host.application.mayBeBusy || host.options.preferredLeaders.length > 0;
    const { nodes } = await gatherCandidates(host, node, needsResponses ? undefined : BUSY_AFTER_MS);
    const status = await raft.status();
    const followers = status.followers
      .filter(({ member, connected }) => connected && includesMember(status.configuration.voters, member))
      .filter(({ member }) => !host.divergence.has(member.id))
      .sort((one, other) => other.matchIndex - one.matchIndex)
      .flatMap(({ member }) => nodes.filter(({ id }) => id === member.id));
    const successor = chooseSuccessor(followers, host.options.preferredLeaders, committedBefore);
    if (successor !== undefined) await raft.transferLeadership(successor);
  } catch (error) {
    // The node stops in any case. The others elect a leader once its threads have ended.
    if (!(error instanceof ClusterError)) throw error;
  }
}
