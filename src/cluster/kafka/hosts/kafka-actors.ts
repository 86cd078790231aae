/** The table of the actors of Kafka's half, like that of the Raft cluster. Types only. */
import type { BrokerConfig, BrokerControl } from '../../../kafka/broker/control/host-messages.js';
import type { RegistryConfig, RegistryControl } from '../../../kafka/registry/host-messages.js';

export interface KafkaActors {
  broker: { config: BrokerConfig; ports: 'host'; control: BrokerControl };
  'schema-registry': { config: RegistryConfig; ports: 'findings'; control: RegistryControl };
}
