/**
 * Enforces `max.connections` and related limits as Kafka does. A client waits while the broker or listener is full, or
 * while the connection rate is too high. A client whose address has too many connections is disconnected.
 */
import type { Broker } from '../broker.ts';
import { RateLimiter } from '../rate-limiter.ts';
import { overridesIn } from '../settings/address-limits.ts';
import { isForListener, MAX_INT } from '../settings/catalog.ts';
import type { Connection, ConnectionObserver } from './observer.ts';

/** Kafka delays a connection by at most one window of its quotas. */
const MAX_DELAY_MS = 1_000;
const RATE = 'max.connection.creation.rate';

export interface Arrival extends Pick<Connection, 'host' | 'listenerInfo'> {
  /** Opens the connection, unless its client has left. */
  serve(): void;
  refuse(reason: string): void;
}

type Host = Pick<Broker, 'settings' | 'shell' | 'deadlines' | 'endpoints' | 'options'>;

export class ConnectionLimits implements ConnectionObserver {
  readonly #broker: Host;
  /** The open connections, least recently used first. */
  readonly #open = new Set<Connection>();
  readonly #waiting = new Set<Arrival>();
  /** Connection rate limiters by listener name, with '' for the whole broker. */
  readonly #paces = new Map<string, RateLimiter>();
  /** The resolved addresses of each host in the overrides. Null while the lookup is pending. */
  readonly #addresses = new Map<string, readonly string[] | null>();
  #delayedUntil = 0;

  constructor(broker: Host) {
    this.#broker = broker;
  }

  admit(arrival: Arrival): void {
    const { shell, deadlines } = this.#broker;
    const enter = (): void => {
      this.#waiting.add(arrival);
      this.#serveWaiting();
    };
    const delayMs = this.#delayOf(arrival.listenerInfo.listener, shell.now());
    if (delayMs === 0) enter();
    else deadlines.add(shell.now() + delayMs, enter);
  }

  /** Reapplies the limits after the settings have changed. */
  review(): void {
    const most = this.#broker.settings.number('max.connections');
    for (const connection of this.#open) {
      if (this.#open.size <= most) break;
      if (this.#isProtected(connection.listenerInfo.listener)) continue;
      this.#open.delete(connection);
      connection.close('the broker has more connections than max.connections');
    }
    this.#serveWaiting();
  }

  opened(connection: Connection): void {
    this.#open.add(connection);
  }

  received(_: unknown, connection: Connection): void {
    if (this.#open.delete(connection)) this.#open.add(connection);
  }

  responded(): void {
    // Only a request counts as use.
  }

  closed(connection: Connection): void {
    this.#open.delete(connection);
    this.#serveWaiting();
  }

  #serveWaiting(): void {
    const full = new Set<string>();
    for (const arrival of this.#waiting) {
      const { host, listenerInfo } = arrival;
      const most = this.#limitOfHost(host);
      if (most === null) return;
      if (full.has(listenerInfo.listener) || !this.#hasRoom(listenerInfo.listener)) {
        full.add(listenerInfo.listener);
        continue;
      }
      this.#waiting.delete(arrival);
      if (this.#hasFewer(most, (each) => each.host === host)) arrival.serve();
      else arrival.refuse(`${host} already has ${most} connections, the limit set by max.connections.per.ip`);
    }
  }

  #hasRoom(listener: string): boolean {
    const most = this.#broker.settings.number('max.connections');
    if (this.#open.size >= most && !this.#isProtected(listener)) return false;
    const own = this.#ofListener(listener, 'max.connections') ?? MAX_INT;
    return this.#hasFewer(own, ({ listenerInfo }) => listenerInfo.listener === listener);
  }

  #hasFewer(most: number, counts: (connection: Connection) => boolean): boolean {
    return this.#open.size < most || [...this.#open].filter(counts).length < most;
  }

  /** The inter-broker listener is exempt from broker-wide limits, provided that another listener exists. */
  #isProtected(listener: string): boolean {
    const { settings, endpoints, options } = this.#broker;
    const between = settings.text('inter.broker.listener.name') || settings.text('security.inter.broker.protocol');
    return between.toUpperCase() === listener.toUpperCase() && (endpoints.get(options.id)?.length ?? 0) > 1;
  }

  #ofListener(listener: string, name: string): number | undefined {
    const { settings } = this.#broker;
    const [first] = settings.find(settings.names.filter((each) => isForListener(each, listener, name)));
    return first && Number(first.value);
  }

  /** Returns null until the hosts of all overrides are resolved. */
  #limitOfHost(host: string): number | null {
    const { settings } = this.#broker;
    const overrides = overridesIn(settings.text('max.connections.per.ip.overrides'));
    const known = overrides.map(([name, most]) => ({ addresses: this.#addressesOf(name), most }));
    if (known.some(({ addresses }) => addresses === null)) return null;
    return (
      known.findLast(({ addresses }) => addresses?.includes(host))?.most ?? settings.number('max.connections.per.ip')
    );
  }

  #addressesOf(name: string): readonly string[] | null {
    const { shell } = this.#broker;
    if (shell.lookUp === undefined) return [name];
    if (!this.#addresses.has(name)) {
      this.#addresses.set(name, null);
      shell.lookUp(name, (addresses) => {
        this.#addresses.set(name, addresses);
        this.#serveWaiting();
      });
    }
    return this.#addresses.get(name) ?? null;
  }

  /** The delay for a new connection. Delays add up, since Kafka accepts one connection after the other. */
  #delayOf(listener: string, now: number): number {
    const ofBroker = this.#isProtected(listener) ? MAX_INT : this.#broker.settings.number(RATE);
    const at = Math.max(now, this.#delayedUntil);
    let waitMs = 0;
    for (const [key, rate = MAX_INT] of [
      ['', ofBroker],
      [listener, this.#ofListener(listener, RATE)],
    ] as const) {
      if (rate === MAX_INT) continue;
      const rateLimiter = this.#paces.getOrInsertComputed(key, () => new RateLimiter());
      rateLimiter.count(1, rate, at);
      waitMs = Math.max(waitMs, Math.min(MAX_DELAY_MS, rateLimiter.waitMs(rate, at)));
    }
    if (waitMs === 0) return 0;
    this.#delayedUntil = at + waitMs;
    return this.#delayedUntil - now;
  }
}
