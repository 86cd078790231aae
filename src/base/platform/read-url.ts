/** Reads a small document from a file or a server. */
import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { causeOf } from '../errors/system-errors.ts';
import { sendRequest, type ClientTls } from './http-client.ts';

const MAX_BYTES = 1024 * 1024;
/** The read timeout of Kafka's client for key servers. */
const TIMEOUT_MS = 20_000;
/** As in Java's HTTP client, which also follows a redirect only within the same protocol. */
const MAX_REDIRECTS = 20;
const REDIRECTS: readonly number[] = [300, 301, 302, 303, 307];

/** Rejects with the reason in a few words. */
export async function readUrl(url: URL, tls: ClientTls): Promise<string> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    return await textOf(url.protocol === 'file:' ? createReadStream(url, { signal }) : await get(url, tls, signal));
  } catch (cause) {
    throw new Error(signal.aborted ? 'the request timed out' : causeOf(cause), { cause });
  }
}

async function get(first: URL, tls: ClientTls, signal: AbortSignal): Promise<Readable> {
  for (let url = first, redirects = 0; redirects < MAX_REDIRECTS; redirects += 1) {
    // An idle connection would outlive the broker in a reused thread, with that broker's client certificate.
    const response = await sendRequest(url.href, { ...tls, signal, headers: { connection: 'close' } });
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return response;
    response.destroy();
    if (!REDIRECTS.includes(statusCode) || headers.location === undefined)
      throw new Error(`it responded with status ${statusCode}`);
    url = new URL(headers.location, url);
    if (url.protocol !== first.protocol) throw new Error('it redirects to another protocol');
  }
  throw new Error(`it redirects ${MAX_REDIRECTS} times`);
}

async function textOf(stream: Readable): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_BYTES) throw new Error(`the response is larger than ${MAX_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}
