/**
 * `conclave up`: starts a new or stored cluster, registers brokers, creates topics, prints the state, and then stays up
 * or runs the drill. This file determines the order and the output. Parsing, tables, the drill and the live display are
 * in other files.
 */

import {
  startCluster,
  type Cluster,
  type ClusterOptions,
  type ClusterStatus,
  type LogSink,
  type MetadataStore,
  type Wait,
} from '../index.js';
import { printableJson } from '../printable.js';
import type { Service } from '../service/service.js';
import { readSecurity } from './broker-security.js';
import { countsOf, drill, elapsedMs, pause, type DrillReport } from './check.js';
import { CommandError, ExitCode, isTimeout, remark } from './errors.js';
import { Heartbeats } from './heartbeats.js';
import type { Filling } from './import-file.js';
import { showUntil } from './live-status.js';
import { logWriter } from './log-lines.js';
import { drillMessages, type MessageReport } from './message-drill.js';
import { createProgress, type Progress } from './progress.js';
import { checkFilling, differencesFrom, fill, isOwn, missingFrom } from './provision.js';
import { brokersToRun, runBrokers } from './run-brokers.js';
import { coloursFor, withPlainText } from './screen.js';
import { checkAddress, serve } from './serving.js';
import { countsText, formatDuration, nodeTable, plural, topicTable, type RecordCounts } from './tables.js';
import type { Terminal } from './terminal.js';
import { checkSurvivors, type UpRequest } from './up-command.js';
import { fillingOf, isSample } from './up-filling.js';
import { packageVersion } from './version.js';

const DEFAULT_NODES = 3;
interface Run {
  options: UpRequest;
  terminal: Terminal;
  progress: Progress;
  /** Limits every call until the cluster stays up. */
  wait: Wait;
  heartbeats: Heartbeats;
}

interface Started {
  cluster: Cluster;
  store: MetadataStore;
  startMs: number;
  createMs: number;
  /** What an earlier run has left. Null without --data. */
  recovered: RecordCounts | null;
  expected: RecordCounts;
}

/** Returns the exit code. An interrupt rejects with the error of the interrupted call. */
export async function up(options: UpRequest, onTerminal: Terminal): Promise<number> {
  const log = logWriter(onTerminal.stderr, coloursFor(onTerminal.stderr, onTerminal.environment));
  const stderr = options.logLevel === null ? onTerminal.stderr : withPlainText(onTerminal.stderr);
  const terminal = { ...onTerminal, stderr };
  const requested = await fillingOf(options);
  const security = options.security === null ? {} : await readSecurity(options.security);
  await checkAddress(options.listen);
  const deadline = new AbortController();
  const timer = setTimeout(() => {
    deadline.abort();
  }, options.timeoutMs);
  const wait = { timeoutMs: options.timeoutMs, signal: AbortSignal.any([deadline.signal, terminal.interrupt]) };
  const progress = createProgress(terminal.stderr, coloursFor(terminal.stderr, terminal.environment));
  const heartbeats = new Heartbeats();
  const run = { options, terminal, progress, wait, heartbeats };
  let cluster: Cluster | undefined;
  let service: Service | undefined;
  try {
    progress.begin(startingText(options));
    const startedAtMs = performance.now();
    const brokers = { count: 0, strict: options.strict, ...security };
    cluster = await startCluster({ ...clusterOptions(options, log, wait.signal), brokers });
    const startMs = elapsedMs(startedAtMs);
    const nodes = cluster.nodeIds.length;
    if (options.check) checkSurvivors(nodes);
    const leader = await cluster.waitForLeader(wait);
    progress.end(`${plural(nodes, 'node')} up in ${startMs} ms; node ${leader.id} leads`);
    await mend(run, cluster);
    const started = await prepare(run, cluster, requested, startMs);
    if (options.check) return await check(run, started);
    service = await serve(cluster, { ...options, version: packageVersion() }, terminal.stderr);
    await printState(run, started, service.url);
    clearTimeout(timer);
    const shown = { cluster, store: started.store, url: service.url };
    await showUntil(terminal.interrupt, shown, terminal.stderr, coloursFor(terminal.stderr, terminal.environment));
    // If the cluster has ended by itself, this rejects with the reason.
    if (!terminal.interrupt.aborted) await started.store.listBrokers();
    return ExitCode.ok;
  } catch (error) {
    if (error instanceof CommandError || !(deadline.signal.aborted || isTimeout(error))) throw error;
    const limit = formatDuration(options.timeoutMs);
    throw new CommandError(
      `timed out after ${limit}: ${[progress.step, ...(await troubleOf(cluster))].join('; ')}`,
      ExitCode.timeout,
    );
  } finally {
    clearTimeout(timer);
    progress.stop();
    await service?.close();
    await heartbeats.end();
    await cluster?.stop();
  }
}

