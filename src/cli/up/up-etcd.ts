/**
 * `conclave up --engine etcd`: connects to the log in etcd, registers brokers and creates topics if they are missing,
 * prints the state, and then stays up and serves. Other processes may do the same on the same prefix at the same time.
 * Whatever one of them has created first stays.
 */

import { setTimeout as delay } from 'node:timers/promises';
import {
  connectStore,
  type ClusterMetadata,
  type ConnectedStore,
  type ConnectOptions,
  type ErrorCode,
  type EtcdPlace,
  type LogSink,
} from '../../index.ts';
import { printableJson } from '../../base/text/printable.ts';
import { counted } from '../../base/text/words.ts';
import { countsOf, elapsedMs } from './check.ts';
import { describeOlderFormat, engineFacts } from '../output/engine-text.ts';
import { remark, usageError } from '../errors.ts';
import { withAdvice } from '../etcd-options.ts';
import { Heartbeats } from './heartbeats.ts';
import { isNewPrefix, noteNewPrefix } from './new-state.ts';
import { logWriter } from '../output/log-lines.ts';
import { reviewInternalTopics } from '../input/topic-review.ts';
import { checkFilling, differencesFrom, isComplete, isOwn, missingFrom, refusalError, tryToFill } from './provision.ts';
import { coloursFor } from '../output/screen.ts';
import { countsText, factLines, topicTable } from '../output/tables.ts';
import { stepTimeoutMs } from '../../consensus/client/waiting.ts';
import type { Terminal } from '../output/terminal.ts';
import { UP_DEFAULTS, type UpEtcdRequest } from './up-command.ts';
import { DEFAULT_REPLICAS, type UpFilling } from './up-filling.ts';
import { readEtcdInput } from './up-input.ts';
import { startAndServe, type UpRun } from './start-and-serve.ts';

/** By default, a start fails after this time without progress. So a long replay gets all of `--timeout`. */
const DEFAULT_PATIENCE_MS = stepTimeoutMs(0);

type Run = UpRun<UpEtcdRequest>;

interface ServedStore {
  readonly engine: 'etcd';
  readonly handle: ConnectedStore;
}

/** Returns the exit code. An interrupt rejects with the error of the interrupted call. */
export async function upOnEtcd(options: UpEtcdRequest, terminal: Terminal): Promise<number> {
  const { requested, location } = await readEtcdInput(options, UP_DEFAULTS, (line) => remark(terminal.stderr, line));
  return startAndServe(options, terminal, (run) => startStore(run, location, requested), printState);
}

async function startStore(run: Run, location: EtcdPlace, requested: UpFilling): Promise<ServedStore> {
  const store = await joinEtcd(run, location, connectStore);
  run.defer(() => store.close());
  await prepare(run, store, requested);
  const heartbeats = new Heartbeats();
  run.defer(() => heartbeats.end());
  if (run.options.brokers !== 0) heartbeats.begin(store, (await store.listBrokers(run.wait)).filter(isOwn));
  return { engine: 'etcd', handle: store };
}

/** Shows the progress of `connect`, and adds advice to its errors. */
export async function joinEtcd<Connected>(
  { options, terminal, progress, wait }: UpRun,
  location: EtcdPlace,
  connect: (options: ConnectOptions) => Promise<Connected>,
): Promise<Connected> {
  const { logLevel, timeoutMs } = options;
  const endpoints = location.endpoints.join(', ');
  const write: LogSink['write'] = logWriter(terminal.stderr, coloursFor(terminal.stderr, terminal.environment));
  progress.begin(`Joining ${location.prefix} in etcd at ${endpoints}`);
  const beganAtMs = performance.now();
  try {
    const connected = await connect({
      engine: 'etcd',
      ...location,
      ...(logLevel === null ? {} : { logger: { level: logLevel, write } }),
      ...(timeoutMs / 2 < DEFAULT_PATIENCE_MS && { startTimeoutMs: Math.ceil(timeoutMs / 2) }),
      signal: wait.signal,
    });
    progress.end(`Joined ${location.prefix} in etcd at ${endpoints} in ${elapsedMs(beganAtMs)} ms`);
    return connected;
  } catch (error) {
    throw withAdvice(error, location);
  }
}

