/** Writes JSON straight to Node's response. A web `Response` with its stream would cost more than a whole query. */
import type { ServerResponse } from 'node:http';
import { clearTimeout, setTimeout } from '../../base/time/real-time.ts';
import type { ServiceLimits } from '../limits.ts';
import { ENCODED, type Encoded } from '../requests/route-table.ts';
import { hasBody } from './http-body.ts';

/** Does nothing if a response has begun. */
export function sendJson(outgoing: ServerResponse, status: number, value: object, { lingerMs }: ServiceLimits): void {
  if (outgoing.headersSent) return;
  const body = (value as Partial<Encoded>)[ENCODED] ?? JSON.stringify(value);
  const incoming = outgoing.req;
  outgoing.writeHead(status, { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(body) });
  if (incoming.complete || incoming.destroyed || !hasBody(incoming)) {
    outgoing.end(body);
    return;
  }
  // Ending the response may close the connection. A client that is still sending would then get a broken pipe, and
  // never read its refusal. The server's timeout for a whole request limits this wait.
  outgoing.write(body);
  const silence = setTimeout(() => outgoing.end(), lingerMs).unref();
  incoming.on('data', () => silence.refresh());
  incoming.once('close', () => {
    clearTimeout(silence);
    outgoing.end();
  });
}
