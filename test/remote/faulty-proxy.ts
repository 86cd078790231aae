/** An HTTP proxy on loopback that loses, delays and cuts the batches of `connect()` and their responses. */
import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Batch } from '../../src/remote/wire.ts';
import { pause } from '../support/runtime/pause.ts';

/**
 * `dropRequest` never reaches the service, and `lateRequest` does so after its connection has broken. `cutResponse`
 * ends in the middle of a line. `holdResponse` is silent for good.
 */
export const FAULTS = ['dropRequest', 'lateRequest', 'delay', 'dropResponse', 'cutResponse', 'status502'] as const;
export type Fault = (typeof FAULTS)[number] | 'holdResponse';

export interface FaultyProxy extends Disposable {
  readonly url: string;
  target: string;
  choose: (batch: Batch) => Fault | null;
  /** All that have arrived. */
  readonly batches: Batch[];
  /** The number of responses that a fault has met. */
  hits: number;
  /** The number of requests whose response has not ended. */
  open: number;
}

const DELAY_MS = 30;

export async function startProxy(target: string): Promise<FaultyProxy> {
  const server = createServer((incoming, outgoing) => {
    proxy.open += 1;
    outgoing.on('close', () => (proxy.open -= 1));
    pass(proxy, incoming, outgoing).catch(() => outgoing.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy: FaultyProxy = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    target,
    choose: () => null,
    batches: [],
    hits: 0,
    open: 0,
    [Symbol.dispose]() {
      server.close();
      server.closeAllConnections();
    },
  };
  return proxy;
}

async function pass(proxy: FaultyProxy, incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
  const body = await text(incoming);
  const batch = JSON.parse(body) as Batch;
  proxy.batches.push(batch);
  const fault = proxy.choose(batch);
  if (fault === 'dropRequest' || fault === 'lateRequest') outgoing.destroy();
  if (fault === 'dropRequest') return;
  if (fault === 'delay' || fault === 'lateRequest') await pause(DELAY_MS);
  const forwarded = request(proxy.target + String(incoming.url), {
    method: 'POST',
    headers: incoming.headers,
    agent: false,
  });
  forwarded.on('error', () => outgoing.destroy());
  if (fault !== 'lateRequest') outgoing.on('close', () => forwarded.destroy());
  const [response] = (await once(forwarded.end(body), 'response')) as [IncomingMessage];
  await respond(proxy, fault, response, outgoing);
}

async function respond(
  proxy: FaultyProxy,
  fault: Fault | null,
  response: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> {
  const { connection: _connection, ...headers } = response.headers;
  if (fault === null || fault === 'delay') {
    response.on('error', () => outgoing.destroy()).pipe(outgoing.writeHead(response.statusCode ?? 502, headers));
    return;
  }
  const whole = await text(response);
  proxy.hits += 1;
  if (fault === 'status502') outgoing.writeHead(502).end('<html>Bad Gateway</html>');
  else if (fault === 'cutResponse')
    outgoing
      .writeHead(response.statusCode ?? 502, headers)
      .write(whole.slice(0, whole.length >> 1), () => outgoing.destroy());
  else if (fault !== 'holdResponse') outgoing.destroy();
}
