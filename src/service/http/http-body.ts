/** Takes the body of a request from its connection. */
import type { IncomingMessage } from 'node:http';
import { checkLength, maxBodyBytes, parseBody } from '../requests/body.ts';
import type { ServiceLimits } from '../limits.ts';
import { chargeChunk } from './body-budget.ts';
import type { Context } from './web.ts';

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
  const bytes = await receive(incoming, maxBodyBytes(path, limits));
  checkLength(path, limits, bytes.length);
  return parseBody(path, bytes);
}

/** Stops collecting after the chunk that exceeds `maxBytes` or the budget. Events cost less than an iterator. */
function receive(incoming: IncomingMessage, maxBytes: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const finish = (): void => resolve(Buffer.concat(chunks.splice(0)));
    const collect = (chunk: Buffer): void => {
      chunks.push(chunk);
      bytes += chunk.length;
      const refusal = bytes > maxBytes ? null : chargeChunk(incoming, chunk);
      if (bytes <= maxBytes && refusal === null) return;
      incoming.off('data', collect);
      if (refusal !== null) reject(refusal);
      finish();
    };
    incoming.on('data', collect).on('end', finish).on('error', reject);
  });
}
