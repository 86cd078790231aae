/** Tells a client who leads a partition now, so that it needs no Metadata request (KIP-951). */
import type { Broker } from '../../broker.ts';
import { kafkaEpochOf } from '../../log/partition-state.ts';
import { addressOf, runningBrokers } from './brokers.ts';
import type { RequestContext } from './handler.ts';

export interface CurrentLeader {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

export function currentLeaderOf(broker: Broker, topic: string, partition: number): CurrentLeader | null {
  const info = broker.image.findPartition(topic, partition);
  if (info === undefined) return null;
  return { leaderId: info.leader === 0 ? -1 : info.leader, leaderEpoch: kafkaEpochOf(info) };
}

/** Builds the response field with the endpoints of the leaders that the response's partitions refer to. */
export function endpointsFor(
  context: Pick<RequestContext, 'broker' | 'access'>,
  partitions: readonly { readonly currentLeader?: CurrentLeader | null | undefined }[],
) {
  const ids = partitions.flatMap(({ currentLeader }) => currentLeader?.leaderId ?? []);
  const named = ids.length === 0 ? [] : runningBrokers(context.broker).filter(({ id }) => ids.includes(id));
  return named.length === 0
    ? {}
    : {
        nodeEndpoints: named.map((info) => ({ nodeId: info.id, ...addressOf(context, info), rack: info.rack || null })),
      };
}
