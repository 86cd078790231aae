/** Resolves the options of a cluster that runs Kafka's metadata, with those of its brokers and schema registry. */
import { fitTimeoutMs } from '../../../base/time/default-timeouts.ts';
import {
  brokerSessionOption,
  resolveRaftOptions,
  type GivenOptions,
  type ResolvedOptions,
} from '../../options/options.ts';
import { brokerOptions, type BrokerOptions, type ResolvedBrokerOptions } from './broker-options.ts';
import { registryOptions, type SchemaRegistryOptions } from './registry-options.ts';

export interface ResolvedKafkaOptions extends ResolvedOptions {
  readonly stateMachine: null;
  readonly brokerSessionTimeoutMs: number;
  readonly brokers: ResolvedBrokerOptions;
  /** Null if not set. */
  readonly schemaRegistry: Required<SchemaRegistryOptions> | null;
}

export function resolveKafkaOptions(options: GivenOptions): ResolvedKafkaOptions {
  const brokers = brokerOptions(options.brokers, options.dataDir);
  const resolved = resolveRaftOptions(options, brokers.dataDir);
  const defaultSessionMs = brokers.sessionTimeoutMs ?? fitTimeoutMs(9_000, resolved.linkDelayMs);
  const brokerSessionTimeoutMs = brokerSessionOption(options, defaultSessionMs);
  const { schemaRegistry: registry = false } = options;
  const schemaRegistry = registry === false ? null : registryOptions(registry, brokers.initial.length);
  return { ...resolved, stateMachine: null, brokerSessionTimeoutMs, brokers, schemaRegistry };
}

/** Replaces `brokers: { count: 0 }` by its count. Its other fields are checked, and may name the data folder. */
export function withoutEmptyBrokers(options: GivenOptions): GivenOptions {
  if ((options.brokers as BrokerOptions | null | undefined)?.count !== 0) return options;
  const brokers = brokerOptions(options.brokers, options.dataDir);
  const { dataDir = brokers.dataDir } = options;
  brokers.warn();
  return { ...options, dataDir, brokers: brokers.initial.length };
}
