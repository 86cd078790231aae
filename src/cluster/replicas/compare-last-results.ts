/**
 * The comparison of replicas when a cluster stops. Followers apply an entry after it was acknowledged, so without a
 * short wait the last writes of a test would never be compared.
 */
import type { StatusSources } from '../metrics/gather.js';
import type { NodeHost } from '../hosts/node-host.js';
import { deadlineIn, remainingMs, type Changes } from '../../consensus/client/waiting.js';

const TIMEOUT_MS = 1_000;
const POLL_INTERVAL_MS = 1;
/** Behind slow links, a follower may have to be probed before it gets the entries and then their commit index. */
const ROUND_TRIPS = 4;
/** Each poll sends heartbeats, and a link holds only a limited number of delayed messages. */
const POLLS_PER_ROUND_TRIP = 20;

/** Does not wait for nodes that a fault keeps behind. */
export async function compareLastResults(host: StatusSources, changes: Changes, leaderId: number): Promise<void> {
  const { replicas } = host;
  const leader = host.nodes.get(leaderId);
  if (leader?.instance?.record === undefined) return;
  const links = host.links.of(leaderId).filter(({ isDisturbed }) => !isDisturbed);
  const roundTripMs = Math.max(0, ...links.map((link) => link.roundTripMs));
  const deadline = deadlineIn(TIMEOUT_MS + ROUND_TRIPS * roundTripMs, null, 'the followers to apply the last entries');
  replicas.compare();
  const { lastIndex } = replicas;
  const isCatchingUp = async (node: NodeHost): Promise<boolean> => {
    const record = node.instance?.record;
    if (record === undefined || record.lastIndex >= lastIndex || node.paused || leader.paused) return false;
    if (node !== leader && host.links.between(leaderId, node.id).isDisturbed) return false;
    return (await node.status(remainingMs(deadline))).appliedIndex < lastIndex;
  };
  while (remainingMs(deadline) > 0 && replicas.compare() === null) {
    const catchingUp = await Promise.all(Array.from(host.nodes.values(), isCatchingUp));
    if (!catchingUp.includes(true)) break;
    for (const node of host.nodes.values()) node.flushCommits();
    await changes.next(deadline, Math.max(POLL_INTERVAL_MS, roundTripMs / POLLS_PER_ROUND_TRIP));
    if (!host.nodes.has(leaderId)) break;
  }
  replicas.compare();
}
