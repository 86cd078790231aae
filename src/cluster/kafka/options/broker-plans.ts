/**
 * What distinguishes the brokers of a cluster: their ids, racks and listeners. Each set of Kafka's settings describes
 * one broker. Further brokers are like the last of these, with the next ids and ports.
 */
import { networkInterfaces } from 'node:os';
import { must } from '../../../base/errors/assert.ts';
import { addressText } from '../../../kafka/broker/endpoints.ts';
import type { Listener } from '../../../kafka/broker/control/host-messages.ts';
import { MAX_BROKER_ID } from '../../../metadata/limits.ts';
import { saslOption, tlsOption } from './broker-security.ts';
import {
  checkPorts,
  isLoopback,
  isWildcard,
  readEndpoints,
  withPorts,
  type PlannedEndpoint,
} from './listener-options.ts';
import { readSecurity, type GivenSecurity } from './listener-security.ts';
import { wrongSetting, type SettingReader } from './setting-reader.ts';
import { shownTexts } from './shared-settings.ts';
import { hasTokens } from '../../../kafka/broker/security/sasl-users.ts';

export interface BrokerPlan {
  readonly id: number;
  readonly rack: string;
  readonly listeners: readonly (Listener & PlannedEndpoint)[];
  /** The settings that the broker was given, for DescribeConfigs. */
  readonly texts: Readonly<Record<string, string>>;
}

/** The options of the library that concern listeners, not checked yet except for `host`. */
interface ListenerOptions {
  readonly host: string | undefined;
  readonly tls: unknown;
  readonly sasl: unknown;
}

export class BrokerPlans {
  /** The CA certificate, if a certificate was generated for this cluster. */
  readonly madeCa: string | undefined;
  readonly warnings: string[] = [];
  readonly #configs: readonly SettingReader[];
  readonly #described: readonly BrokerPlan[];

  /** `idShift`: is added to the ids in the settings. */
  constructor(
    configs: readonly SettingReader[],
    { host, tls: givenTls, sasl: givenSasl }: ListenerOptions,
    idShift = 0,
  ) {
    this.#configs = configs;
    const sasl = saslOption(givenSasl);
    const protocol =
      `${sasl === null ? '' : 'SASL_'}${givenTls === undefined || givenTls === false ? 'PLAINTEXT' : 'SSL'}` as const;
    const endpoints = configs.map((settings) => readEndpoints(settings, { host, protocol }));
    const { madeCa = null, ...tls } = tlsOption(givenTls, () => hostsOf(endpoints.flat())) ?? { requestCert: false };
    const given = { tls: 'cert' in tls ? tls : null, sasl };
    const ids = this.#readIds(idShift);
    this.madeCa = madeCa ?? undefined;
    this.#described = configs.map((settings, index) => ({
      id: must(ids[index], 'an id'),
      rack: settings.text('broker.rack') ?? '',
      texts: shownTexts(settings),
      listeners: must(endpoints[index], 'listeners').map((each) => ({
        ...each,
        ...readSecurity(settings, each, given),
      })),
    }));
    for (const plan of this.#described) checkLogins(plan, given);
    const kinds = this.#described.map(({ listeners }) =>
      listeners
        .map(({ name, protocol: each }) => `${name} ${each}`)
        .sort()
        .join(),
    );
    if (new Set(kinds).size > 1)
      throw wrongSetting('listeners', 'must have the same names and protocols for all brokers');
    const all = this.#described.flatMap(({ listeners }) => listeners);
    if (this.#namesPorts()) checkPorts(all);
    this.warnings.push(...new Set(all.flatMap(warningsOf)));
  }

  /** `index`: counts the brokers from 0. `port`: replaces that of the main listener. */
  at(index: number, port?: number): BrokerPlan {
    const offset = Math.max(0, index - this.#described.length + 1);
    const { id, rack, listeners, texts } = must(this.#described[index - offset], 'a broker');
    return {
      id: offset === 0 ? id : Math.max(...this.#described.map((each) => each.id)) + offset,
      rack,
      texts,
      listeners: listeners.map((listener) => withPorts(listener, offset, port)),
    };
  }

  /** The index for a broker that is added: that of the settings with its id, or else the first that is free. */
  indexFor(id: number | undefined, taken: readonly number[]): number {
    const named = this.#described.findIndex((plan) => plan.id === id);
    if (named !== -1 && !taken.includes(named)) return named;
    let index = 0;
    while (taken.includes(index)) index += 1;
    return index;
  }

  /** Throws if the settings give two of these brokers' listeners the same port. */
  check(plans: readonly BrokerPlan[]): void {
    if (this.#namesPorts()) checkPorts(plans.flatMap(({ listeners }) => listeners));
  }

  #namesPorts(): boolean {
    return this.#described.some(({ listeners }) => listeners.some(({ bound }) => bound.port !== 0));
  }

  #readIds(idShift: number): number[] {
    const given = this.#configs.map((settings, index) => {
      // With ZooKeeper, -1 requests a generated id.
      const ids = ['node.id', 'broker.id'].flatMap((name) => settings.integer(name, [-1, MAX_BROKER_ID - 1]) ?? []);
      const named = ids.find((id) => id !== -1);
      return named === undefined ? index + 1 : named + idShift;
    });
    if (new Set(given).size < given.length) throw wrongSetting('node.id', 'must differ from broker to broker');
    if (!given.includes(0)) return given;
    this.warnings.push('the ids of brokers begin at 1 here, so 1 is added to node.id and broker.id');
    return given.map((id) => id + 1);
  }
}

