/**
 * The small services of this folder, each with its test. Without an argument a service is correct; an argument plants a
 * bug.
 */
import { readFileSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SHORT_RUN } from '../../../bench/kafka/jars.ts';
import type { DrillReport } from '../../../src/index.ts';
import { installFromPypi } from '../../clients/clients.ts';
import { startCommand } from '../../support/cli/command.ts';
import { download } from '../../support/project/downloads.ts';
import { findStreamsJars } from '../../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../../support/project/repository.ts';

export interface Service {
  /** Also its client id. */
  readonly name: string;
  /** Returns the command that runs its test. Rejects with the reason if its client is not available. */
  readonly find: (name: string) => Promise<string[]>;
  /** For each bug, the fault that must expose it. */
  readonly bugs: Readonly<Record<string, string>>;
}

/** One that the drill starts with `--service`. Its test is `receipts.py`, with these words. */
export interface StartedService extends Pick<Service, 'name' | 'bugs'> {
  readonly words: readonly string[];
}

const folder = fileURLToPath(new URL('test/drill/services/', repositoryRoot));
const DEADLINE_MS = 850_000;

const kafkajs: Service['find'] = async (name) => [process.execPath, join(folder, `${name}.js`)];

const python: Service['find'] = async (name) => {
  return ['env', `PYTHONPATH=${await installFromPypi('confluent-kafka')}`, 'python3', join(folder, `${name}.py`)];
};

/** Compiles once for each version of the source. */
const java: Service['find'] = async () => {
  const jars = `${await findStreamsJars()}/*`;
  const source = readFileSync(join(folder, 'Ledger.java'), 'utf8');
  const name = `ledger-${createHash('sha256').update(source).digest('hex').slice(0, 8)}`;
  const classes = await download(name, ['javac', '-proc:none', '-cp', jars, 'Ledger.java'], { 'Ledger.java': source });
  const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error';
  return ['java', ...SHORT_RUN, quiet, '-cp', `${classes}${delimiter}${jars}`, 'Ledger'];
};

export const SERVICES: readonly Service[] = [
  {
    name: 'orders',
    find: kafkajs,
    bugs: { 'not-idempotent': 'ack-lost', 'one-send': 'leader-moved', 'acks-1': 'leader-lost' },
  },
  { name: 'billing', find: kafkajs, bugs: { 'bills-again': 'evicted', 'expects-value': 'tombstone' } },
  { name: 'transfers', find: kafkajs, bugs: { 'repeats-commit': 'end-txn-lost' } },
  { name: 'shipping', find: python, bugs: { overtakes: 'write-refused', 'ignores-reports': 'outage' } },
  { name: 'stock', find: python, bugs: { 'drops-pending': 'rebalance', 'dies-at-commit': 'coordinator-moved' } },
  { name: 'ledger', find: java, bugs: { 'does-not-rewind': 'transaction-expired' } },
];

export const STARTED_SERVICES: readonly StartedService[] = [
  {
    name: 'mailer',
    words: [],
    bugs: {
      'commits-first': 'service-killed-after-delivery',
      'commits-unflushed': 'service-killed-after-commit',
      'commits-at-close': 'service-stopped',
      'counts-in-memory': 'service-doubled',
      'trusts-committed': 'offset-expired',
    },
  },
  {
    name: 'cashier',
    words: ['once'],
    bugs: { 'commits-outside': 'service-killed-before-commit', unfenced: 'service-frozen' },
  },
];

/** `bug`: '' for the fix. Rejects if confluent-kafka is not available, or if the drill could not be run. */
export async function drillStarted({ name, words }: StartedService, bug: string, only: string): Promise<DrillReport> {
  const service = (await python(name)).map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(' ');
  const cluster = ['--brokers', '1', '--topic', 'orders:2', '--topic', 'receipts:1'];
  const flags = [...cluster, '--service', `${service} ${bug}`, '--only', only];
  return drillService('rdkafka', [...(await python('receipts')), ...words], flags);
}

/** Runs `conclave drill` on the service's own client. Rejects if the drill could not be run. */
export async function drillService(
  name: string,
  command: readonly string[],
  flags: readonly string[] = [],
): Promise<DrillReport> {
  const words = ['drill', '-o', 'json', '--client', name, ...flags, '--', ...command];
  const { exitCode, stdout, stderr } = await startCommand(words, {}, DEADLINE_MS).ended;
  const report = exitCode <= 1 && stdout !== '' ? (JSON.parse(stdout) as DrillReport) : null;
  if (report?.ok !== (exitCode === 0)) throw new Error(`the drill of ${name} has ended with ${exitCode}: ${stderr}`);
  return report;
}
