/** Finds the users of a Kafka container: in the JAAS file that `KAFKA_OPTS` names, and in Bitnami's variables. */
import { BROKER_SECTION, readJaas, writeJaas } from '../../kafka/client/jaas-config.ts';
import { usageError } from '../errors.ts';
import { readTextFile } from './text-file.ts';

/** The name of a setting, and JAAS options to add to it. */
export type Logins = readonly [setting: string, options: string];

/** Resolves with null if these JVM options name no JAAS file. Rejects with a usage `CommandError`. */
export async function loginsInJaasFile(javaOptions: string): Promise<Logins[] | null> {
  const path = [...javaOptions.matchAll(/-Djava\.security\.auth\.login\.config==?["']?([^\s"']+)/g)].at(-1)?.[1];
  if (path === undefined) return null;
  const modules = readJaas(await readTextFile(path), (line, problem) => {
    throw usageError(`${path}:${line}: ${problem}`);
  });
  return modules.flatMap(({ section, options }): Logins[] => {
    const found = BROKER_SECTION.exec(section ?? 'KafkaServer');
    return found === null ? [] : [[settingFor(found[1]), writeJaas(options)]];
  });
}

/**
 * Reads the users from Bitnami's variables. The inter-broker user belongs to the inter-broker listener. With SCRAM,
 * Kafka stores it for the whole cluster, and the controller user too. The image's default password is not accepted.
 * Throws a usage `CommandError`.
 */
export function loginsOfBitnami(
  environment: NodeJS.ProcessEnv,
  settings: ReadonlyMap<string, string>,
  warn: (line: string) => void,
): { shared: string; betweenBrokers: string } {
  const textOf = (variable: string): string => environment[`KAFKA_${variable}`]?.trim() ?? '';
  const listOf = (older: string, newer: string): string[] =>
    (textOf(older) || textOf(newer)).split(/[,;\s]+/).filter(Boolean);
  const named = listOf('BROKER_USER', 'CLIENT_USERS');
  const passwords = listOf('BROKER_PASSWORD', 'CLIENT_PASSWORDS');
  const users = named.length === 0 && passwords.length > 0 ? ['user'] : named;
  if (users.length !== passwords.length) {
    throw usageError('KAFKA_CLIENT_PASSWORDS must have a password for each user in KAFKA_CLIENT_USERS.');
  }
  const loginOf = (role: string, defaultUser: string): string => {
    const user = textOf(`${role}_USER`);
    const password = textOf(`${role}_PASSWORD`);
    if (password !== '') return optionOf(user || defaultUser, password);
    if (user !== '') warn(`KAFKA_${role}_USER cannot log in without KAFKA_${role}_PASSWORD, which has no default here`);
    return '';
  };
  const hasScram = (role: string): boolean => /^SCRAM/i.test(settings.get(`sasl.mechanism.${role}.protocol`) ?? '');
  const betweenBrokers = loginOf('INTER_BROKER', 'user');
  const shared = [
    hasScram('controller') ? loginOf('CONTROLLER', 'controller_user') : '',
    hasScram('inter.broker') ? betweenBrokers : '',
    ...users.map((user, index) => optionOf(user, passwords[index] ?? '')),
  ];
  return { shared: shared.join(' ').trim(), betweenBrokers };
}

/** The name of a listener's JAAS setting, or of the setting for all listeners if none is given. */
export function settingFor(listener?: string): string {
  return `${listener === undefined ? '' : `listener.name.${listener.toLowerCase()}.`}sasl.jaas.config`;
}

function optionOf(user: string, password: string): string {
  return writeJaas([[`user_${user}`, password]]);
}
