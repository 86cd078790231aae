/** Tells a route that its caller has closed the connection. */
import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import type { Context } from './web.ts';

const signals = new WeakMap<Socket, AbortSignal>();

/**
 * All requests of a connection share one signal. One for each request would slow down every query, and Node does not
 * tell a pipelined response when its connection closes.
 */
export function hangUpSignal({ env: { incoming } }: Context): AbortSignal {
  const { socket } = incoming;
  if (socket.destroyed) return AbortSignal.abort();
  const known = signals.get(socket);
  if (known !== undefined) return known;
  const closed = new AbortController();
  setMaxListeners(0, closed.signal);
  socket.once('close', () => closed.abort());
  signals.set(socket, closed.signal);
  return closed.signal;
}
