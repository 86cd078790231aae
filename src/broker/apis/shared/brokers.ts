/** The brokers that clients can reach, and which of them coordinates a group or a transaction. */
import type { BrokerInfo } from '../../../metadata/model.js';
import type { Broker } from '../../broker.js';

/** Returns the coordinator of a group or a transactional id. Every broker can do this work, so any choice is right. */
export function coordinatorOf(broker: Broker, key: string): Readonly<BrokerInfo> | undefined {
  const brokers = runningBrokers(broker);
  return brokers[hash(key) % Math.max(1, brokers.length)];
}

/** Clients join the lists of all brokers, so only one of them may list each group and each transaction. */
export function isListedBy(broker: Broker, key: string): boolean {
  return coordinatorOf(broker, key)?.id === broker.options.id;
}

function hash(text: string): number {
  let value = 0;
  for (let place = 0; place < text.length; place += 1) value = (Math.imul(value, 31) + text.charCodeAt(place)) >>> 0;
  return value;
}

/** The configured factor, limited by the number of running brokers. */
export function usualReplicationFactor(broker: Broker): number {
  return Math.min(broker.options.defaultReplicationFactor, runningBrokers(broker).length);
}

export function runningBrokers({ image, runningIds }: Broker): readonly Readonly<BrokerInfo>[] {
  const isActive = ({ status }: Readonly<BrokerInfo>): boolean => status === 'alive' || status === 'draining';
  const ids = [...runningIds].sort((a, b) => a - b);
  return ids.flatMap((id) => image.brokers.get(id) ?? []).filter(isActive);
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port`. The host may be an IPv6 address in brackets. */
export function addressOf({ addr }: Readonly<BrokerInfo>): Address {
  const colon = addr.lastIndexOf(':');
  return { host: addr.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(addr.slice(colon + 1)) };
}
