/**
 * The options of `up` that protect the brokers. Certificates, keys and passwords come from files, since other users can
 * see the command line.
 */
import type { Command } from 'commander';
import type { ClusterOptions } from '../index.js';
import { usageError } from './errors.js';
import { readTextFile } from './text-file.js';

/** As commander returns them. */
export interface ParsedSecurityOptions {
  tlsCert?: string;
  tlsKey?: string;
  saslUsers?: string;
  superUsers?: string[];
}

/** Paths, whose files are read when the cluster starts. */
export interface SecurityFiles {
  tls: { cert: string; key: string } | null;
  saslUsers: string | null;
  /** Names. Null: there are no access control lists. */
  superUsers: string[] | null;
}

type Security = Pick<Exclude<ClusterOptions['brokers'], number | undefined>, 'tls' | 'sasl' | 'authorization'>;

export function addSecurityOptions(command: Command): Command {
  return command
    .option('--tls-cert <file>', 'PEM file of the certificate with which Kafka clients connect')
    .option('--tls-key <file>', 'PEM file of the key of --tls-cert')
    .option('--sasl-users <file>', 'file with the users of Kafka clients, a line NAME:PASSWORD for each')
    .option(
      '--super-users <names>',
      'users who may do everything, separated by commas; others need permission (kafka-acls)',
      readNames,
    );
}

function readNames(text: string): string[] {
  const names = text.split(',').map((name) => name.trim());
  if (names.includes('')) throw usageError('--super-users takes names, separated by commas');
  return names;
}

/** Null: Kafka clients connect without TLS and passwords. Throws a usage `CommandError`. */
export function securityFiles(options: ParsedSecurityOptions & { check?: boolean }): SecurityFiles | null {
  const { tlsCert, tlsKey, saslUsers = null, superUsers = null, check = false } = options;
  if ((tlsCert === undefined) !== (tlsKey === undefined)) {
    throw usageError('--tls-cert and --tls-key must be used together');
  }
  if (superUsers !== null && saslUsers === null) {
    throw usageError('--super-users requires --sasl-users, since only a password shows who a client is');
  }
  const tls = tlsCert === undefined || tlsKey === undefined ? null : { cert: tlsCert, key: tlsKey };
  if (tls === null && saslUsers === null) return null;
  if (check)
    throw usageError('--check writes without TLS and passwords: remove --tls-cert, --tls-key and --sasl-users');
  return { tls, saslUsers, superUsers };
}

/** Rejects with a usage `CommandError`, which never contains a password. */
export async function readSecurity({ tls, saslUsers, superUsers }: SecurityFiles): Promise<Security> {
  return {
    ...(tls === null ? {} : { tls: { cert: await readTextFile(tls.cert), key: await readTextFile(tls.key) } }),
    ...(saslUsers === null ? {} : { sasl: { users: usersIn(await readTextFile(saslUsers), saslUsers) } }),
    ...(superUsers === null ? {} : { authorization: { superUsers } }),
  };
}

function usersIn(text: string, path: string): Record<string, string> {
  const users = new Map<string, string>();
  for (const [place, line] of text.split(/\r?\n/).entries()) {
    if (line === '') continue;
    const [, name, password] = /^([^:]+):(.+)$/.exec(line) ?? [];
    if (name === undefined || password === undefined) throw usageError(`${path}:${place + 1}: must be NAME:PASSWORD`);
    if (users.has(name)) throw usageError(`${path}:${place + 1}: the user ${name} has two lines`);
    users.set(name, password);
  }
  if (users.size === 0) throw usageError(`${path}: it must name a user, with a line NAME:PASSWORD`);
  return Object.fromEntries(users);
}
