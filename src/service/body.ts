/** Reads a request: its body as a JSON object of limited size, and the numbers and words in its path and query. */
import type { IncomingMessage } from 'node:http';
import { parseMessages } from '../text/exact-json.js';
import { invalid, Refusal } from './error-response.js';
import type { ServiceLimits } from './limits.js';
import type { Context } from './web.js';

/** Judges by the headers, since the length of a chunked body is unknown. */
export function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
}

function hasMessages({ req }: Context): boolean {
  return /^\/v1\/topics\/[^/]+\/(messages|trace)$/.test(req.path);
}

/** Throws `TooLarge`. Messages get more room, since those of Kafka's default size must fit in Base64 too. */
export function checkLength(context: Context, limits: ServiceLimits, bytes: number): void {
  const most = hasMessages(context) ? limits.messagesBodyBytes : limits.bodyBytes;
  if (bytes > most) throw new Refusal('TooLarge', `a body has at most ${most} bytes`);
}

/**
 * A request without a body gives an empty object. The cluster checks the types of the members. The numbers
 * in the values of messages keep their digits.
 */
export async function readBody(context: Context, limits: ServiceLimits): Promise<Readonly<Record<string, unknown>>> {
  if (!hasBody(context.env.incoming)) return {};
  const body = parse(await readBytes(context, limits), hasMessages(context));
  if (typeof body === 'object' && body !== null && !Array.isArray(body)) return body as Record<string, unknown>;
  throw invalid('the body must be a JSON object');
}

async function readBytes(context: Context, limits: ServiceLimits): Promise<Buffer> {
  const { incoming } = context.env;
  const chunks: Buffer[] = [];
  let bytes = 0;
  // Keeps the socket open, since the refusal is sent on it.
  for await (const chunk of incoming.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    checkLength(context, limits, bytes);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function parse(bytes: Buffer, keepsDigits: boolean): unknown {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return keepsDigits ? parseMessages(text) : JSON.parse(text);
  } catch {
    throw invalid('the body is not JSON in UTF-8');
  }
}

/** The time that the client allows for the answer. Without the header, a call has the cluster's default deadline. */
export function waitOf(context: Context): { timeoutMs?: number } {
  const text = context.req.header('conclave-timeout-ms');
  return text === undefined ? {} : { timeoutMs: readWhole(text, 'Conclave-Timeout-Ms') };
}

/** For a call that may wait long. It ends when the client goes away. */
export function longWaitOf(context: Context): { timeoutMs?: number; signal: AbortSignal } {
  return { ...waitOf(context), signal: context.req.raw.signal };
}

/** `what`: names the value in the error. */
export function readWhole(text: string | undefined, what: string): number {
  if (text !== undefined && /^\d{1,15}$/.test(text)) return Number(text);
  throw invalid(`${what} must be a whole number`);
}

/** Reads a query parameter. Undefined if it is absent. */
export function readFlag(context: Context, name: string): boolean | undefined {
  const text = context.req.query(name);
  if (text === undefined || text === 'true' || text === 'false')
    return text === undefined ? undefined : text === 'true';
  throw invalid(`${name} must be true or false`);
}
