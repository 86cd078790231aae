/** Resolves the options of a cluster that runs a user's state machine. */
import { invalid } from '../../base/errors/errors.ts';
import {
  brokerSessionOption,
  moduleUrl,
  resolveRaftOptions,
  type GivenOptions,
  type ResolvedOptions,
} from './options.ts';

export interface ResolvedMachineOptions extends ResolvedOptions {
  readonly stateMachine: string;
}

export function resolveMachineOptions(options: GivenOptions): ResolvedMachineOptions {
  const resolved = { ...resolveRaftOptions(options), stateMachine: moduleUrl(options.stateMachine) };
  const { brokers = 0, schemaRegistry = false } = options;
  if (brokers !== 0)
    throw invalid(
      "Brokers need Kafka's metadata, which your stateMachine replaces. Remove brokers, or start a second cluster for them.",
    );
  if (schemaRegistry !== false)
    throw invalid('The schema registry needs brokers, which cannot run on your stateMachine. Remove schemaRegistry.');
  // It has no effect here, but a wrong value is refused.
  brokerSessionOption(options, 0);
  return resolved;
}
