/**
 * Makes a server listen as a client on a laptop expects. There `localhost` is both 127.0.0.1 and ::1, and some clients
 * pick one of them at random.
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { codeOf } from '../errors/system-errors.ts';

interface Place {
  readonly host: string;
  /** 0 means any free port. */
  readonly port: number;
  /** Leaves IPv6 to other listeners. */
  readonly isExact?: boolean;
}

export interface Listening {
  readonly port: number;
  unref(): void;
  /** Takes no more connections. Resolves once those that exist have closed. */
  close(): Promise<unknown>;
}

/** The addresses that a host stands for: the server's own, and its IPv6 counterpart. */
const FAMILIES: ReadonlyMap<string, readonly [string, string]> = new Map([
  ['127.0.0.1', ['127.0.0.1', '::1']],
  ['localhost', ['127.0.0.1', '::1']],
  ['0.0.0.0', ['0.0.0.0', '::']],
]);
/** The loopback addresses at which a client would find a server that listens on a host. */
const REACHED_AT: Readonly<Record<string, readonly string[]>> = {
  '127.0.0.1': ['127.0.0.1'],
  '0.0.0.0': ['127.0.0.1'],
  '::1': ['::1'],
  '::': ['::1'],
  '': ['127.0.0.1', '::1'],
};
/** How often to try another free port. One that is free in IPv4 is rarely taken in IPv6. */
const MAX_TRIES = 10;
/** The timeout for probing a port, since older versions of Windows take two seconds to refuse a connection. */
const PROBE_TIMEOUT_MS = 250;

/**
 * Resolves once clients can connect. Rejects with the system's error, and with `EADDRINUSE` if another server answers
 * at one of the addresses. A machine without IPv6 gets only IPv4.
 */
export async function listen(server: Server, { host, port, isExact = false }: Place): Promise<Listening> {
  const [own, other] = FAMILIES.get(host) ?? [host];
  const twinHost = isExact ? undefined : other;
  if (port !== 0) await checkUnused(twinHost === undefined ? [own] : [own, twinHost], port);
  for (let tries = 1; ; tries += 1) {
    // Without `exclusive`, the workers of `node:cluster` would share one port.
    await once(server.listen({ host: own, port, exclusive: true }), 'listening');
    const bound = (server.address() as AddressInfo).port;
    try {
      const twin = twinHost === undefined ? null : await listenBeside(server, twinHost, bound);
      const servers = twin === null ? [server] : [server, twin];
      return {
        port: bound,
        unref: () => servers.forEach((each) => each.unref()),
        close: () => Promise.all(servers.map((each) => new Promise((resolve) => each.close(resolve)))),
      };
    } catch (error) {
      server.close();
      if (port !== 0 || tries === MAX_TRIES) throw error;
    }
  }
}

/** The loopback addresses at which `listen` serves a host. Empty for the address of another interface. */
export function loopbackAddressesOf(host: string): string[] {
  return (FAMILIES.get(host) ?? [host]).flatMap((each) => REACHED_AT[each] ?? []);
}

/**
 * Whether the error means that the port is unavailable. Windows refuses ports that it reserves for virtual machines
 * with `EACCES`.
 */
export function isPortTaken(code: unknown): boolean {
  return code === 'EADDRINUSE' || code === 'EACCES';
}

/**
 * Listens on the IPv6 counterpart, and passes its connections to `server`. Null if the machine has no IPv6, which each
 * system reports with a different code.
 */
async function listenBeside(server: Server, host: string, port: number): Promise<Server | null> {
  const twin = createServer({ noDelay: true }, (socket) => server.emit('connection', socket));
  twin.maxConnections = server.maxConnections;
  try {
    await once(twin.listen({ host, port, ipv6Only: true, exclusive: true }), 'listening');
  } catch (error) {
    if (codeOf(error) === 'EADDRINUSE') throw error;
    return null;
  }
  return twin.on('error', (error) => server.emit('error', error));
}

/**
 * macOS and Windows let one program listen on 127.0.0.1 and another on all addresses of the same port, as Docker does.
 * So a successful `listen` does not show that the port is free.
 */
async function checkUnused(hosts: readonly string[], port: number): Promise<void> {
  const answers = await Promise.all(
    hosts.flatMap((host) => REACHED_AT[host] ?? []).map((host) => isServed(host, port)),
  );
  if (answers.includes(true))
    throw Object.assign(new Error(`another server is listening on port ${port}`), { code: 'EADDRINUSE' });
}

function isServed(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: PROBE_TIMEOUT_MS });
    // A socket that happens to get this very port connects to itself.
    socket.on('connect', () => resolve(socket.localPort !== port));
    for (const event of ['connect', 'timeout', 'error']) socket.on(event, () => socket.destroy());
    socket.on('close', () => resolve(false));
  });
}
