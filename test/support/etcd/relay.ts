/** A network path on loopback to one server, with a delay and a bandwidth for each connection and direction. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

export interface RelaySettings {
  readonly delayMs?: number;
  readonly bytesPerMs?: number;
}

export interface Relay extends Disposable {
  readonly endpoint: string;
  /** Ends all connections. */
  reset(): void;
  /** Requests still reach the server, but all that it sends waits until the returned function is called. */
  holdResponses(): () => void;
}

/** 10 ms more round trip, and 8 Mbit/s. */
export const SLOW_LINK: RelaySettings = { delayMs: 5, bytesPerMs: 1_000 };

export async function startRelay(target: string, settings: RelaySettings = {}): Promise<Relay> {
  const { protocol, port } = new URL(target);
  const sockets = new Set<Socket>();
  let released = Promise.resolve();
  const server = createServer({ noDelay: true }, (client) => {
    const member = connect({ host: '127.0.0.1', port: Number(port), noDelay: true });
    for (const socket of [client, member]) sockets.add(socket.once('close', () => sockets.delete(socket)));
    forward(client, member, settings);
    forward(member, client, settings, () => released);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const reset = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    endpoint: `${protocol}//127.0.0.1:${(server.address() as AddressInfo).port}`,
    reset,
    holdResponses() {
      let release = (): void => undefined;
      released = new Promise((resolve) => (release = resolve));
      return release;
    },
    [Symbol.dispose]() {
      server.close();
      reset();
    },
  };
}

/** What is on its way when the sender ends is lost. */
function forward(
  from: Socket,
  to: Socket,
  { delayMs = 0, bytesPerMs = Infinity }: RelaySettings,
  released?: () => Promise<void>,
): void {
  let freeAt = 0;
  let sent: Promise<unknown> = Promise.resolve();
  from.on('error', () => undefined).on('close', () => to.destroy());
  from.on('data', (bytes: Buffer) => {
    freeAt = Math.max(freeAt, performance.now()) + bytes.length / bytesPerMs;
    const arrived = delay(Math.max(0, freeAt + delayMs - performance.now()), null, { ref: false });
    sent = Promise.all([sent, arrived, released?.()]).then(() => to.write(bytes));
  });
}
