/** An HTTP request to a cluster on this machine, from a process whose other requests may go to a proxy. */
import { Agent, ClientRequest, type RequestOptions } from 'node:http';

/** Libraries for proxies replace `http.request` or the global agent, whose class `agent: false` would also use. */
export function directRequest(url: string, options: RequestOptions): ClientRequest {
  const { hostname, port, pathname, search } = new URL(url);
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  return new ClientRequest({ ...options, host, port, path: pathname + search, agent: new Agent() });
}
