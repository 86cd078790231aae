/**
 * A port as comlink needs it. comlink could listen to the port itself, but Node would then make a `MessageEvent` for
 * each message, and from version 22 on it loads its whole HTTP client into the thread for that class.
 */
import type { MessagePort, Transferable } from 'node:worker_threads';
import type { Endpoint } from 'comlink';

export function endpointOf(port: MessagePort): Endpoint {
  let receive: (event: { readonly data: unknown }) => void;
  const onMessage = (data: unknown): void => receive({ data });
  // comlink keeps an endpoint until its proxies are collected, and through this listener an unanswered call keeps them.
  port.once('close', () => (receive = () => undefined));
  const endpoint = {
    postMessage: (message: unknown, moved: Transferable[] = []) => port.postMessage(message, moved),
    // The listener is `unknown`, since the live page is type-checked with the browser's listener types.
    addEventListener(_: string, listener: unknown) {
      receive = listener as typeof receive;
      port.on('message', onMessage);
    },
    removeEventListener: () => port.off('message', onMessage),
  };
  return endpoint;
}
