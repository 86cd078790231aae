/**
 * Reads the certificate and the users of one listener from Kafka's settings. A setting that protects something and
 * cannot take effect is refused. Errors never contain secrets.
 */
import { readFileSync } from 'node:fs';
import { createSecureContext, type TlsOptions } from 'node:tls';
import type { Endpoint } from '../../../kafka/broker/endpoints.ts';
import type { BrokerTls, Listener } from '../../../kafka/broker/control/host-messages.ts';
import { NAME_RULES, readNameRules } from '../../../kafka/broker/security/name-rules.ts';
import { SASL_MECHANISMS, type SaslConfig, type SaslMechanism } from '../../../kafka/broker/security/sasl-users.ts';
import { BROKER_SECTION, optionsOf, readJaas } from '../../../kafka/client/jaas-config.ts';
import { readKeystore, readTruststore } from '../../../kafka/client/stores/read-stores.ts';
import { UnreadableStore } from '../../../kafka/client/stores/store.ts';
import { keptFiles } from '../../../base/input/kept-files.ts';
import type { ClientTls } from '../../../base/platform/http-client.ts';
import { causeOf } from '../../../base/errors/system-errors.ts';
import { findCipherSuite } from './cipher-suites.ts';
import { listIn, wrongSetting, SettingReader } from './setting-reader.ts';
import { readTokenRules } from './token-rules.ts';

/** From the `tls` and `sasl` options. They supply a certificate to listeners whose settings lack one, and add users. */
export type GivenSecurity = Pick<Listener, 'tls' | 'sasl'>;

/** Maps each setting to the only value that it may have. */
const FIXED_FOR_TLS = { 'ssl.engine.factory.class': null };
const HANDLER = 'sasl.server.callback.handler.class';
/** Kafka's brokers log in to each other with these JAAS options. Conclave's brokers need no login for that. */
const INTER_BROKER_OPTION =
  /^(username|password|clientId|clientSecret|scope|serviceName|unsecuredLogin.*|extension_.*)$/;
/** The JAAS options with which a broker connects to the server of its signing keys. */
const KEY_SERVER_OPTION =
  /^ssl\.(key\.password|(key|trust)store\.(location|password|type)|truststore\.certificates|keystore\.(key|certificate\.chain))$/;

export function readSecurity(settings: SettingReader, endpoint: Endpoint, given: GivenSecurity): GivenSecurity {
  const own = new ListenerSettings(settings, endpoint);
  return {
    tls: endpoint.protocol.endsWith('SSL') ? readTls(own, given.tls) : null,
    sasl: endpoint.protocol.startsWith('SASL') ? readSasl(own, given.sasl) : null,
  };
}

/** A setting with the listener's prefix takes precedence over the setting for all listeners. */
class ListenerSettings {
  readonly all: SettingReader;
  readonly endpoint: Endpoint;

  constructor(all: SettingReader, endpoint: Endpoint) {
    this.all = all;
    this.endpoint = endpoint;
  }

  nameOf(name: string): string {
    return this.all.nameFor(this.endpoint.name, name) ?? name;
  }

  text(name: string): string | undefined {
    return this.all.text(this.nameOf(name));
  }

  refuseOthers(fixed: Readonly<Record<string, string | null>>): void {
    for (const [name, only] of Object.entries(fixed)) {
      if ((this.text(name) ?? only) === only) continue;
      const weaker = `listener ${this.endpoint.name} would be less secure than configured`;
      throw wrongSetting(this.nameOf(name), `is not supported, and without it ${weaker}. Remove it`);
    }
  }
}

// ------------------------------------------------------------ TLS

function readTls(own: ListenerSettings, given: BrokerTls | null): BrokerTls {
  own.refuseOthers(FIXED_FOR_TLS);
  const keystore = given ?? readOwnCertificate(own);
  const tls = { ...keystore, ...readClientAuth(own, keystore), ...readProtocols(own) };
  if (own.endpoint.protocol === 'SSL') checkNameRules(own);
  try {
    createSecureContext(tls);
  } catch (error) {
    throw wrongSetting('ssl.keystore.*', `cannot be used for ${own.endpoint.name}: ${causeOf(error)}`);
  }
  return tls;
}

function findOwnCertificate(own: ListenerSettings): Pick<BrokerTls, 'cert' | 'key'> | undefined {
  const passwords = { ofStore: own.text('ssl.keystore.password'), ofKey: own.text('ssl.key.password') };
  const inline = ['ssl.keystore.key', 'ssl.keystore.certificate.chain'];
  return readStore(own, 'keystore', inline, (file) => readKeystore(file, passwords));
}