/** The names under which clients may reach these listeners. */
function hostsOf(endpoints: readonly PlannedEndpoint[]): string[] {
  const ofMachine = (): string[] =>
    Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  const hosts = endpoints.flatMap(({ bound, advertised }) => [
    bound.host,
    ...(advertised.host === '' ? ofMachine() : [advertised.host]),
  ]);
  return hosts.filter((host) => !isWildcard(host));
}

function checkLogins({ listeners }: BrokerPlan, given: GivenSecurity): void {
  for (const [kind, protocols] of [
    ['tls', 'SSL or SASL_SSL'],
    ['sasl', 'SASL_PLAINTEXT or SASL_SSL'],
  ] as const) {
    if (given[kind] === null || listeners.some((listener) => listener[kind] !== null)) continue;
    throw wrongSetting(
      'listeners',
      `has no listener with the protocol ${protocols}, so the ${kind.toUpperCase()} options would protect nothing`,
    );
  }
  const admits = ({ sasl }: Listener): boolean =>
    sasl === null || sasl.passwords.size > 0 || hasTokens(sasl.mechanisms);
  // A tool can create SCRAM users through another listener.
  const mayAdmit = ({ sasl }: Listener): boolean =>
    sasl?.mechanisms.some((each) => each !== 'PLAIN') === true && listeners.some(admits);
  const closed = listeners.find((listener) => !admits(listener) && !mayAdmit(listener));
  if (closed === undefined) return;
  const setting = `listener.name.${closed.name}.${closed.sasl?.mechanisms[0] ?? ''}.sasl.jaas.config`.toLowerCase();
  throw wrongSetting(
    setting,
    `must define a user as user_NAME="PASSWORD"; otherwise nobody can log in to ${closed.name}`,
  );
}

function warningsOf({ name, bound, advertised, tls, sasl }: Listener): string[] {
  if (isLoopback(bound.host)) {
    if (advertised.host === '' || isLoopback(advertised.host)) return [];
    const advice = 'name another host for it in listeners if clients are elsewhere';
    return [`the listener ${name} advertises ${advertised.host}, but only this machine can reach it; ${advice}`];
  }
  const isOpen = (mechanism: string): boolean =>
    mechanism === 'AWS_MSK_IAM' || (mechanism === 'OAUTHBEARER' && !sasl?.tokenRules);
  const needsPassword = sasl !== null && !sasl.mechanisms.some(isOpen);
  if (needsPassword || (tls?.requestCert === true && tls.rejectUnauthorized !== false)) return [];
  const where =
    bound.port === 0 ? bound.host || 'all interfaces' : addressText({ ...bound, host: bound.host || '0.0.0.0' });
  return [`other machines can reach the listener ${name} on ${where} without a password`];
}
