/**
 * `conclave import`: brings another tool's file into a data folder or a running cluster. First it reads the existing
 * content and reports everything that a dry run refuses. Only then does it make the real calls.
 */

import {
  ClusterError,
  partitionId,
  type ClusterMetadata,
  type PartitionInfo,
  type Reassignment,
  type Wait,
} from '../../index.ts';
import { printableJson } from '../../base/text/printable.ts';
import { asSentence, counted } from '../../base/text/words.ts';
import { NEWEST_RULES } from '../../base/versions/rules.ts';
import { completed as ended, isReassigning, reassigned as begun } from '../../metadata/partitions/reassignment.ts';
import { CommandError, ExitCode, remark } from '../errors.ts';
import type { ImportRequest } from './file-commands.ts';
import { readImportFile, type FillingFile, type ImportFile } from '../input/import-file.ts';
import { reviewInternalTopics, withDefaults, type BrokerDefaults } from '../input/topic-review.ts';
import { TimeLimit } from '../time-limit.ts';
import { locationOf, type ImportedStore } from './location.ts';
import { createProgress } from '../output/progress.ts';
import { differencesFrom, fill, missingFrom, refusalText, dryRun, type Refusal } from '../up/provision.ts';
import { coloursFor } from '../output/screen.ts';
import type { Terminal } from '../output/terminal.ts';

/**
 * Reassignments per call, which applies all of them or none. This many fit into one operation, whatever the names are.
 */
const REASSIGNMENTS_AT_ONCE = 1_000;

/** What was done, or would be done. `-o json` prints it unchanged. */
interface Report {
  format: ImportFile['format'];
  dryRun: boolean;
  /** The ids of the brokers that were registered. */
  registered: number[];
  fenced: number[];
  /** The names of the topics that were created. */
  created: string[];
  /** Existing topics that lacked some of their partitions. */
  completed: string[];
  kept: string[];
  /** The reassigned partitions, each as "topic:partition". */
  reassigned: string[];
  /** Reassigned partitions whose new replicas are not all in sync yet. */
  underWay: string[];
}

interface Plan {
  report: Report;
  /** One line for each difference from the file that remains. */
  remarks: readonly string[];
  refusals: readonly Refusal[];
  apply(store: ImportedStore, wait: Wait): Promise<void>;
}

/** Returns the exit code. */
export async function importFile(request: ImportRequest, terminal: Terminal): Promise<number> {
  const { stdout, stderr, environment, interrupt } = terminal;
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  const limit = new TimeLimit(request.timeoutMs, interrupt);
  const { wait } = limit;
  const location = locationOf(request.location, request.timeoutMs, interrupt);
  try {
    progress.begin(`Reading ${request.file} and ${location.name}`);
    const warnings: string[] = [];
    const warn = (line: string): void => void warnings.push(line);
    const read = await readImportFile(request.file, request.brokerOffset, warn);
    const found = await location.metadata();
    progress.begin('Comparing the file with the cluster');
    const file = applyDefaults(read, await location.brokerDefaults(found));
    if (file.format !== 'reassignment') reviewInternalTopics(missingFrom(found, file.filling).topics, false, warn);
    const plan = await planOf(file, found, request.dryRun, wait);
    progress.stop();
    for (const line of [...warnings, ...plan.remarks]) remark(stderr, line);
    refuse(plan.refusals, terminal);
    if (!request.dryRun) await location.change(wait, progress, (store) => plan.apply(store, wait));
    stdout.write(`${request.output === 'json' ? printableJson(plan.report) : reportText(plan.report)}\n`);
    return ExitCode.ok;
  } catch (error) {
    throw limit.hasTimedOut(error) && !interrupt.aborted ? limit.error(progress.step, error) : error;
  } finally {
    limit.end();
    progress.stop();
  }
}

function applyDefaults(file: ImportFile, defaults: BrokerDefaults | null): ImportFile {
  if (file.format !== 'strimzi' || defaults === null) return file;
  const topics = file.filling.topics.map((topic) => withDefaults(topic, defaults));
  return { ...file, filling: { ...file.filling, topics } };
}

/** Prints a line for each refusal, and throws the last one. */
function refuse(refusals: readonly Refusal[], { stderr }: Terminal): void {
  const lines = refusals.map(refusalText);
  const last = lines.pop();
  for (const line of lines) remark(stderr, line);
  if (last !== undefined) throw new CommandError(`${asSentence(last)} Nothing was changed.`, ExitCode.failure);
}