function readOwnCertificate(own: ListenerSettings): BrokerTls {
  const found = findOwnCertificate(own);
  if (found !== undefined) return { ...found, requestCert: false };
  const { name, protocol } = own.endpoint;
  throw wrongSetting(
    'ssl.keystore.location',
    `is missing, and the listener ${name} needs a certificate for ${protocol}`,
  );
}

function readClientAuth(own: ListenerSettings, keystore: BrokerTls): Partial<BrokerTls> {
  const name = own.nameOf('ssl.client.auth');
  // As in Kafka, the setting for all listeners does not concern those with SASL.
  if (own.endpoint.protocol === 'SASL_SSL' && name === 'ssl.client.auth') return {};
  const mode = own.all.text(name)?.toLowerCase() ?? 'none';
  if (mode === 'none') return {};
  if (mode !== 'required' && mode !== 'requested') throw wrongSetting(name, 'must be required, requested or none');
  return {
    ca: readAuthorities(own, name, keystore),
    requestCert: true,
    rejectUnauthorized: mode === 'required' || keystore.requestCert,
  };
}

function findAuthorities(own: ListenerSettings): string | undefined {
  const read = (file: Buffer): string => readTruststore(file, own.text('ssl.truststore.password'));
  return readStore(own, 'truststore', ['ssl.truststore.certificates'], read);
}

/** `neededBy`: the setting that asks for the certificates of clients. */
function readAuthorities(own: ListenerSettings, neededBy: string, { ca }: BrokerTls): string {
  const found = findAuthorities(own) ?? ca;
  if (found !== undefined) return found;
  throw wrongSetting(
    neededBy,
    "requires the clients' CA certificates in ssl.truststore.location or ssl.truststore.certificates",
  );
}

/** Only validates the rules. The broker parses them again from its settings. */
function checkNameRules(own: ListenerSettings): void {
  try {
    readNameRules(own.text(NAME_RULES) ?? 'DEFAULT');
  } catch (error) {
    throw error instanceof SyntaxError ? wrongSetting(own.nameOf(NAME_RULES), error.message) : error;
  }
}

function readProtocols(own: ListenerSettings): Partial<BrokerTls> & Pick<TlsOptions, 'ciphers' | 'dhparam'> {
  const enabled = listIn(own.text('ssl.enabled.protocols') ?? 'TLSv1.2,TLSv1.3');
  if (!enabled.includes('TLSv1.2') && !enabled.includes('TLSv1.3'))
    throw wrongSetting(own.nameOf('ssl.enabled.protocols'), 'must include TLSv1.2 or TLSv1.3');
  const setting = own.nameOf('ssl.cipher.suites');
  const names = listIn(own.all.text(setting));
  if (names.length === 0) return limitedTo(enabled);
  const suites = names.flatMap((name) => {
    const suite = findCipherSuite(name);
    if (suite !== 'unknown') return suite !== 'unused' && enabled.includes(suite.version) ? [suite] : [];
    throw wrongSetting(
      setting,
      `has ${name}, which is not a Java cipher suite name. Use names such as TLS_AES_256_GCM_SHA384`,
    );
  });
  if (suites.length === 0)
    throw wrongSetting(setting, `has no supported cipher suite for ${enabled.join(' or ')}. Add one`);
  // As in Java, a version for which the list has no suite is not offered. The suites with DHE need `dhparam`.
  const versions = limitedTo(suites.map(({ version }) => version));
  return { ...versions, ciphers: suites.map(({ name }) => name).join(':'), dhparam: 'auto' };
}

function limitedTo(versions: readonly string[]): Partial<BrokerTls> {
  if (!versions.includes('TLSv1.2')) return { minVersion: 'TLSv1.3' };
  return versions.includes('TLSv1.3') ? {} : { maxVersion: 'TLSv1.2' };
}

/** `inline`: the settings that may have the content, instead of a file. Undefined: there is no such store. */
function readStore<Content>(
  own: ListenerSettings,
  kind: 'keystore' | 'truststore',
  inline: readonly string[],
  read: (file: Buffer) => Content,
): Content | undefined {
  own.all.markRead(own.nameOf(`ssl.${kind}.type`));
  const given = inline.filter((name) => own.text(name) !== undefined);
  const name = given[0] ?? `ssl.${kind}.location`;
  const path = own.text(name);
  if (path === undefined) return undefined;
  try {
    if (given.length > 0) return read(Buffer.from(given.map((each) => own.text(each)).join('\n')));
    return read(keptFiles.get(path) ?? readFileSync(path));
  } catch (error) {
    const reason = error instanceof UnreadableStore ? error.message : `cannot be read: ${causeOf(error)}`;
    throw wrongSetting(own.nameOf(name), given.length > 0 ? reason : `names ${path}, which ${reason}`);
  }
}

