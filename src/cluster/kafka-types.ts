/** The types of Kafka's half that the public types of a cluster name. Only this file imports them for the Raft half. */
export type { BrokerCounts } from '../kafka/broker/control/host-messages.js';
export type { BrokerMetrics, KafkaFeatures } from './kafka/cluster.js';
export type { BrokerOptions } from './kafka/options/broker-options.js';
export type { SchemaRegistryOptions } from './kafka/options/registry-options.js';
