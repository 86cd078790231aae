/**
 * The options that protect the brokers: TLS, the users that may connect, and whether they need permission for what they
 * do. Errors never contain secrets.
 */
import { createSecureContext } from 'node:tls';
import type { BrokerTls } from '../../../kafka/broker/control/host-messages.ts';
import type { AuthorizationConfig } from '../../../kafka/broker/security/access-rules.ts';
import {
  hasTokens,
  PASSWORD_MECHANISMS,
  SASL_MECHANISMS,
  type SaslConfig,
  type SaslMechanism,
} from '../../../kafka/broker/security/sasl-users.ts';
import { invalid } from '../../../base/errors/errors.ts';
import { refuseUnknown } from '../../../base/input/known-names.ts';
import { causeOf } from '../../../base/errors/system-errors.ts';
import { makeCertificate } from './own-certificate.ts';

export interface BrokerTlsOptions {
  /** The brokers' certificate, as PEM. Intermediate certificates may follow. */
  cert: string | Uint8Array;
  /** The key of `cert`, as PEM without a password. */
  key: string | Uint8Array;
  /** The CA certificates that sign client certificates, as PEM. */
  ca?: string | Uint8Array;
  /** Only clients with a certificate that `ca` signed may connect. Default: false. */
  requestCert?: boolean;
}

export interface BrokerSaslOptions {
  /** The password of each user. Required unless `mechanisms` has OAUTHBEARER or AWS_MSK_IAM. */
  users?: Readonly<Record<string, string>>;
  /**
   * Default: PLAIN and SCRAM. Without keys in `config`, OAUTHBEARER takes unsigned tokens, so any client can be any
   * user. AWS_MSK_IAM takes any access key, and verifies the signature of those that are `users`.
   */
  mechanisms?: readonly SaslMechanism[];
}

export interface BrokerAuthorizationOptions {
  /**
   * The names of users that may do everything. `ANONYMOUS` stands for all clients, if they need no password. A
   * client with a certificate has the name of its subject instead, such as `CN=admin,O=Example`.
   */
  superUsers: readonly string[];
}

interface ResolvedTls extends BrokerTls {
  /** The CA certificate, if a certificate was generated for this cluster. Null with the user's own certificate. */
  readonly madeCa: string | null;
}

/** `hosts`: the host names for a generated certificate. */
export function tlsOption(given: unknown, hosts: () => readonly string[]): ResolvedTls | null {
  if (given === undefined || given === false) return null;
  if (given === true) {
    const { ca, ...made } = makeCertificate(hosts());
    return { ...made, requestCert: false, madeCa: ca };
  }
  if (typeof given !== 'object' || given === null) throw invalid('brokers.tls must be true or { cert, key }.');
  return ownTls(given);
}

function ownTls(given: object): ResolvedTls {
  const options = { ...given } as Record<keyof BrokerTlsOptions, unknown>;
  refuseUnknown(options, ['cert', 'key', 'ca', 'requestCert'], 'tls option');
  const { requestCert = false } = options;
  if (typeof requestCert !== 'boolean') throw invalid('brokers.tls.requestCert must be true or false.');
  if (requestCert && options.ca === undefined) throw invalid('brokers.tls.requestCert requires tls.ca.');
  const ca = options.ca === undefined ? {} : { ca: pem('ca', options.ca) };
  const tls = { cert: pem('cert', options.cert), key: pem('key', options.key), ...ca };
  try {
    createSecureContext(tls);
  } catch (error) {
    throw invalid(`brokers.tls cannot be used: ${causeOf(error)}`);
  }
  return { ...tls, requestCert, madeCa: null };
}

function pem(name: string, given: unknown): string {
  const text = given instanceof Uint8Array ? Buffer.from(given).toString() : given;
  if (typeof text === 'string' && text.includes('-----BEGIN ')) return text;
  throw invalid(`brokers.tls.${name} must be a PEM string, which has a BEGIN line.`);
}

export function saslOption(given: unknown): SaslConfig | null {
  if (given === undefined) return null;
  if (typeof given !== 'object' || given === null) throw invalid('brokers.sasl must be { users: { name: password } }.');
  const options = { ...given } as Record<keyof BrokerSaslOptions, unknown>;
  refuseUnknown(options, ['users', 'mechanisms'], 'sasl option');
  const mechanisms = mechanismsOf(options.mechanisms);
  const hasUsers = options.users !== undefined || !hasTokens(mechanisms);
  return { passwords: hasUsers ? passwordsOf(options.users) : new Map(), mechanisms };
}

function passwordsOf(users: unknown): Map<string, string> {
  const isObject = typeof users === 'object' && users !== null && !Array.isArray(users);
  const passwords = new Map<string, string>();
  for (const [user, password] of Object.entries(isObject ? users : {}) as [string, unknown][]) {
    const isText = (text: unknown): text is string => typeof text === 'string' && text !== '' && !text.includes('\0');
    if (!isText(user)) throw invalid('brokers.sasl.users has a user without a name.');
    if (!isText(password)) throw invalid(`The password of "${user}" in brokers.sasl.users must be a string.`);
    passwords.set(user, password);
  }
  if (passwords.size === 0) throw invalid('brokers.sasl.users must have at least one user with a password.');
  return passwords;
}

function mechanismsOf(given: unknown): readonly SaslMechanism[] {
  if (given === undefined) return PASSWORD_MECHANISMS;
  const isKnown = (name: unknown): name is SaslMechanism => SASL_MECHANISMS.some((known) => known === name);
  if (Array.isArray(given) && given.length > 0 && given.every(isKnown)) return [...new Set(given)];
  throw invalid(`brokers.sasl.mechanisms must be an array with one or more of ${SASL_MECHANISMS.join(', ')}.`);
}

/** With super users, other users are denied by default, so that a test finds every missing permission. */
export function authorizationOption(given: unknown): AuthorizationConfig | null {
  if (given === undefined || given === false) return null;
  if (given === true) return { superUsers: [], isOpen: true };
  if (typeof given !== 'object' || given === null) {
    throw invalid("brokers.authorization must be true or { superUsers: ['name'] }.");
  }
  refuseUnknown(given, ['superUsers'], 'authorization option');
  const { superUsers } = given as Record<keyof BrokerAuthorizationOptions, unknown>;
  if (!Array.isArray(superUsers) || !superUsers.every((name) => typeof name === 'string' && name !== '')) {
    throw invalid('brokers.authorization.superUsers must be an array of user names.');
  }
  return { superUsers: superUsers.map((name) => `User:${name}`), isOpen: false };
}
