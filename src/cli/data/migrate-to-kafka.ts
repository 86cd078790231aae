/** `conclave migrate --to kafka`: connects both clusters, and prints the progress and the result of the migration. */
import { KafkaClient, KafkaError } from '../../kafka/client/client.ts';
import { ConnectionLost, type ConnectionFailure } from '../../kafka/client/connection.ts';
import { Network, type Security } from '../../kafka/client/network.ts';
import { migrate, type Counts } from '../../kafka/migration/migration.ts';
import { planMigration, type Plan, type PlannedTopic } from '../../kafka/migration/plan.ts';
import type { GroupsReport } from '../../kafka/migration/groups.ts';
import { printableJson } from '../../base/text/printable.ts';
import { asSentence, capitalized, counted } from '../../base/text/words.ts';
import { readClientSecurity } from '../input/client-properties.ts';
import { CommandError, ExitCode, remark } from '../errors.ts';
import { openSource } from './kafka-source.ts';
import type { MigrateToKafkaRequest } from './migrate-to-kafka-command.ts';
import { createProgress, type Progress } from '../output/progress.ts';
import { coloursFor } from '../output/screen.ts';
import { listing, type Column } from '../output/tables.ts';
import type { Terminal } from '../output/terminal.ts';

const BETWEEN_DRAWINGS_MS = 100;

interface TopicReport {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** Whether this run creates the topic. */
  readonly isNew: boolean;
  /** The number of source offsets that this run copies. A few of them may have no message. */
  readonly offsets: number;
}

/** The result of the migration. `-o json` prints it unchanged. */
interface Report {
  readonly dryRun: boolean;
  readonly topics: readonly TopicReport[];
  /** The settings and messages that are missing in the target. */
  readonly omissions: readonly string[];
  /** The number of messages that this run has copied. */
  readonly messages: number;
  readonly bytes: number;
  readonly durationMs: number;
  readonly groups: GroupsReport;
}

/** Returns the exit code. */
export async function migrateToKafka(request: MigrateToKafkaRequest, terminal: Terminal): Promise<number> {
  const { stderr, environment, interrupt } = terminal;
  const theirs = await readClientSecurity(request.commandConfig);
  const ours = await readClientSecurity(request.sourceConfig);
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  const target = connectTo(request.bootstrap, theirs, interrupt);
  try {
    progress.begin(`Connecting to ${request.bootstrap.join(', ')}`);
    await target.check().catch((error: unknown) => {
      throw withAdvice(error, '--bootstrap', '--command-config');
    });
    progress.begin('Finding the brokers of the source');
    const opened = await openSource(request.source, terminal);
    const source = connectTo(opened.servers, ours, interrupt);
    try {
      await source.check().catch((error: unknown) => {
        throw withAdvice(error, '--url', '--source-config');
      });
      return await copy(request, { source, target }, progress, terminal);
    } finally {
      source.close();
      progress.begin('Closing the source');
      await opened.stop();
    }
  } catch (error) {
    if (interrupt.aborted) return stopped(progress, terminal);
    throw error instanceof KafkaError ? new CommandError(explain(error), ExitCode.failure) : error;
  } finally {
    progress.stop();
    target.close();
  }
}

/** What to do when a cluster refuses a request, by Kafka's name of the error. */
const NEXT_STEPS: Readonly<Record<string, string>> = {
  MESSAGE_TOO_LARGE: 'Raise max.message.bytes for this topic in the target, and repeat the command.',
  RECORD_LIST_TOO_LARGE: 'Raise segment.bytes for this topic in the target, and repeat the command.',
  OFFSET_OUT_OF_RANGE: 'Messages expired during the copy. Repeat the command.',
};

function explain({ code, message }: KafkaError): string {
  const reason = capitalized(asSentence(message.includes(code) ? message : `${code}: ${message}`));
  const next = NEXT_STEPS[code];
  return next === undefined ? reason : `${reason} ${next}`;
}

function connectTo(servers: readonly string[], security: Security, signal: AbortSignal): Network {
  return new Network({ ...security, servers, signal });
}

function stopped(progress: Progress, { stderr }: Terminal): number {
  progress.stop();
  remark(stderr, 'stopped; the same command continues where this one ended');
  return ExitCode.failure;
}

