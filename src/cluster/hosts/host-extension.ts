/** What the actors that use a cluster's nodes, such as brokers, add to its host. Types only. */
import type { BrokerMetrics } from '../kafka-types.js';
import type { ClusterStatus } from '../status.js';
import type { NodeHost, NodeHostOptions } from './node-host.js';

export type ExtensionStatus = Pick<ClusterStatus, 'brokers' | 'brokerProblems'>;

export interface HostExtension extends Pick<NodeHostOptions, 'storeConfig'> {
  /** The `min.insync.replicas` by which the health of the metadata is judged. */
  defaultMinIsr(): number;
  /** A new incarnation of the node has started. */
  nodeStarted(node: NodeHost): void;
  /** Ends the faults that would keep a reset from working, and that `healLinks` does not end. */
  endFaults(): Promise<void>;
  healLinks(): Promise<void>;
  /** Without `withMetadata`, the caller only needs to know whether the nodes are healthy. */
  status(nodes: Promise<ClusterStatus['nodes']>, withMetadata: boolean): Promise<ExtensionStatus>;
  /** What `waitForHealthy({ brokers: true })` still waits for. */
  findProblems(status: ClusterStatus): string[];
  metrics(): Promise<readonly BrokerMetrics[]>;
  /** The cluster stops, and its actors are about to end. */
  close(): void;
}
