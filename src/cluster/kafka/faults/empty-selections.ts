/**
 * Warns of a request fault that selects nothing, since its test would pass without the fault. A topic, group or client
 * that does not exist yet gets no warning: tests usually set a fault before they start their clients.
 */
import { TOPIC_NAME } from '../../../kafka/broker/apis/shared/topics.js';
import { isOffered } from '../../../kafka/broker/faults/known-faults.js';
import { warn } from '../../../base/errors/warn.js';
import type { MetadataStore } from '../../../metadata/store/metadata-store.js';
import type { RequestFault } from './disturbed-requests.js';

/** `fault` must be valid. `store` is called only if the cluster has brokers. */
export function warnOfEmptySelection(
  { api = [], count, topic, partition = 0 }: RequestFault,
  brokerCount: number,
  store: () => MetadataStore,
): void {
  if (brokerCount === 0) {
    warn('disturbRequests() selects no request, because the cluster has no brokers. Start it with the brokers option.');
    return;
  }
  if (count === 0) warn('disturbRequests() selects no request, because count is 0. Pass at least 1, or Infinity.');
  for (const name of new Set([api].flat())) warnUnlessOffered('disturbRequests()', name);
  if (topic === undefined) return;
  if (!TOPIC_NAME.test(topic)) {
    warn(
      `disturbRequests() selects no topic, because ${JSON.stringify(topic)} is not a valid name. Pass one exact topic name.`,
    );
  } else if (partition > 0) {
    // Not awaited: a fault must also begin while no node responds.
    void warnOfMissingPartition(store(), topic, partition);
  }
}

export function warnUnlessOffered(call: string, api: string): void {
  if (!isOffered(api)) warn(`${call} selects no ${api} request, because the brokers do not offer that API to clients.`);
}

async function warnOfMissingPartition(store: MetadataStore, topic: string, partition: number): Promise<void> {
  const info = await store.getTopic(topic).catch(() => undefined);
  if (info === undefined || partition < info.numPartitions) return;
  warn(
    `disturbRequests() selects no partition, because topic "${topic}" has no partition ${partition}. Its last partition is ${info.numPartitions - 1}.`,
  );
}
