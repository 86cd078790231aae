/** The addresses of a broker's listeners: where each one listens, and where it sends its clients. */
import { invalid, type ClusterError } from '../../base/errors/errors.ts';
import { causeOf } from '../../base/errors/system-errors.ts';

export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

export interface Address {
  /** An IPv6 address has no brackets. */
  readonly host: string;
  readonly port: number;
}

export interface Endpoint {
  readonly name: string;
  readonly protocol: SecurityProtocol;
  /** The host '' stands for all interfaces, and the port 0 for any free one. */
  readonly bound: Address;
  /** The host '' stands for the address to which the client has connected, and the port 0 for the bound one. */
  readonly advertised: Address;
  /**
   * Whether this listener's address appears in the metadata and in `bootstrapServers`. Each broker has exactly one main
   * listener.
   */
  readonly isMain: boolean;
}

/** A listener of a running broker. */
export interface BrokerListener {
  readonly name: string;
  readonly protocol: SecurityProtocol;
  /** The `host:port` that the listener advertises to clients. */
  readonly address: string;
  /** The `host:port` on which it listens. Without a host, it listens on all interfaces. */
  readonly boundAddress: string;
}

/** The listener and local address through which a client has reached a broker. */
export interface ListenerInfo {
  readonly listener: string;
  /** The address of this machine to which the client has connected. */
  readonly localHost: string;
}

/** Returns the endpoint with its actual bound port filled in. */
export function boundTo<Given extends Endpoint>(endpoint: Given, port: number): Given {
  const { bound, advertised } = endpoint;
  return { ...endpoint, bound: { ...bound, port }, advertised: { ...advertised, port: advertised.port || port } };
}

/** The `host:port` that is advertised to a client on this machine. */
export function advertisedText({ bound, advertised }: Endpoint): string {
  return addressText({ ...advertised, host: advertised.host || (bound.host === '::' ? '::1' : '127.0.0.1') });
}

export function addressText({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Parses `host:port`. The host may be an IPv6 address in brackets. */
export function parseAddress(text: string): Address {
  const colon = text.lastIndexOf(':');
  return { host: text.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(text.slice(colon + 1)) };
}

/** `who`: such as `broker 1`. `reason`: the system's code, such as EADDRINUSE. */
export function cannotListen(who: string, bound: Endpoint['bound'], reason: string): ClusterError {
  return invalid(`Cannot listen on ${addressText(bound)} for ${who}: ${causeOf(reason)}.`, { reason });
}
