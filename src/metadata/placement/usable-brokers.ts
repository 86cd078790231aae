/**
 * The brokers that may get replicas, by KRaft's rule: all registered ones that are not in controlled shutdown. A fenced
 * one is used only if its rack has no other left, and never leads.
 */
import { has } from '../../base/versions/rules.ts';
import type { ReadableImage } from '../image.ts';
import { compareCodeUnits } from '../code-units.ts';
import { listBrokers } from '../image.ts';
import type { BrokerInfo } from '../model.ts';
import { isActive } from '../broker-states.ts';

export function isUsable({ status }: Readonly<BrokerInfo>): boolean {
  return status !== 'draining';
}

/** Sorted by id. If there are brokers that store messages, others are only records, and get no replicas. */
export function listUsableBrokers(image: ReadableImage): Readonly<BrokerInfo>[] {
  const usable = listBrokers(image).filter(isUsable);
  const storing = has(image.rules, 'placementOnLogs') ? usable.filter(({ logs }) => logs !== undefined) : [];
  return storing.some(isActive) ? storing : usable;
}

/** Racks sorted by name. Their brokers keep the given order. As in KRaft, brokers without a rack share one. */
export function groupByRack<Broker extends { readonly rack: string }>(
  brokers: readonly Broker[],
): ReadonlyMap<string, readonly Broker[]> {
  const byRack = new Map<string, Broker[]>();
  for (const broker of brokers) {
    const members = byRack.get(broker.rack);
    if (members === undefined) byRack.set(broker.rack, [broker]);
    else members.push(broker);
  }
  return new Map([...byRack].sort(([a], [b]) => compareCodeUnits(a, b)));
}
