/** Reads a small document from a file or a server. */
import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { causeOf } from '../errors/system-errors.js';
import { sendRequest } from './http-client.js';

const MAX_BYTES = 1024 * 1024;

/** Rejects with the reason in a few words. */
export async function readUrl(url: URL, signal: AbortSignal): Promise<string> {
  try {
    if (url.protocol === 'file:') return await textOf(createReadStream(url, { signal }));
    const response = await sendRequest(url.href, { signal });
    if (response.statusCode === 200) return await textOf(response);
    response.destroy();
    throw new Error(`it responded with status ${response.statusCode ?? 0}`);
  } catch (cause) {
    throw new Error(signal.aborted ? 'the request timed out' : causeOf(cause), { cause });
  }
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
