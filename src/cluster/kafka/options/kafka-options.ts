/** Resolves all options of `startCluster`: those of the Raft cluster, and those of its brokers and schema registry. */
import { invalid } from '../../../base/errors/errors.js';
import { readGivenOptions, resolveRaftOptions, type ResolvedOptions } from '../../options/options.js';
import { brokerOptions, type ResolvedBrokerOptions } from './broker-options.js';
import { registryOptions, type SchemaRegistryOptions } from './registry-options.js';

export interface ResolvedKafkaOptions extends ResolvedOptions {
  readonly brokers: ResolvedBrokerOptions;
  /** Null if not set. */
  readonly schemaRegistry: Required<SchemaRegistryOptions> | null;
}

export function resolveOptions(given: unknown): ResolvedKafkaOptions {
  const options = readGivenOptions(given);
  const brokers = brokerOptions(options.brokers, options.dataDir);
  const resolved = resolveRaftOptions(options, brokers);
  if (resolved.stateMachine !== null && brokers.initial.length > 0)
    throw invalid(
      "Brokers need Kafka's metadata, which your stateMachine replaces. Remove brokers, or start a second cluster for them.",
    );
  const { schemaRegistry: registry = false } = options;
  const schemaRegistry = registry === false ? null : registryOptions(registry, brokers.initial.length);
  return { ...resolved, brokers, schemaRegistry };
}
