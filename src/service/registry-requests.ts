/** Sends requests to the schema registry of the served cluster. */
import { ClusterError, type Cluster } from '../index.js';
import { fetchJson } from '../platform/http-client.js';
import type { SendToRegistry } from '../registry/host-messages.js';
import { Refusal } from './error-response.js';

export function registryOf(cluster: Cluster | null): SendToRegistry {
  return async (method, path, body) => {
    const url = cluster?.schemaRegistryUrl;
    if (url === undefined) throw new Refusal('NotFound', 'no schema registry runs here: start with --schema-registry');
    const sent = body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
    return fetchJson(`${url}${path}`, { method, ...sent }).catch(() => {
      throw new ClusterError('Stopped', 'the schema registry does not respond');
    });
  };
}
