/** The brokers that clients can reach, and which of them coordinates a group or a transaction. */
import type { BrokerInfo } from '../../../../metadata/model.ts';
import type { CoordinatorKind } from '../../../../metadata/settings/resource-settings.ts';
import type { Broker } from '../../broker.ts';
import { isServing } from '../../../../metadata/coordinator-choice.ts';
import { advertisedText, parseAddress, type Address } from '../../endpoints.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import type { RequestContext } from './handler.ts';

/**
 * Whether the request must get NOT_COORDINATOR. Call this after the checks of ACLs. Without `strict`, every broker
 * serves every key, unless `moveCoordinator` has chosen one.
 */
export function isWrongCoordinator(exchange: RequestContext, kind: CoordinatorKind, key: string): boolean {
  const { coordinators, options } = exchange.broker;
  const id = coordinators.find(kind, key)?.id;
  if (id === undefined || id === options.id) return false;
  if (id === coordinators.chosenId(kind, key)) return true;
  // A client stays with a former coordinator until that one refuses it, so it has done nothing wrong.
  if (coordinators.mayHaveMoved(kind, key, id)) return options.strict;
  return refusesLikeKafka(exchange, 'not-coordinator', () => {
    const sent = `sent a request about ${kind === 'group' ? 'group' : 'transactional id'} ${key} to broker ${options.id}`;
    return `${sent}, but its coordinator is broker ${id}, which the client never looked up; Apache Kafka responds with NOT_COORDINATOR`;
  });
}

/**
 * Whether this broker lists the group or transaction. Clients merge the lists of all brokers, so exactly one broker
 * must list each.
 */
export function isListedBy(
  { coordinators, options }: Broker,
  key: string,
  kind: CoordinatorKind = 'transactionalId',
): boolean {
  return coordinators.find(kind, key)?.id === options.id;
}

export function defaultPartitions({ options, settings }: Pick<Broker, 'options' | 'settings'>): number {
  return settings.lentPartitions ?? options.defaultPartitions;
}

/** The configured factor, limited by the number of running brokers. Strict brokers count stopped ones too. */
export function defaultReplicationFactor(broker: Broker): number {
  const { options, image, runningIds } = broker;
  const usable = options.strict ? [...runningIds].filter((id) => image.brokers.has(id)) : runningBrokers(broker);
  return Math.min(options.defaultReplicationFactor, usable.length);
}

export function runningBrokers({ image, runningIds }: Broker): readonly Readonly<BrokerInfo>[] {
  const ids = [...runningIds].sort((a, b) => a - b);
  return ids.flatMap((id) => image.brokers.get(id) ?? []).filter(isServing);
}

/** The address that the broker advertises on the listener through which the client has come. */
export function addressOf(
  { broker, access: { listenerInfo } }: Pick<RequestContext, 'broker' | 'access'>,
  { id, addr }: Readonly<BrokerInfo>,
): Address {
  const endpoint = broker.endpoints.get(id)?.find(({ name }) => name === listenerInfo?.listener);
  if (listenerInfo === undefined || endpoint === undefined) return parseAddress(addr);
  // The address in the metadata can be changed, for instance to that of a proxy.
  if (endpoint.isMain && addr !== advertisedText(endpoint)) return parseAddress(addr);
  return { host: endpoint.advertised.host || listenerInfo.localHost, port: endpoint.advertised.port };
}
