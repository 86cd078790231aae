/**
 * The table of a cluster's actors, by their file names in `actors/`. The compiler checks both `spawn` and each actor's
 * own module against it. Types only.
 */
import type { LinkConfig } from '../../consensus/transport/link-state.ts';
import type {
  RaftNodeConfig,
  RaftNodeControl,
  StateStoreConfig,
  StateStoreControl,
  TransportLinkControl,
} from '../../consensus/ports/messages.ts';
import type { ErrorValue } from '../../base/errors/errors.ts';
import type { Member } from '../../consensus/raft/messages.ts';
import type { HeldLock } from '../../consensus/storage/lock-file.ts';
import type { ClusterPlace, FolderRequest } from '../../consensus/storage/node-folders.ts';

/** What the metadata state machine needs, besides what every store does. */
export interface MetadataStoreConfig extends StateStoreConfig {
  readonly brokerSessionTimeoutMs?: number;
  /** The brokers that the cluster has started with. */
  readonly initialBrokerIds?: Uint32Array;
  /** The memory of the cluster's `OffsetVersions`. */
  readonly offsetVersions?: SharedArrayBuffer;
}

/** An error that is thrown in a thread would arrive without its code. */
export type Outcome<Value> = { readonly value: Value } | { readonly error: ErrorValue };

export interface FolderWorkActor {
  config: HeldLock;
  ports: never;
  control: {
    prepareNode(place: ClusterPlace, request: FolderRequest): Outcome<Member>;
    removeNode(place: ClusterPlace, id: number): Outcome<void>;
    removeLeftover(place: ClusterPlace, id: number): Outcome<void>;
    wipeBroker(folder: string): Outcome<void>;
  };
}

export interface ClusterActors {
  'raft-node': { config: RaftNodeConfig; ports: 'host' | 'store'; control: RaftNodeControl };
  'metadata-store': { config: MetadataStoreConfig; ports: 'host' | 'node'; control: StateStoreControl };
  'transport-link': {
    config: LinkConfig & Pick<RaftNodeConfig, 'linkMemory'>;
    ports: never;
    control: TransportLinkControl;
  };
  'folder-work': FolderWorkActor;
}
