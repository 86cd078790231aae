/** The table of the actors of Kafka's half, like that of the Raft cluster. Types only. */
import type { BrokerConfig, BrokerControl } from '../../../kafka/broker/control/host-messages.ts';
import type { RegistryConfig, RegistryControl } from '../../../kafka/registry/host-messages.ts';

export interface KafkaActors {
  broker: { config: BrokerConfig; ports: 'host'; control: BrokerControl };
  'schema-registry': { config: RegistryConfig; ports: 'findings'; control: RegistryControl };
}
