/** Runs the user's test once, with or without a fault, on a cluster in its initial state. */
import type { Finding } from '../../kafka/broker/findings/findings.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Baseline } from '../../cluster/kafka/cluster.ts';
import { kafkaInternals } from '../../cluster/kafka/internals.ts';
import { ClusterError, invalid } from '../../base/errors/errors.ts';
import type { TopicInfo } from '../../metadata/model.ts';
import { Date } from '../../base/time/real-time.ts';
import type { WakingClock } from './clock.ts';
import { withDecodedKeys } from './decoded-keys.ts';
import type { RecordedCluster } from '../faults/fault.ts';
import { Injection, type Assignment } from './injection.ts';
import { idOfStep } from '../plan/schedule.ts';
import type { Service } from '../service/service.ts';
import { sleep } from '../../base/time/sleep.ts';
import type { TestMarks } from './test-marks.ts';
import { TopicWatch } from './topic-watch.ts';
import { hasOpenTransaction, isCompacted, lastProgressAt, type Recording } from '../recording.ts';
import type { Trial } from '../verdicts/verdict.ts';

/** A running cluster, and the test that uses it. */
export interface TestEnvironment {
  readonly cluster: Cluster;
  /** Absent: no launcher can reach the cluster. */
  readonly tests?: TestMarks;
  /** `id` is the place's id, or `quiet`. */
  prepare(id: string): Run;
  stop(): Promise<void>;
}

/** One run of the test, of which nothing has started yet. */
export interface Run {
  readonly service: Service | null;
  /** Starts the service, then runs the test. Once the signal is aborted, it ends the test and resolves soon. */
  test(signal: AbortSignal): Promise<TestEnd>;
}

export interface ExecutedRun extends Trial {
  readonly findings: Finding[];
  /** What the service did by itself, one sentence each. */
  readonly remarks: readonly string[];
}

export interface TestEnd {
  readonly hasPassed: boolean;
  readonly output: string;
  /** The file with the full output. */
  readonly outputFile?: string | undefined;
  readonly hasOwnCluster?: boolean;
  /** When the test itself ended, before the clean-up after it. */
  readonly at: number;
}

export interface Limits {
  readonly timeoutMs: number;
  /** The run also ends after this time without progress. */
  readonly patienceMs: number;
}

const POLL_INTERVAL_MS = 500;
const LAST_COMMIT = { looks: 10, everyMs: 50 };
/** How often a run is repeated because the machine has slept. */
const MAX_RERUNS_AFTER_SLEEP = 2;
const MAX_KEYS = 1_000;

export class TestExecutor {
  readonly #start: () => Promise<TestEnvironment>;
  readonly #signal: AbortSignal;
  readonly #clock: WakingClock;
  #rig: TestEnvironment | null = null;
  #isReusable = false;
  /** The topics with which the cluster starts. */
  #topics: readonly TopicInfo[] = [];
  #baseline: Baseline | null = null;
  brokers = 0;

  constructor(start: () => Promise<TestEnvironment>, signal: AbortSignal, clock: WakingClock) {
    this.#clock = clock;
    this.#start = start;
    this.#signal = signal;
  }

