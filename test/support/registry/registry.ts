/** Calls to the schema registry of a cluster over HTTP. */
import type { Cluster } from '../../../src/index.ts';

type WithRegistry = Pick<Cluster, 'schemaRegistryUrl'>;

/** `call`: the method and the path. Rejects with the text of a response that is an error. */
export async function askRegistry({ schemaRegistryUrl }: WithRegistry, call: string, body?: object): Promise<unknown> {
  const [method = '', path = ''] = call.split(' ');
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch(`${schemaRegistryUrl}${path}`, {
    method,
    headers,
    body: body ? JSON.stringify(body) : null,
  });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Returns the id. `more`: other members of the request, such as `schemaType`. */
export async function register(
  cluster: WithRegistry,
  subject: string,
  given: string | object,
  more = {},
): Promise<number> {
  const schema = typeof given === 'string' ? given : JSON.stringify(given);
  const call = `POST /subjects/${encodeURIComponent(subject)}/versions`;
  return ((await askRegistry(cluster, call, { schema, ...more })) as { id: number }).id;
}
