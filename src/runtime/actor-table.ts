/**
 * The table of all actors, by their file names in `actors/`. The compiler checks both `spawn` and each actor's own
 * module against it. Types only.
 */
import type { BrokerConfig, BrokerControl } from '../broker/control/host-messages.js';
import type { LinkConfig } from '../consensus/transport/link-state.js';
import type { EtcdLogConfigMessage, EtcdLogControl } from '../etcd/etcd-messages.js';
import type {
  RaftNodeConfig,
  RaftNodeControl,
  StateStoreConfig,
  StateStoreControl,
  TransportLinkControl,
} from '../ports/messages.js';
import type { RegistryConfig, RegistryControl } from '../registry/host-messages.js';

export interface Actors {
  'raft-node': { config: RaftNodeConfig; ports: 'host' | 'store'; control: RaftNodeControl };
  'metadata-store': { config: StateStoreConfig; ports: 'host' | 'node'; control: StateStoreControl };
  'transport-link': { config: LinkConfig; ports: never; control: TransportLinkControl };
  'etcd-log': { config: EtcdLogConfigMessage; ports: 'host' | 'store'; control: EtcdLogControl };
  broker: { config: BrokerConfig; ports: 'host'; control: BrokerControl };
  'schema-registry': { config: RegistryConfig; ports: 'findings'; control: RegistryControl };
}

export type ActorKind = keyof Actors;