  /**
   * Repeats a run during which the machine slept, since it proves nothing. Rejects with `Aborted` once the drill is
   * aborted.
   */
  async run(limits: Limits, assignment: Assignment | null): Promise<ExecutedRun> {
    for (let left = MAX_RERUNS_AFTER_SLEEP; ; left -= 1) {
      const { sleeps } = this.#clock;
      const trial = await this.#runOnce(limits, assignment);
      if (left === 0 || this.#clock.sleeps === sleeps) return trial;
    }
  }

  async #runOnce(limits: Limits, assignment: Assignment | null): Promise<ExecutedRun> {
    this.#checkGoesOn();
    const rig = await this.#prepare();
    const { cluster, tests } = rig;
    tests?.clear();
    const recorded = { cluster, store: cluster.store(), record: await cluster.recordRequests() };
    const watch = new TopicWatch(recorded.store, this.#topics);
    const run = rig.prepare(assignment === null ? 'quiet' : idOfStep(assignment.step));
    const injection = assignment && new Injection(recorded, watch, assignment, run.service);
    const finish = (): Promise<unknown> => Promise.all([injection?.end(), run.service?.stop()]);
    try {
      await injection?.begin(tests);
      this.#checkGoesOn();
      const overdue = (ended: AbortSignal): Promise<void> =>
        untilOverdue(recorded, injection, { ...limits, clock: this.#clock }, ended);
      const { end, output, outputFile, hasOwnCluster, hasServiceFailed, ...times } = await this.#test(run, overdue);
      // The fault's last steps may still be under way, but they have come too late.
      const outcome = injection?.outcome() ?? { hit: null, problem: null, remarks: [] };
      const findings = cluster.findings();
      const calls = recorded.record.calls();
      await finish();
      this.#checkGoesOn();
      if (injection === null) run.service?.check((problem) => invalid(problem, { output, outputFile }));
      const requests = await this.#requestsUntil(times.endedAt, recorded);
      const keys = await keysIn(cluster, assignment === null ? watch.topics.filter(isCompacted) : []);
      const recording = {
        ...(await withDecodedKeys(cluster, { requests, calls })),
        isCut: recorded.record.isCut,
        lookups: lookupsOf(cluster, times.startedAt),
        serviceStarts: run.service?.starts,
        topics: watch.topics,
        keys,
        ...times,
        ...(tests !== undefined && { tests: tests.until(times.endedAt) }),
      };
      // A test that breaks may leave clients behind. They do not find the next cluster.
      this.#isReusable = end === 'passed';
      return { end, output, outputFile, hasOwnCluster, hasServiceFailed, recording, findings, ...outcome };
    } finally {
      await finish();
      await Promise.allSettled([recorded.record.stop(), recorded.store.close()]);
    }
  }

  async #test(
    run: Run,
    overdue: (ended: AbortSignal) => Promise<void>,
  ): Promise<Omit<Trial, 'recording' | 'hit' | 'problem'> & Pick<Recording, 'startedAt' | 'endedAt'>> {
    const ended = new AbortController();
    const abort = (): void => ended.abort();
    this.#signal.addEventListener('abort', abort);
    overdue(ended.signal).then(abort, () => undefined);
    try {
      const startedAt = Date.now();
      const { hasPassed, output, outputFile, hasOwnCluster, at } = await run.test(ended.signal);
      const end = ended.signal.aborted ? 'timed-out' : hasPassed ? 'passed' : 'failed';
      const hasServiceFailed = run.service?.failure.aborted;
      return { end, output, outputFile, hasOwnCluster, hasServiceFailed, startedAt, endedAt: at };
    } finally {
      abort();
      this.#signal.removeEventListener('abort', abort);
    }
  }

  /** A test may see the messages of a transaction, and end, before the commit has its response and is recorded. */
  async #requestsUntil(endedAt: number, { record }: RecordedCluster): Promise<Recording['requests']> {
    for (let looks = 1; ; looks += 1) {
      const requests = (await record.requests()).filter(({ at }) => at <= endedAt);
      if (looks === LAST_COMMIT.looks || !hasOpenTransaction(requests)) return requests;
      await sleep(LAST_COMMIT.everyMs, this.#signal);
    }
  }

  async stop(): Promise<void> {
    const rig = this.#rig;
    this.#rig = null;
    await rig?.stop();
  }

  #checkGoesOn(): void {
    if (this.#signal.aborted) throw new ClusterError('Aborted', 'The drill was aborted.');
  }

  async #prepare(): Promise<TestEnvironment> {
    // Reuse the cluster only if it can be reset and still has all brokers: the test may have stopped it or changed its
    // members.
    const used = this.#isReusable && this.#baseline !== null ? this.#rig : null;
    if (used?.cluster.brokerIds.length === this.brokers && (await this.#reset(used.cluster))) return used;
    await this.stop();
    const rig = (this.#rig = await this.#start());
    this.brokers = rig.cluster.brokerIds.length;
    const store = rig.cluster.store();
    this.#topics = await store.listTopics().finally(() => store.close());
    // A state that is too large for a baseline comes back only with a new cluster.
    this.#baseline = await rig.cluster.setBaseline().catch(() => null);
    await rig.cluster.setBaseline(null);
    return rig;
  }

  /**
   * Resets the cluster, and returns false if it is unusable. Each test begins without a baseline, so its own reset
   * deletes all topics.
   */
  async #reset(cluster: Cluster): Promise<boolean> {
    try {
      await cluster.setBaseline(this.#baseline);
      await cluster.reset();
      await cluster.setBaseline(null);
      return true;
    } catch {
      return false;
    }
  }
}

async function keysIn(cluster: Cluster, topics: readonly TopicInfo[]): Promise<Map<string, string[]>> {
  const keys = new Map<string, string[]>();
  for (const { name } of topics) {
    // The test may have deleted the topic.
    const messages = await cluster
      .topic(name)
      .messages({ limit: MAX_KEYS, as: 'bytes' })
      .catch(() => []);
    keys.set(
      name,
      messages.flatMap(({ key, rawKey }) => (key === null ? [] : [Buffer.from(rawKey ?? key).toString('latin1')])),
    );
  }
  return keys;
}

/** Resolves once the run must end. A fault in progress, and a group that waits for a member, count as progress. */
async function untilOverdue(
  { store, record }: RecordedCluster,
  injection: Injection | null,
  { timeoutMs, patienceMs, clock }: Limits & { clock: WakingClock },
  signal: AbortSignal,
): Promise<void> {
  let activeAt = Date.now();
  let { sleeps } = clock;
  const deadline = clock.elapsedMs + timeoutMs;
  for (;;) {
    await sleep(Math.max(0, Math.min(POLL_INTERVAL_MS, deadline - clock.elapsedMs)), signal);
    if (clock.elapsedMs >= deadline) return;
    if (clock.sleeps > sleeps) {
      sleeps = clock.sleeps;
      activeAt = Date.now();
    }
    // A broker keeps only its latest requests, so they are collected all the time.
    const requests = await record.requests().catch(() => []);
    if (Date.now() < activeAt + patienceMs) continue;
    const groups = await store.groups.list().catch(() => []);
    const isRebalancing = groups.some(({ state }) => state !== 'Stable' && state !== 'Empty');
    const faultAt = injection?.hit ? (injection.hit.overAt ?? Date.now()) : 0;
    activeAt = Math.max(activeAt, isRebalancing ? Date.now() : 0, faultAt, lastProgressAt(requests));
    if (Date.now() >= activeAt + patienceMs) return;
  }
}

function lookupsOf(cluster: Cluster, since: number): number[] {
  return kafkaInternals.get(cluster)?.registry.lookupsSince(since) ?? [];
}
