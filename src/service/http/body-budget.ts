/**
 * Bounds the memory of request bodies, from their first byte until their routes have returned. That includes queries
 * which wait for a change, and calls which continue without their callers.
 */
import type { IncomingMessage } from 'node:http';
import { Refusal } from '../requests/error-response.ts';
import type { App } from './web.ts';

/** A route holds several copies of a body, and all of them must fit into a heap of 256 MB. */
const BUDGET_BYTES = 24 * 2 ** 20;
/** Small bodies may use this much more, so that large ones do not crowd out ordinary calls. */
const RESERVE_BYTES = 8 * 2 ** 20;
const SMALL_BODY_BYTES = 16 * 1024;
/** What a parsed object or array takes, and each further value, however short its JSON is. */
const CONTAINER_BYTES = 64;
const VALUE_BYTES = 8;
const [OPENING_BRACE, OPENING_BRACKET, COMMA] = Buffer.from('{[,');

interface Share {
  readonly budget: { heldBytes: number };
  bytes: number;
}

const shares = new WeakMap<IncomingMessage, Share>();

/** Call it before the handler that reads bodies is added. */
export function addBodyBudget(app: App): void {
  const budget = { heldBytes: 0 };
  app.use('/v1/*', ({ env: { incoming } }, next) => {
    const share = { budget, bytes: 0 };
    shares.set(incoming, share);
    return next().finally(() => resize(share, 0));
  });
}

/** Counts a chunk of the request's body. Returns the refusal if the budget has no room for it. */
export function chargeChunk(incoming: IncomingMessage, chunk: Uint8Array): Refusal | null {
  const share = shares.get(incoming);
  if (share === undefined) return null;
  // Every body within its own limit must be able to pass.
  resize(share, Math.min(share.bytes + parsedBytesOf(chunk), BUDGET_BYTES - RESERVE_BYTES));
  if (share.budget.heldBytes <= BUDGET_BYTES + (share.bytes <= SMALL_BODY_BYTES ? RESERVE_BYTES : 0)) return null;
  resize(share, 0);
  return new Refusal(
    'Overloaded',
    'Requests in progress and waiting queries use up the memory for bodies. Retry later.',
  );
}

function resize(share: Share, bytes: number): void {
  share.budget.heldBytes += bytes - share.bytes;
  share.bytes = bytes;
}

/** An upper estimate, since it also counts the punctuation inside strings. */
function parsedBytesOf(json: Uint8Array): number {
  let bytes = json.length;
  for (const byte of json) {
    if (byte === COMMA) bytes += VALUE_BYTES;
    else if (byte === OPENING_BRACE || byte === OPENING_BRACKET) bytes += CONTAINER_BYTES;
  }
  return bytes;
}
