/** Tells a route that its caller has closed the connection. */
import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import type { Context } from './web.js';

const signals = new WeakMap<Socket, AbortSignal>();

export function hangUpSignal({ env: { incoming, outgoing }, req }: Context): AbortSignal {
  const { socket } = incoming;
  if (socket.destroyed) return AbortSignal.abort();
  if (outgoing.socket !== null) return req.raw.signal;
  // A pipelined response has no socket before its turn, so Node does not tell it when the connection closes.
  const known = signals.get(socket);
  if (known !== undefined) return known;
  const closed = new AbortController();
  setMaxListeners(0, closed.signal);
  socket.once('close', () => closed.abort());
  signals.set(socket, closed.signal);
  return closed.signal;
}