async function copy(
  request: MigrateToKafkaRequest,
  networks: { readonly source: Network; readonly target: Network },
  progress: Progress,
  terminal: Terminal,
): Promise<number> {
  const { stderr, interrupt } = terminal;
  const clusters = {
    source: new KafkaClient(networks.source),
    target: new KafkaClient(networks.target),
    lacksShareGroups: !networks.target.knowsShareGroups,
  };
  progress.begin('Comparing the topics of both clusters');
  const startedAtMs = performance.now();
  const plan = await planMigration(clusters, request.topics);
  progress.stop();
  for (const line of [...plan.remarks, ...plan.omissions]) remark(stderr, line);
  refuse(plan, terminal);
  const topics = plan.topics.map(topicReport);
  const report = { dryRun: request.dryRun, topics, omissions: plan.omissions, messages: 0, bytes: 0, durationMs: 0 };
  const exitCode = plan.omissions.length === 0 ? ExitCode.ok : ExitCode.failure;
  if (request.dryRun) {
    print({ ...report, groups: { migrated: [], refused: [] } }, request, terminal);
    return exitCode;
  }
  const onProgress = showCounts(progress, topics);
  const onRemark = (line: string): void => {
    progress.stop();
    remark(stderr, line);
  };
  const { counts, groups } = await migrate({ ...clusters, signal: interrupt, onProgress, onRemark }, plan.topics);
  if (groups === null) return stopped(progress, terminal);
  progress.stop();
  const { messages, bytes } = counts;
  const durationMs = Math.round(performance.now() - startedAtMs);
  print({ ...report, messages, bytes, durationMs, groups }, request, terminal);
  for (const { group, reason } of groups.refused)
    remark(stderr, `the offsets of group ${group} are missing: ${reason}`);
  return groups.refused.length === 0 ? exitCode : ExitCode.failure;
}

/** Prints a line for each refusal, and throws the last one. */
function refuse({ refusals }: Plan, { stderr }: Terminal): void {
  const sentences = refusals.map((refusal) => capitalized(asSentence(refusal)));
  for (const line of sentences.slice(0, -1)) remark(stderr, line);
  const last = sentences.at(-1);
  if (last !== undefined) throw new CommandError(`${last} Nothing was written.`, ExitCode.failure);
}

function topicReport({ topic, targetId, partitions }: PlannedTopic): TopicReport {
  const offsets = partitions.reduce((sum, { position, end }) => sum + Math.max(0, end - position.source), 0);
  const { name, replicationFactor } = topic;
  return { name, partitions: partitions.length, replicationFactor, isNew: targetId === null, offsets };
}

function showCounts(progress: Progress, topics: readonly TopicReport[]): (counts: Readonly<Counts>) => void {
  const partitions = topics.reduce((sum, topic) => sum + topic.partitions, 0);
  const offsets = topics.reduce((sum, topic) => sum + topic.offsets, 0);
  let drawnAtMs = -Infinity;
  progress.begin(`Copying ${counted(partitions, 'partition')}`);
  return (counts) => {
    if (performance.now() - drawnAtMs < BETWEEN_DRAWINGS_MS) return;
    drawnAtMs = performance.now();
    const share = offsets === 0 ? 100 : Math.floor((100 * counts.messages) / offsets);
    const done = `${counts.partitions} of ${counted(partitions, 'partition')}`;
    progress.begin(`Copying: ${share} %, ${done}, ${amountText(counts)}`);
  };
}

function amountText({ messages, bytes }: Pick<Counts, 'messages' | 'bytes'>): string {
  return `${messages.toLocaleString('en-US')} messages, ${(bytes / 1_000_000).toFixed(1)} MB`;
}

const COLUMNS: readonly Column<TopicReport>[] = [
  { heading: 'TOPIC', text: ({ name }) => name },
  { heading: 'PARTITIONS', text: ({ partitions }) => partitions, align: 'right' },
  { heading: 'REPLICATION', text: ({ replicationFactor }) => replicationFactor, align: 'right' },
  { heading: 'IN THE TARGET', text: ({ isNew }) => (isNew ? 'new' : 'from an earlier run') },
  { heading: 'OFFSETS TO COPY', text: ({ offsets }) => offsets, align: 'right' },
];

function print(report: Report, { output }: MigrateToKafkaRequest, { stdout, environment }: Terminal): void {
  stdout.write(`${output === 'json' ? printableJson(report) : reportText(report)}\n`);

  function reportText({ dryRun, topics, groups, durationMs }: Report): string {
    const style = { colours: coloursFor(stdout, environment), wide: false, headers: true };
    if (dryRun) return `${listing(COLUMNS, topics, style)}\n\ndry run: nothing was written`;
    const amount = `${counted(topics.length, 'topic')}, ${amountText(report)}`;
    return `${amount} in ${(durationMs / 1_000).toFixed(1)} s; ${counted(groups.migrated.length, 'consumer group')}`;
  }
}

const ADVICE: Readonly<Record<ConnectionFailure, (address: string, config: string) => string>> = {
  unreachable: (address, config) => `Check ${address}, and the TLS settings in ${config}.`,
  silent: (address) => `Check ${address}.`,
  foreign: (address) => `Check the port in ${address}.`,
  outdated: () => 'The cluster must support the protocol of Kafka 2.8 or later.',
  closed: (_, config) => `It may require TLS or a password: see ${config}.`,
};

/** Adds advice to a connection error. `address` and `config` name the options that may be wrong. */
function withAdvice(error: unknown, address: string, config: string): unknown {
  if (error instanceof KafkaError)
    return new CommandError(`${asSentence(error.message)} See ${config}.`, ExitCode.failure);
  if (!(error instanceof ConnectionLost)) return error;
  return new CommandError(`${asSentence(error.message)} ${ADVICE[error.failure](address, config)}`, ExitCode.failure);
}