// ------------------------------------------------------------ SASL

function readSasl(own: ListenerSettings, given: SaslConfig | null): SaslConfig {
  const mechanisms = readMechanisms(own, given);
  const nameForTokens = (name: string): string =>
    own.all.nameFor(own.endpoint.name, `OAUTHBEARER.${name}`) ?? own.nameOf(name);
  const tokenRules = mechanisms.includes('OAUTHBEARER') ? readTokenRules(own.all, nameForTokens) : null;
  const passwords = new Map<string, string>();
  const forKeyServer: Record<string, string> = {};
  const hasKeyServer = tokenRules !== null && /^https:/i.test(tokenRules.keysUrl);
  for (const [option, value] of mechanisms.flatMap((mechanism) => readJaasOptions(own, mechanism))) {
    if (option.startsWith('user_')) passwords.set(option.slice('user_'.length), value);
    else if (hasKeyServer && KEY_SERVER_OPTION.test(option)) forKeyServer[option] = value;
    else if (!INTER_BROKER_OPTION.test(option)) own.all.ignoredJaasOptions.add(option);
  }
  return {
    mechanisms,
    passwords: new Map([...passwords, ...(given?.passwords ?? [])]),
    lifetimesMs: readLifetimes(own, mechanisms),
    tokenRules: tokenRules && { ...tokenRules, keysTls: readKeyServerTls(forKeyServer, own.endpoint) },
  };
}

function readJaasOptions(own: ListenerSettings, mechanism: string): (readonly [option: string, value: string])[] {
  if (mechanism !== 'OAUTHBEARER') own.refuseOthers({ [HANDLER]: null, [`${mechanism}.${HANDLER}`]: null });
  const name = own.all.nameFor(own.endpoint.name, `${mechanism}.sasl.jaas.config`) ?? own.nameOf('sasl.jaas.config');
  const modules = readJaas(own.all.text(name) ?? '', (_, problem) => {
    throw wrongSetting(name, `cannot be read. ${problem}`);
  });
  const options = [...optionsOf(modules.filter(({ section }) => section === null || BROKER_SECTION.test(section)))];
  for (const [option] of options)
    if (option.startsWith('unsecuredValidator')) throw wrongSetting(name, `has ${option}, which is not supported`);
  return options;
}

/** As in Kafka, these stores come from the JAAS options, and not from the broker's settings of the same names. */
function readKeyServerTls(options: Readonly<Record<string, string>>, endpoint: Endpoint): ClientTls {
  const own = new ListenerSettings(new SettingReader(options), endpoint);
  const ca = findAuthorities(own);
  const keystore = findOwnCertificate(own);
  return { ...(keystore && { cert: keystore.cert, key: keystore.key }), ...(ca !== undefined && { ca }) };
}

function readLifetimes(own: ListenerSettings, mechanisms: readonly SaslMechanism[]): Record<string, number> {
  const name = 'connections.max.reauth.ms';
  const lifetimes = mechanisms.map((mechanism) => {
    const given = own.all.nameFor(own.endpoint.name, `${mechanism}.${name}`) ?? own.nameOf(name);
    return [mechanism, own.all.integer(given, [-(2 ** 63), 2 ** 63]) ?? 0] as const;
  });
  return Object.fromEntries(lifetimes.filter(([, lifetimeMs]) => lifetimeMs > 0));
}

function readMechanisms(own: ListenerSettings, given: SaslConfig | null): readonly SaslMechanism[] {
  const name = own.nameOf('sasl.enabled.mechanisms');
  const names = listIn(own.all.text(name)?.toUpperCase());
  if (names.length === 0 && given !== null) return given.mechanisms;
  const mechanisms = [...new Set(names)].map((each) => SASL_MECHANISMS.find((known) => known === each));
  if (mechanisms.length > 0 && mechanisms.every((each) => each !== undefined)) return mechanisms;
  throw wrongSetting(
    name,
    `must be one or more of ${SASL_MECHANISMS.join(', ')} for listener ${own.endpoint.name}. Kerberos is not supported`,
  );
}
