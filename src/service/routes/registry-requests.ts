/** Sends requests to the schema registry of the served cluster. */
import { ClusterError, type Cluster } from '../../index.ts';
import { kafkaInternals } from '../../cluster/kafka/internals.ts';
import type { SendToRegistry } from '../../kafka/registry/host-messages.ts';
import { Refusal } from '../requests/error-response.ts';

export function registryOf(cluster: Cluster | null): SendToRegistry {
  return async (method, path, body) => {
    const registry = cluster?.schemaRegistryUrl === undefined ? undefined : kafkaInternals.get(cluster)?.registry;
    if (registry === undefined)
      throw new Refusal('NotFound', 'This cluster has no schema registry. Start it with --schema-registry.');
    return registry.send(method, path, body).catch(() => {
      throw new ClusterError('Stopped', 'The schema registry does not respond.');
    });
  };
}
