/**
 * Refuses a request fault that can never strike, since its test would pass without the fault. A topic, group or client
 * that does not exist yet is accepted: tests usually set a fault before they start their clients.
 */
import { TOPIC_NAME } from '../../../kafka/broker/apis/shared/topics.ts';
import { isOffered } from '../../../kafka/broker/faults/known-faults.ts';
import { releaseOf } from '../../../kafka/protocol/releases.ts';
import { invalid } from '../../../base/errors/errors.ts';
import { warn } from '../../../base/errors/warn.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import type { RequestFault } from './disturbed-requests.ts';

export interface DisturbedCluster {
  readonly kafkaVersion: string | undefined;
  /** Called only if the cluster has brokers. */
  readonly store: () => MetadataStore;
}

/** `fault` must be valid. */
export function checkSelection(
  { api = [], topic, partition = 0 }: RequestFault,
  brokerCount: number,
  cluster: DisturbedCluster,
): void {
  if (brokerCount === 0)
    throw invalid(
      'disturbRequests() needs brokers. Start the cluster with the brokers option, or call addBroker() first.',
    );
  if (topic !== undefined && !TOPIC_NAME.test(topic))
    throw invalid(
      `The fault can never strike: ${JSON.stringify(topic)} is not a valid name. Pass one exact topic name.`,
    );
  const apis = [...new Set([api].flat())];
  if (apis.length > 0 && !apis.some((name) => isOffered(name, releaseOf(cluster))))
    throw invalid(
      `The fault can never strike: the brokers do not offer ${apis.join(' or ')} to clients. Name another API.`,
    );
  for (const name of apis) warnUnlessOffered('disturbRequests()', name, cluster.kafkaVersion);
  // Not awaited: a fault must also begin while no node responds. It only warns, since partitions can be added.
  if (topic !== undefined && partition > 0) void warnOfMissingPartition(cluster.store(), topic, partition);
}

export function warnUnlessOffered(call: string, api: string, kafkaVersion?: string): void {
  if (!isOffered(api, releaseOf({ kafkaVersion })))
    warn(`${call} selects no ${api} request, because the brokers do not offer that API to clients.`);
}

async function warnOfMissingPartition(store: MetadataStore, topic: string, partition: number): Promise<void> {
  const info = await store.getTopic(topic).catch(() => undefined);
  if (info === undefined || partition < info.numPartitions) return;
  warn(
    `disturbRequests() selects no partition, because topic "${topic}" has no partition ${partition}. Its last partition is ${info.numPartitions - 1}.`,
  );
}
