/**
 * The table of a cluster's actors, by their file names in `actors/`. The compiler checks both `spawn` and each actor's
 * own module against it. Types only.
 */
import type { LinkConfig } from '../../consensus/transport/link-state.js';
import type {
  RaftNodeConfig,
  RaftNodeControl,
  StateStoreConfig,
  StateStoreControl,
  TransportLinkControl,
} from '../../consensus/ports/messages.js';

/** What the metadata state machine needs, besides what every store does. */
export interface MetadataStoreConfig extends StateStoreConfig {
  readonly brokerSessionTimeoutMs: number;
  /** The brokers that the cluster has started with. */
  readonly initialBrokerIds?: Uint32Array;
  /** The memory of the cluster's `OffsetVersions`. */
  readonly offsetVersions?: SharedArrayBuffer;
}

export interface ClusterActors {
  'raft-node': { config: RaftNodeConfig; ports: 'host' | 'store'; control: RaftNodeControl };
  'metadata-store': { config: MetadataStoreConfig; ports: 'host' | 'node'; control: StateStoreControl };
  'transport-link': { config: LinkConfig; ports: never; control: TransportLinkControl };
}
