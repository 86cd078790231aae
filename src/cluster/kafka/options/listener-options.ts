/** Reads the addresses of a broker's listeners from Kafka's settings, and gives each broker its ports. */
import { isIP } from 'node:net';
import {
  addressText,
  SECURITY_PROTOCOLS,
  type Address,
  type Endpoint,
  type SecurityProtocol,
} from '../../../kafka/broker/endpoints.ts';
import { listIn, wrongSetting, type SettingReader } from './setting-reader.ts';

export const MAX_PORT = 65_535;
const DEFAULT_PORT = 9_092;
const MAX_LISTENERS = 16;
const LISTENER = /^([\w.-]+):\/\/(?:\[([\da-f:.]+)\]|([\da-f:]*:[\da-f:]*|\w[\w.-]{0,252}|)):(\d{1,5})$/i;
const PROTOCOL_MAP = 'listener.security.protocol.map';

/** The listener that the library's options define for a broker without `listeners`. */
interface DefaultListener {
  readonly host: string | undefined;
  readonly protocol: SecurityProtocol;
}

/** `followsPort`: if the listener's port changes, its advertised port changes with it. */
export type PlannedEndpoint = Endpoint & { readonly followsPort: boolean };

/** The listeners for clients. Those of controllers are left out. */
export function readEndpoints(settings: SettingReader, defaults: DefaultListener): PlannedEndpoint[] {
  const listed = readAddresses(settings, 'listeners') ?? formerListeners(settings, defaults);
  const advertised = readAddresses(settings, 'advertised.listeners') ?? formerAdvertised(settings, listed, defaults);
  const bound = listed ?? boundFor(advertised, defaults);
  if (listed !== null && defaults.host !== undefined)
    throw wrongSetting('listeners', 'already specifies the hosts. Remove the host option');
  for (const [name, { host }] of advertised) {
    if (!bound.has(name)) throw wrongSetting('advertised.listeners', `has ${name}, which is not in listeners`);
    if (host !== '' && isWildcard(host)) {
      throw wrongSetting('advertised.listeners', `cannot advertise ${host}. Use a host that clients can reach`);
    }
  }
  const protocols = readProtocols(settings);
  const endpoints = Array.from(bound, ([name, address]): PlannedEndpoint => {
    const { host, port } = advertised.get(name) ?? address;
    return {
      name,
      protocol: protocolOf(name, protocols),
      // Node would listen on ::1 alone, and Java listens on this address.
      bound: listed !== null && address.host === 'localhost' ? { ...address, host: '127.0.0.1' } : address,
      advertised: { host: isWildcard(host) ? '' : host, port },
      isMain: false,
      followsPort: !advertised.has(name) || (listed !== null && port === address.port),
    };
  });
  return withMain(endpoints, settings.texts.get('inter.broker.listener.name')?.toUpperCase());
}

/** Null: the setting is absent. */
function readAddresses(settings: SettingReader, setting: string): Map<string, Address> | null {
  const text = settings.text(setting);
  if (text === undefined) return null;
  const ofControllers = ['controller.listener.names', 'control.plane.listener.name'].flatMap((each) =>
    listIn(settings.texts.get(each)?.toUpperCase()),
  );
  const addresses = new Map<string, Address>();
  for (const element of listIn(text)) {
    const [name, address] = parseListener(setting, element);
    if (addresses.has(name)) throw wrongSetting(setting, `has two listeners with the name ${name}`);
    if (!ofControllers.includes(name)) addresses.set(name, address);
  }
  if (addresses.size > MAX_LISTENERS) throw wrongSetting(setting, `can have at most ${MAX_LISTENERS} listeners`);
  if (addresses.size === 0 && setting === 'listeners') throw wrongSetting(setting, 'has no listener for clients');
  return addresses;
}

function parseListener(setting: string, text: string): [name: string, Address] {
  const [, name, bracketed, plain = '', port] = LISTENER.exec(text) ?? [];
  const host = bracketed ?? plain;
  if (name !== undefined && Number(port) <= MAX_PORT && (!host.includes(':') || isIP(host) !== 0)) {
    return [name.toUpperCase(), { host, port: Number(port) }];
  }
  const shown = JSON.stringify(text.slice(0, 100));
  throw wrongSetting(
    setting,
    `must be a list of NAME://HOST:PORT, such as PLAINTEXT://localhost:9092, but got ${shown}`,
  );
}

/** Before Kafka 3.0, a single listener could be given by `host.name` and `port`. */
function formerListeners(settings: SettingReader, { protocol }: DefaultListener): Map<string, Address> | null {
  const host = formerHost(settings, 'host.name');
  const port = settings.integer('port', [0, MAX_PORT]);
  if (host === undefined && port === undefined) return null;
  return new Map([[protocol, { host: host ?? '127.0.0.1', port: port ?? DEFAULT_PORT }]]);
}

