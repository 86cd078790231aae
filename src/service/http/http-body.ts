/** Takes the body of a request from its connection. */
import type { IncomingMessage } from 'node:http';
import { checkLength, parseBody } from '../requests/body.js';
import type { ServiceLimits } from '../limits.js';
import type { Context } from './web.js';

/** Decides by the headers, since the length of a chunked body is unknown. */
export function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
}

/** A request without a body gives an empty object. */
export async function readBody(
  { env: { incoming }, req: { path } }: Context,
  limits: ServiceLimits,
): Promise<Readonly<Record<string, unknown>>> {
  if (!hasBody(incoming)) return {};
  const chunks: Buffer[] = [];
  let bytes = 0;
  // Keeps the socket open, since the refusal is sent on it.
  for await (const chunk of incoming.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    checkLength(path, limits, bytes);
    chunks.push(chunk);
  }
  return parseBody(path, Buffer.concat(chunks));
}
