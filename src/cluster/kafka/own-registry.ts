/** Lets the service and drills reach the schema registry without sockets, which a test's mock of HTTP would catch. */
import type { AskRegistry } from '../../kafka/registry/codec.js';
import type { SendToRegistry } from '../../kafka/registry/host-messages.js';
import type { Cluster } from '../cluster.js';

/** Each running cluster adds itself. */
export const ownRegistries = new WeakMap<
  Cluster,
  { readonly send: SendToRegistry; reach(): AskRegistry; lookupsSince(at: number): number[] }
>();
