/** Sends requests to the schema registry of the served cluster. */
import { ClusterError, type Cluster } from '../index.js';
import { ownRegistries } from '../cluster/own-registry.js';
import type { SendToRegistry } from '../registry/host-messages.js';
import { Refusal } from './error-response.js';

export function registryOf(cluster: Cluster | null): SendToRegistry {
  return async (method, path, body) => {
    const registry = cluster?.schemaRegistryUrl === undefined ? undefined : ownRegistries.get(cluster);
    if (registry === undefined)
      throw new Refusal('NotFound', 'no schema registry runs here: start with --schema-registry');
    return registry.send(method, path, body).catch(() => {
      throw new ClusterError('Stopped', 'the schema registry does not respond');
    });
  };
}
