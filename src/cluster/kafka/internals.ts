/** What the service and drills need of Kafka's half of a running cluster, and its public interface does not offer. */
import type { AskRegistry } from '../../kafka/registry/codec.js';
import type { SendToRegistry } from '../../kafka/registry/host-messages.js';
import type { Baseline, KafkaFeatures } from './cluster.js';
import type { BrokerSet } from './hosts/broker-set.js';

export interface KafkaInternals {
  /** Reaches the schema registry without sockets, which a test's mock of HTTP would catch. */
  readonly registry: { readonly send: SendToRegistry; reach(): AskRegistry; lookupsSince(at: number): number[] };
  baseline(): Baseline | null;
  readonly endOffsets: BrokerSet['endOffsets'];
  /** Whether the findings include advice. */
  hasAdvice(): boolean;
}

/** It lacks a user's own implementation of `Cluster`. */
export const kafkaInternals = new WeakMap<KafkaFeatures, KafkaInternals>();
