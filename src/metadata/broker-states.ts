/**
 * The status of a broker as the rules for partitions need it: active, draining or fenced. 'dead' and 'unreachable'
 * count as fenced. 'draining' is Kafka's controlled shutdown.
 */
import type { ReadableImage } from './image.ts';
import { findBroker } from './image.ts';
import type { BrokerInfo } from './model.ts';

/** An active broker may lead partitions and be in sync. */
export function isActive({ status }: Pick<BrokerInfo, 'status'>): boolean {
  return status === 'alive';
}

/** The replicas of a fenced broker are offline. Those of a draining one are not. */
export function isFenced({ status }: Pick<BrokerInfo, 'status'>): boolean {
  return status === 'dead' || status === 'unreachable';
}

/** Status predicates by broker id. An unregistered broker counts as fenced. */
export interface BrokerStates {
  readonly isActive: (brokerId: number) => boolean;
  readonly isFenced: (brokerId: number) => boolean;
  /** Grows each time the broker loses its logs. */
  readonly logsSince: (brokerId: number) => number;
}

export function brokerStates(image: ReadableImage): BrokerStates {
  const holds = (id: number, rule: (info: BrokerInfo) => boolean, unlessRegistered: boolean): boolean => {
    const broker = findBroker(image, id);
    return broker === undefined ? unlessRegistered : rule(broker);
  };
  const logsSince = (id: number): number => findBroker(image, id)?.logs?.since ?? 0;
  return { isActive: (id) => holds(id, isActive, false), isFenced: (id) => holds(id, isFenced, true), logsSince };
}

/** The initial state of a partition on these registered brokers. As in KRaft, the active ones are in sync. */
export function beginOn(
  image: ReadableImage,
  replicas: readonly number[],
): { isr: number[]; offlineReplicas: number[] } {
  const brokers = brokerStates(image);
  return { isr: replicas.filter(brokers.isActive), offlineReplicas: replicas.filter(brokers.isFenced) };
}