function startingText({ nodes, data }: UpRequest): string {
  if (data !== null) return `Starting the nodes of ${data}`;
  return `Starting ${plural(nodes ?? DEFAULT_NODES, 'node')}`;
}

function clusterOptions(options: UpRequest, log: LogSink['write'], signal: AbortSignal): ClusterOptions {
  const { nodes, data, durability, logLevel, timeoutMs } = options;
  return {
    ...(logLevel === null ? {} : { logger: { level: logLevel, write: log } }),
    ...(nodes === null ? {} : { nodes }),
    ...(data === null ? {} : { dataDir: data, durability }),
    startTimeoutMs: timeoutMs,
    signal,
  };
}

/** The likely cause. All problems together would be too long for a line. */
async function troubleOf(cluster: Cluster | undefined): Promise<string[]> {
  const problems = (await cluster?.status().catch(() => undefined))?.problems ?? [];
  return problems.filter((problem) => problem.startsWith('node ')).slice(0, 1);
}

/** Wipes the requested nodes, and reports all others that cannot start because of their files. */
async function mend({ options, terminal, progress, wait }: Run, cluster: Cluster): Promise<void> {
  for (const id of options.wipe) {
    progress.begin(`Wiping node ${id}`);
    await cluster.node(id).restart({ ...wait, wipe: true });
    progress.end(`Node ${id} was wiped and is copying the state from the leader`);
  }
  const { nodes, problems } = await cluster.status();
  for (const { id, role, stopReason } of nodes) {
    if (role !== 'stopped') continue;
    const problem = problems.find((line) => line.startsWith(`node ${id} `)) ?? `node ${id} is stopped`;
    const advice = stopReason === 'CorruptLog' ? `${problem}; --wipe ${id} restores it from the other nodes` : problem;
    if (options.check) throw new CommandError(advice, ExitCode.failure);
    remark(terminal.stderr, advice);
  }
}

async function prepare(run: Run, cluster: Cluster, requested: Filling, startMs: number): Promise<Started> {
  const { progress, wait, options, terminal } = run;
  progress.begin('Reading the state');
  const store = cluster.store();
  const found = await store.metadata(wait);
  const recovered = countsOf(found);
  const isWanted = options.topics !== null || isSample(found, requested);
  const filling = { ...requested, topics: isWanted ? requested.topics : [] };
  for (const line of differencesFrom(found, filling)) remark(terminal.stderr, line);
  if (recovered.brokers > 0) progress.end(`${countsText(recovered)} found`);

  const missing = missingFrom(found, filling);
  const brokers = recovered.brokers + missing.brokers.length;
  await checkFilling(found, missing, wait);
  const partitions = missing.topics.reduce((sum, topic) => sum + topic.partitions, recovered.partitions);
  const running = brokersToRun([...Object.values(found.brokers), ...missing.brokers], partitions, (line) => {
    remark(terminal.stderr, line);
  });
  progress.begin(`Starting ${plural(running.length, 'broker')}`);
  await runBrokers(cluster, running, options.check);
  const records = missing.brokers.filter((broker) => !running.includes(broker));
  progress.begin(`Creating ${plural(missing.topics.length, 'topic')}`);
  const createdAtMs = performance.now();
  await fill(store, { ...missing, brokers: records }, wait);
  const standing = (await store.listBrokers(wait)).filter(({ id }) => !cluster.brokerIds.includes(id));
  run.heartbeats.begin(store, standing.filter(isOwn));
  const createMs = elapsedMs(createdAtMs);
  const created = [...missing.topics, ...missing.incomplete].reduce(
    (sum, { partitions, placed }) => sum + (placed?.length ?? partitions),
    0,
  );
  const expected = {
    brokers,
    topics: recovered.topics + missing.topics.length,
    partitions: recovered.partitions + created,
  };
  progress.end(`${countsText(expected)} in ${createMs} ms`);
  return { cluster, store, startMs, createMs, recovered: options.data === null ? null : recovered, expected };
}

