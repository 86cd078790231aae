/** Requests of Kafka's protocol from another thread to the brokers, on ports that close with a broker's thread. */
import type { MessagePort } from 'node:worker_threads';
import { clearTimeout, setTimeout } from '../../base/time/real-time.ts';

/** `frame` null: the broker could not handle the request. */
type Framed = readonly [id: number, frame: Uint8Array | null];

/** The timeout of one request, since a broker may be paused. The client then retries, possibly at another broker. */
const RESPONSE_TIMEOUT_MS = 2_000;

export function serveExchanges(port: MessagePort, exchange: (frame: Uint8Array) => Promise<Uint8Array>): void {
  port.on('message', ([id, request]: readonly [number, Uint8Array]) => {
    const send = (frame: Uint8Array | null): void => port.postMessage([id, frame] satisfies Framed);
    exchange(request).then(send, () => send(null));
  });
}

export class ExchangePorts {
  /** Keyed by broker id. A broker that failed to respond moves to the end. */
  readonly #ports = new Map<number, MessagePort>();
  readonly #waiting = new Map<number, { readonly port: MessagePort; end(frame: Uint8Array | null): void }>();
  #requests = 0;

  attach(broker: number, port: MessagePort): void {
    this.#ports.set(broker, port);
    port.on('message', ([id, frame]: Framed) => this.#waiting.get(id)?.end(frame));
    port.on('close', () => {
      if (this.#ports.get(broker) === port) this.#ports.delete(broker);
      for (const waiting of this.#waiting.values()) if (waiting.port === port) waiting.end(null);
    });
  }

  /** `wanted` null: any broker. */
  exchange(wanted: number | null, request: Uint8Array): Promise<Uint8Array> {
    const [broker = 0] = wanted === null ? this.#ports.keys() : [wanted];
    const port = this.#ports.get(broker);
    if (port === undefined) return Promise.reject(new Error('the broker is not running'));
    const id = (this.#requests += 1);
    return new Promise((resolve, reject) => {
      const end = (frame: Uint8Array | null): void => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        if (frame === null && this.#ports.get(broker) === port && this.#ports.delete(broker))
          this.#ports.set(broker, port);
        if (frame === null) reject(new Error(`broker ${broker} does not respond`));
        else resolve(frame);
      };
      const timer = setTimeout(() => end(null), RESPONSE_TIMEOUT_MS);
      this.#waiting.set(id, { port, end });
      // Copied, since posting a view would clone the whole buffer pool behind it.
      port.postMessage([id, new Uint8Array(request)] satisfies Framed);
    });
  }

  close(): void {
    for (const port of this.#ports.values()) port.close();
  }
}
