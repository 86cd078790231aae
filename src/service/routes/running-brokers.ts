/** What the service refuses while its cluster runs brokers. */
import type { Cluster } from '../../index.ts';
import { Refusal } from '../requests/error-response.ts';

/** A killed broker counts too: it keeps its messages, and can be restarted. */
export function hasBrokers(cluster: Cluster | null): cluster is Cluster {
  return (cluster?.brokerIds.length ?? 0) > 0;
}

export function refuseAssignment(cluster: Cluster | null): void {
  if (!hasBrokers(cluster)) return;
  const reason = 'Setting a partition directly could lose messages while brokers run. Reassign it, or move its leader.';
  throw new Refusal('BrokersRunning', reason);
}

export function refuseHeartbeat(cluster: Cluster | null, brokerId: unknown): void {
  if (typeof brokerId === 'number' && cluster?.brokerIds.includes(brokerId) === true)
    throw new Refusal('BrokersRunning', `Broker ${brokerId} was started here, and sends its own heartbeats.`);
}
