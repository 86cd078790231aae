/**
 * The options of `up` that protect the brokers. Certificates, keys and passwords come from files, since other users can
 * see the command line.
 */
import type { Command } from 'commander';
import type { ClusterOptions } from '../../index.ts';
import { strictPem } from '../../kafka/client/pem-text.ts';
import { usageError } from '../errors.ts';
import { readTextFile } from '../input/text-file.ts';
import { readUsers } from '../input/users-file.ts';

/** The options as Commander returns them. */
export interface ParsedSecurityOptions {
  tlsCert?: string;
  tlsKey?: string;
  saslUsers?: string;
  saslMechanisms?: Mechanisms;
  superUsers?: string[];
}

/** Paths, whose files are read when the cluster starts. */
export interface SecurityFiles {
  tls: { cert: string; key: string } | null;
  saslUsers: string | null;
  /** Default: the mechanisms that use passwords. */
  mechanisms?: Mechanisms;
  /** User names. Null if ACLs are disabled. */
  superUsers: string[] | null;
}

export type Security = Pick<Exclude<ClusterOptions['brokers'], number | undefined>, 'tls' | 'sasl' | 'authorization'>;
type Mechanisms = NonNullable<NonNullable<Security['sasl']>['mechanisms']>;

const MECHANISMS: Mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER', 'AWS_MSK_IAM'];

export function addSecurityOptions(command: Command): Command {
  return command
    .option('--tls-cert <file>', 'PEM file of the certificate with which Kafka clients connect')
    .option('--tls-key <file>', 'PEM file of the key of --tls-cert')
    .option('--sasl-users <file>', 'file with the users of Kafka clients, a line NAME:PASSWORD for each')
    .option(
      '--sasl-mechanisms <names>',
      'SASL mechanisms, separated by commas (default: PLAIN and SCRAM); OAUTHBEARER and AWS_MSK_IAM need no users, and by default let any client in',
      readMechanisms,
    )
    .option(
      '--super-users <names>',
      'users who may do everything, separated by commas; others need permission (kafka-acls)',
      readNames,
    );
}

function readMechanisms(text: string): Mechanisms {
  return text.split(',').map((name) => {
    const known = MECHANISMS.find((each) => each === name.trim().toUpperCase());
    if (known === undefined)
      throw usageError(`Unknown mechanism "${name}" in --sasl-mechanisms. Expected one of: ${MECHANISMS.join(', ')}.`);
    return known;
  });
}

function readNames(text: string): string[] {
  const names = text.split(',').map((name) => name.trim());
  if (names.includes('')) throw usageError('--super-users must be a comma-separated list of names.');
  return names;
}

/** Null: Kafka clients connect without TLS and passwords. Throws a usage `CommandError`. */
export function securityFiles(options: ParsedSecurityOptions & { check?: boolean }): SecurityFiles | null {
  const { tlsCert, tlsKey, check } = options;
  if ((tlsCert === undefined) !== (tlsKey === undefined)) {
    throw usageError('--tls-cert and --tls-key must be used together.');
  }
  const logins = loginsOf(options);
  const tls = tlsCert === undefined || tlsKey === undefined ? null : { cert: tlsCert, key: tlsKey };
  if (tls === null && logins.saslUsers === null && logins.mechanisms === undefined) return null;
  if (check === true) throw usageError('--check writes without TLS and passwords. Remove the TLS and SASL options.');
  return { tls, ...logins };
}

function loginsOf(options: ParsedSecurityOptions): Omit<SecurityFiles, 'tls'> {
  const { saslUsers = null, saslMechanisms: mechanisms, superUsers = null } = options;
  if (saslUsers === null && mechanisms?.some((each) => /^(OAUTHBEARER|AWS_MSK_IAM)$/.test(each)) !== true) {
    if (mechanisms !== undefined)
      throw usageError('--sasl-mechanisms requires --sasl-users, except for OAUTHBEARER and AWS_MSK_IAM.');
    if (superUsers !== null) {
      throw usageError('--super-users requires --sasl-users or OAUTHBEARER, since only a login identifies a client.');
    }
  }
  return { saslUsers, superUsers, ...(mechanisms === undefined ? {} : { mechanisms }) };
}

/** Rejects with a usage `CommandError`, which never contains a password. */
export async function readSecurity(
  { tls, saslUsers, mechanisms, superUsers }: SecurityFiles,
  warn: (line: string) => void,
): Promise<Security> {
  const sasl = {
    ...(saslUsers === null ? {} : { users: await readUsers(saslUsers, warn) }),
    ...(mechanisms === undefined ? {} : { mechanisms }),
  };
  return {
    ...(tls === null ? {} : { tls: { cert: await readPem(tls.cert), key: await readPem(tls.key) } }),
    ...(saslUsers === null && mechanisms === undefined ? {} : { sasl }),
    ...(superUsers === null ? {} : { authorization: { superUsers } }),
  };
}

/** Reads a PEM file without validating it; the library does that. */
async function readPem(path: string): Promise<string> {
  const text = await readTextFile(path);
  return strictPem(text) ?? text;
}