function formerAdvertised(
  settings: SettingReader,
  listed: ReadonlyMap<string, Address> | null,
  { protocol }: DefaultListener,
): Map<string, Address> {
  const host = formerHost(settings, 'advertised.host.name');
  const port = settings.integer('advertised.port', [0, MAX_PORT]);
  if (host === undefined && port === undefined) return new Map();
  const own = listed?.get(protocol) ?? { host: '127.0.0.1', port: DEFAULT_PORT };
  return new Map([[protocol, { host: host ?? own.host, port: port ?? own.port }]]);
}

function formerHost(settings: SettingReader, setting: string): string | undefined {
  const host = settings.text(setting);
  if (host === undefined || isIP(host) !== 0 || /^\w[\w.-]{0,252}$/.test(host)) return host;
  throw wrongSetting(setting, 'must be a host name or an address, without a port');
}

/** Only `listeners` or the option `host` opens a broker to other machines. */
function boundFor(advertised: ReadonlyMap<string, Address>, defaults: DefaultListener): Map<string, Address> {
  if (advertised.size === 0) return new Map([[defaults.protocol, { host: defaults.host ?? '127.0.0.1', port: 0 }]]);
  const hostFor = (host: string): string =>
    defaults.host ?? (isIP(host) !== 0 && isLoopback(host) ? host : '127.0.0.1');
  return new Map(Array.from(advertised, ([name, { host, port }]) => [name, { host: hostFor(host), port }]));
}

function readProtocols(settings: SettingReader): Map<string, SecurityProtocol> {
  const entries = listIn(settings.text(PROTOCOL_MAP)?.toUpperCase()).map((entry) => {
    const [name = '', written, ...rest] = listIn(entry, ':');
    const protocol = SECURITY_PROTOCOLS.find((each) => each === written);
    if (protocol !== undefined && rest.length === 0) return [name, protocol] as const;
    throw wrongSetting(
      PROTOCOL_MAP,
      `must be a list of NAME:PROTOCOL, with ${SECURITY_PROTOCOLS.join(', ')} as protocols`,
    );
  });
  const protocols = new Map(entries);
  if (entries.some(([name, protocol]) => protocols.get(name) !== protocol)) {
    throw wrongSetting(PROTOCOL_MAP, 'gives a listener two protocols');
  }
  return protocols;
}

function protocolOf(name: string, protocols: ReadonlyMap<string, SecurityProtocol>): SecurityProtocol {
  const protocol = protocols.get(name) ?? SECURITY_PROTOCOLS.find((each) => each === name);
  if (protocol !== undefined) return protocol;
  throw wrongSetting(PROTOCOL_MAP, `must name the protocol of the listener ${name}, for instance ${name}:PLAINTEXT`);
}

/** The main listener is the one that a client on this machine can most likely use. */
function withMain(endpoints: readonly PlannedEndpoint[], betweenBrokers: string | undefined): PlannedEndpoint[] {
  const rankOf = ({ name, bound, advertised: { host, port } }: Endpoint): number =>
    (port === bound.port || port === 0 ? 4 : 0) +
    (host === '' || isLoopback(host) ? 2 : 0) +
    (name === betweenBrokers ? 0 : 1);
  const [main] = [...endpoints].sort((one, other) => rankOf(other) - rankOf(one));
  return endpoints.map((endpoint) => ({ ...endpoint, isMain: endpoint === main }));
}

/** Adds `offset` to every port that is named. `port`: replaces that of the main listener. */
export function withPorts<Given extends PlannedEndpoint>(endpoint: Given, offset: number, port?: number): Given {
  const moved = (address: Address): Address => ({ ...address, port: address.port === 0 ? 0 : address.port + offset });
  const bound = moved(endpoint.bound);
  const advertised = moved(endpoint.advertised);
  if (Math.max(bound.port, advertised.port) > MAX_PORT) {
    throw wrongSetting('listeners', `leaves no port for ${endpoint.name} of the next broker`);
  }
  if (port === undefined || !endpoint.isMain) return { ...endpoint, bound, advertised };
  const shown = endpoint.followsPort ? { ...advertised, port } : advertised;
  return { ...endpoint, bound: { ...bound, port }, advertised: shown };
}

/** Throws if two of these listeners would need the same port. */
export function checkPorts(endpoints: readonly Endpoint[]): void {
  for (const [index, { name, bound }] of endpoints.entries()) {
    const sharesHost = (host: string): boolean => host === bound.host || isWildcard(host) || isWildcard(bound.host);
    const other = endpoints
      .slice(0, index)
      .find((each) => each.bound.port === bound.port && sharesHost(each.bound.host));
    if (other === undefined || bound.port === 0) continue;
    const advice = 'All brokers run on one machine, and each additional broker takes the next port of every listener';
    throw wrongSetting('listeners', `would use ${addressText(bound)} twice, for ${other.name} and ${name}. ${advice}`);
  }
}

export function isWildcard(host: string): boolean {
  return /^(?:::ffff:)?[0.:]*$/i.test(host);
}

export function isLoopback(host: string): boolean {
  // The usual ones come first, so that a start need not load `node:net` into the host.
  return ['127.0.0.1', 'localhost', '::1'].includes(host) || (isIP(host) === 4 && host.startsWith('127.'));
}
