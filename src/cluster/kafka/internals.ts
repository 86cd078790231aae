/** What the service and drills need of Kafka's half of a running cluster, and its public interface does not offer. */
import type { AskRegistry } from '../../kafka/registry/codec.ts';
import type { SendToRegistry } from '../../kafka/registry/host-messages.ts';
import type { Baseline, KafkaFeatures } from './cluster.ts';
import type { BrokerSet } from './hosts/broker-set.ts';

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
