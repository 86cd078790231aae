/** The types of Kafka's half that the public types of a cluster name. Only this file imports them for the Raft half. */
export type { BrokerCounts } from '../kafka/broker/control/host-messages.ts';
export type { BrokerMetrics, KafkaFeatures } from './kafka/cluster.ts';
export type { BrokerOptions } from './kafka/options/broker-options.ts';
export type { SchemaRegistryOptions } from './kafka/options/registry-options.ts';