const MADE_BY_OTHERS: ReadonlySet<ErrorCode> = new Set(['BrokerExists', 'TopicExists', 'PartitionExists']);

const BROKERS_POLL_MS = 250;
const BROKERS_WAIT_MS = 10_000;

/**
 * Another `up` may just have created the prefix, and registers all its brokers in one transaction. A program may
 * register them one by one, so the wait ends early only once there are enough for the default replication factor.
 */
async function waitForBrokers({ options, wait, terminal }: Run, store: ConnectedStore): Promise<ClusterMetadata> {
  remark(terminal.stderr, 'this store has no brokers yet; waiting for another process to register them');
  const endsAtMs = performance.now() + Math.min(BROKERS_WAIT_MS, options.timeoutMs / 2);
  for (;;) {
    await delay(BROKERS_POLL_MS);
    const found = await store.metadata(wait);
    if (countsOf(found).brokers >= DEFAULT_REPLICAS || performance.now() >= endsAtMs) return found;
  }
}

/** Fills the store. Retries if other processes create the same brokers and topics at the same time. */
async function prepare(run: Run, store: ConnectedStore, requested: UpFilling): Promise<void> {
  const { progress, wait, terminal } = run;
  progress.begin('Reading the state');
  let found = await store.metadata(wait);
  const isNew = isNewPrefix(await store.status());
  let wanted = requested.forStore(found, isNew);
  const lacksBrokers = (): boolean =>
    countsOf(found).brokers + wanted.brokers.length === 0 && missingFrom(found, wanted).topics.length > 0;
  if (lacksBrokers() && !isNew) {
    found = await waitForBrokers(run, store);
    wanted = requested.forStore(found, false);
  }
  if (lacksBrokers())
    throw usageError(
      'Topics need brokers for their replicas, but this store has none. Add --brokers 3 to register some.',
    );
  for (const line of differencesFrom(found, wanted)) remark(terminal.stderr, line);
  reviewInternalTopics(missingFrom(found, wanted).topics, false, (line) => remark(terminal.stderr, line));
  for (; ; found = await store.metadata(wait)) {
    const missing = missingFrom(found, wanted);
    const { brokers, topics } = missing;
    if (isComplete(missing)) {
      progress.end(`${countsText(countsOf(found))} exist`);
      return;
    }
    progress.begin(`Registering ${counted(brokers.length, 'broker')} and creating ${counted(topics.length, 'topic')}`);
    await checkFilling(found, missing, wait);
    const refusals = await tryToFill(store, missing, wait);
    const others = refusals.filter(({ reason }) => !MADE_BY_OTHERS.has(reason.code));
    if (others.length > 0) throw refusalError(others);
  }
}

async function printState(
  { options, terminal, progress, wait }: Run,
  { handle: store }: ServedStore,
  url: string,
): Promise<void> {
  const { stdout, stderr, environment } = terminal;
  progress.begin('Reading the state');
  const status = await store.status();
  const [brokers, topics] = await Promise.all([store.listBrokers(wait), store.listTopics(wait)]);
  progress.stop();
  noteNewPrefix(stderr, status);
  const olderFormat = describeOlderFormat(status, url);
  if (olderFormat !== null) remark(stderr, olderFormat);
  if (options.output === 'json') {
    stdout.write(`${printableJson({ url, status, brokers, topics })}\n`);
    return;
  }
  if (stderr.isTTY === true) stderr.write('\n');
  stdout.write(`${factLines(engineFacts(status))}\n\n${topicTable(topics, coloursFor(stdout, environment))}\n`);
}
