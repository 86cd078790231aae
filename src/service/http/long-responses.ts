/**
 * Responses that grow with the cluster. They are written in chunks, as fast as the client reads, so that other requests
 * are served in between. Each holds much memory, so only a few are written at once, and a client that reads nothing
 * loses its response.
 */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import { setImmediate } from '../../base/time/real-time.ts';
import type { ServiceLimits } from '../limits.ts';
import type { Context } from './web.ts';

/** A piece ends with the record that takes it to this length. */
const PIECE_LENGTH = 256 * 1024;

export class LongResponses {
  readonly #limits: Pick<ServiceLimits, 'longAnswers' | 'drainMs'>;
  #held = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(limits: Pick<ServiceLimits, 'longAnswers' | 'drainMs'>) {
    this.#limits = limits;
  }

  /** `read` is called when this response may begin. */
  async send(context: Context, read: () => Promise<object>): Promise<Response> {
    const { outgoing } = context.env;
    await this.hold(async () => {
      if (outgoing.destroyed) return;
      const response = await read();
      outgoing.writeHead(200, { 'Content-Type': 'application/json' });
      await this.#write(outgoing, response);
    });
    return RESPONSE_ALREADY_SENT;
  }

  /** Runs `work` once it may hold the memory of a long response. */
  async hold(work: () => Promise<void>): Promise<void> {
    if (this.#held === this.#limits.longAnswers) await new Promise<void>((begin) => this.#waiting.push(begin));
    else this.#held += 1;
    try {
      await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#held -= 1;
      else next();
    }
  }

  async #write(outgoing: ServerResponse, response: object): Promise<void> {
    const gone = new AbortController();
    outgoing.on('close', () => gone.abort());
    for (const text of jsonPieces(response)) {
      if (outgoing.destroyed) return;
      if (outgoing.write(text)) {
        await new Promise((resolve) => setImmediate(resolve));
        continue;
      }
      try {
        const patience = AbortSignal.timeout(this.#limits.drainMs);
        await once(outgoing, 'drain', { signal: AbortSignal.any([gone.signal, patience]) });
      } catch {
        outgoing.destroy();
        return;
      }
    }
    outgoing.end();
  }
}

/**
 * Yields the same text as `JSON.stringify`, for an array or for an object whose fields are arrays, records or values.
 */
export function* jsonPieces(value: object): Generator<string, void, void> {
  if (Array.isArray(value)) {
    yield* joined('[', value, (element) => JSON.stringify(element), ']');
    return;
  }
  let before = '{';
  for (const [name, field] of Object.entries(value) as [string, unknown][]) {
    yield `${before}${JSON.stringify(name)}:`;
    before = ',';
    if (typeof field === 'object' && field !== null) yield* fieldPieces(field as Record<string, unknown>);
    else yield JSON.stringify(field);
  }
  yield before === '{' ? '{}' : '}';
}

function* fieldPieces(field: Readonly<Record<string, unknown>>): Generator<string, void, void> {
  if (Array.isArray(field)) yield* jsonPieces(field);
  else yield* joined('{', Object.keys(field), (key) => `${JSON.stringify(key)}:${JSON.stringify(field[key])}`, '}');
}

function* joined<Element>(
  open: string,
  elements: readonly Element[],
  textOf: (element: Element) => string,
  close: string,
): Generator<string, void, void> {
  let piece = open;
  for (const [at, element] of elements.entries()) {
    piece += (at === 0 ? '' : ',') + textOf(element);
    if (piece.length < PIECE_LENGTH) continue;
    yield piece;
    piece = '';
  }
  yield piece + close;
}