/** `url`: the address of the service. Null: there is none. */
async function printState(run: Run, { cluster, store }: Started, url: string | null): Promise<void> {
  const { stdout, stderr, environment } = run.terminal;
  const { bootstrapServers } = cluster;
  run.progress.begin('Reading the state');
  const status = await settledStatus(cluster, run.wait);
  const topics = await store.listTopics(run.wait);
  const brokers = await store.listBrokers(run.wait);
  run.progress.stop();
  if (run.options.output === 'json') {
    stdout.write(`${printableJson({ bootstrapServers, url, status, brokers, topics })}\n`);
    return;
  }
  if (stderr.isTTY) stderr.write('\n');
  const colours = coloursFor(stdout, environment);
  if (bootstrapServers.length > 0) stdout.write(`bootstrap.servers=${bootstrapServers.join()}\n\n`);
  stdout.write(`${nodeTable(status.nodes, colours)}\n\n${topicTable(topics, colours)}\n`);
}

/** Followers learn of commits with the next heartbeat. A first table in which they lag behind would be confusing. */
async function settledStatus(cluster: Cluster, wait: Wait): Promise<ClusterStatus> {
  for (;;) {
    const status = await cluster.status();
    const committed = Math.max(...status.nodes.map((node) => node.commitIndex));
    if (status.nodes.every((node) => node.appliedIndex >= committed || node.role === 'stopped')) return status;
    await pause(wait);
  }
}

async function check(run: Run, started: Started): Promise<number> {
  const { options, terminal, progress, wait } = run;
  if (options.output === 'table') await printState(run, started, null);
  const messages = started.cluster.brokerIds.length === 0 ? null : await drillMessages(started, wait, progress);
  const report = await drill(started, started.expected, wait, progress);
  if (messages !== null && messages.read < messages.written) {
    report.differences.push(`${messages.written} messages were acknowledged, and others were read back`);
  }
  const nodes = started.cluster.nodeIds.length;
  const { startMs, createMs, recovered } = started;
  const summary = {
    nodes,
    startMs,
    createMs,
    ...(recovered === null ? {} : { recovered }),
    ...report,
    ...(messages === null ? {} : { messages }),
    nodeVersion: process.version,
  };
  if (options.output === 'json') terminal.stdout.write(`${printableJson(summary)}\n`);
  else terminal.stdout.write(`\n${summaryText(nodes, report, messages)}\n`);
  if (report.differences.length === 0) return ExitCode.ok;
  throw new CommandError(`check failed: ${report.differences.join('; ')}`, ExitCode.failure);
}

export function summaryText(nodes: number, report: DrillReport, messages: MessageReport | null = null): string {
  const killed = `node ${report.leaderBefore}`;
  const successor = `node ${report.leaderAfter}`;
  const records = (['brokers', 'topics', 'partitions'] as const).map((kind) => `${report[kind]} ${kind}`);
  return [
    ...(messages === null ? [] : [messagesText(messages)]),
    `failover   ${killed} killed; ${successor} acknowledged a write ${report.failoverMs} ms later`,
    `recovery   ${killed} restarted; all nodes healthy ${report.recoveryMs} ms later`,
    `state      ${records.join(', ')} at log index ${report.appliedIndex}`,
    `hash       ${report.stateHash}`,
    `equal      ${report.equal ? `yes, on all ${nodes} nodes` : 'NO, the nodes differ'}`,
  ].join('\n');
}

function messagesText({ written, read, killedBroker, failoverMs }: MessageReport): string {
  const taken = `broker ${killedBroker} killed; the next leader took messages ${failoverMs} ms later`;
  return `messages   ${written} written with acks=all, ${read} read back; ${taken}`;
}
