/** `cluster.reset()`: once the nodes are back, restarts the brokers and returns to the baseline. */
import { deadlineIn } from '../../../consensus/client/waiting.ts';
import type { KafkaHost } from '../hosts/kafka-application.ts';
import type { Cluster } from '../../cluster.ts';
import { awaitEarlierWrites, onRevivedNodes } from '../../revive-nodes.ts';
import { fitTimeoutMs } from '../../../base/time/default-timeouts.ts';
import { RETRY_TIMEOUT_MS } from '../../../kafka/broker/wait-durations.ts';

export async function resetCluster(cluster: Cluster, host: KafkaHost): Promise<void> {
  const { baseline } = host.application.isolation;
  const timeoutMs = fitTimeoutMs(RETRY_TIMEOUT_MS, host.options.linkDelayMs);
  const deadline = deadlineIn(timeoutMs, null, 'the cluster to be reset');
  await onRevivedNodes(cluster, host, deadline, async () => {
    await awaitEarlierWrites(host, deadline);
    await host.application.registry.resetWith(
      () => host.application.brokers.reset(baseline?.metadata),
      baseline?.schemas ?? [],
    );
  });
}