async function planOf(file: ImportFile, found: ClusterMetadata, dryRun: boolean, wait: Wait): Promise<Plan> {
  const { format } = file;
  const none = { registered: [], fenced: [], created: [], completed: [], kept: [], reassigned: [], underWay: [] };
  const report: Report = { format, dryRun, ...none };
  if (file.format === 'reassignment') return reassigning(file.reassignments, found, report);
  return filling(file, found, report, wait);
}

async function filling(file: FillingFile, found: ClusterMetadata, report: Report, wait: Wait): Promise<Plan> {
  const missing = missingFrom(found, file.filling);
  report.registered = missing.brokers.map(({ id }) => id);
  report.fenced = [...missing.fenced];
  report.created = missing.topics.map(({ name }) => name);
  report.completed = missing.incomplete.map(({ name }) => name);
  const changed = new Set([...report.created, ...report.completed]);
  const isKept = (name: string): boolean => !changed.has(name);
  report.kept = file.filling.topics.map(({ name }) => name).filter(isKept);
  return {
    report,
    remarks: differencesFrom(found, file.filling),
    refusals: await dryRun(found, missing, wait),
    apply: (store) => fill(store, missing, wait),
  };
}

/** Leaves out partitions that already have their replicas or are being moved to them. */
function reassigning(all: readonly Reassignment[], found: ClusterMetadata, report: Report): Plan {
  const nameOf = ({ topic, partition }: Reassignment): string => partitionId(topic, partition);
  const moves = all.filter((each) => targetOf(found.partitions[nameOf(each)]).join() !== each.replicas.join());
  report.reassigned = moves.map(nameOf);
  report.underWay = moves.filter((move) => hasToWait(found.partitions[nameOf(move)], move.replicas)).map(nameOf);
  return {
    report,
    remarks: [],
    refusals: moves.flatMap((move): Refusal[] => {
      const reason = refusalOf(move, found);
      return reason === null ? [] : [{ what: `partition ${nameOf(move)}`, reason }];
    }),
    async apply(store, wait) {
      for (let first = 0; first < moves.length; first += REASSIGNMENTS_AT_ONCE) {
        await store.alterReassignments(moves.slice(first, first + REASSIGNMENTS_AT_ONCE), wait);
      }
    },
  };
}

function hasToWait(partition: PartitionInfo | undefined, target: readonly number[]): boolean {
  return partition === undefined || isReassigning(ended(begun(partition, target), NEWEST_RULES));
}

/** The replicas that the partition will have in the end. */
function targetOf(partition: PartitionInfo | undefined): readonly number[] {
  const { replicas = [], removingReplicas = [] } = partition ?? {};
  return replicas.filter((id) => !removingReplicas.includes(id));
}

function refusalOf({ topic, partition, replicas }: Reassignment, found: ClusterMetadata): ClusterError | null {
  if (found.topics[topic] === undefined) return new ClusterError('TopicNotFound', `Topic "${topic}" does not exist.`);
  if (found.partitions[partitionId(topic, partition)] === undefined) {
    return new ClusterError('PartitionNotFound', `Topic "${topic}" has no partition ${partition}.`);
  }
  if (new Set(replicas).size < replicas.length) {
    return new ClusterError('InvalidAssignment', `Replicas ${replicas.join(', ')} are not distinct.`);
  }
  const stranger = replicas.find((id) => found.brokers[id] === undefined);
  if (stranger === undefined) return null;
  return new ClusterError('InvalidAssignment', `Broker ${stranger} is not registered.`);
}

function reportText(report: Report): string {
  const { format, dryRun, registered, fenced, created, completed, kept, reassigned, underWay } = report;
  const waiting =
    underWay.length > 0 ? `, ${underWay.length} of them in progress until the new replicas are in sync` : '';
  const facts =
    format === 'reassignment'
      ? [`${counted(reassigned.length, 'partition')} reassigned${waiting}`]
      : [
          `${counted(registered.length, 'broker')} registered${fenced.length > 0 ? `, ${fenced.length} fenced` : ''}`,
          [
            `${counted(created.length, 'topic')} created`,
            ...(completed.length > 0 ? [`${completed.length} completed`] : []),
            ...(kept.length > 0 ? [`${kept.length} kept`] : []),
          ].join(', '),
        ];
  return [...facts, ...(dryRun ? ['dry run: nothing was changed'] : [])].join('\n');
}
