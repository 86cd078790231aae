/** Runs a drill: two quiet runs, one run for each fault and place, and repetitions of the failures. */
import { hostname } from 'node:os';
import { asSentence } from '../base/text/words.ts';
import type { Finding } from '../kafka/broker/findings/findings.ts';
import { ClusterError } from '../base/errors/errors.ts';
import { WakingClock } from './runs/clock.ts';
import { Account } from './evidence/account.ts';
import { earlyCommits } from './evidence/early-commits.ts';
import { runOf } from './evidence/groups.ts';
import type { ServiceClients } from './evidence/output-topics.ts';
import { FAULTS } from './faults/list.ts';
import { fails, gated, hasRunItsCourse, hasStruck, isUnproven } from './verdicts/gate.ts';
import { KnownFailures } from './verdicts/known.ts';
import { QUIET_TIMEOUT_MS, readOptions, type GivenOptions, type Options } from './options.ts';
import { labelOf } from './places/names.ts';
import { clientFilter, planDrill, testOfStep } from './plan/plan.ts';
import type { Namings, Plan, QuietRuns, Selection, Step } from './plan/plan.ts';
import { problemOf, type Advice } from './verdicts/quiet-runs.ts';
import { TestExecutor, type Limits, type ExecutedRun, type TestEnvironment } from './runs/test-executor.ts';
import type { DrillReport, DrillResult } from './report.ts';
import { estimateOf, idOfStep, inRounds, neededFor, shardOf } from './plan/schedule.ts';
import type { Owns } from './service/service.ts';
import { sleep } from '../base/time/sleep.ts';
import { notTried } from './plan/not-tried.ts';
import {
  descriptionOf,
  isBroken,
  check,
  resultOfGap,
  withRun,
  type Background,
  type Trial,
} from './verdicts/verdict.ts';

/** What differs between the command and the library. */
export interface TestRunner extends Advice {
  /** `job` counts from 1. */
  start(job: number): Promise<TestEnvironment>;
  /** The command or call that reproduces a result. */
  replayOf(id: string): string;
  /** Tells whether a request comes from the service. Absent if the drill has no service. */
  readonly owns?: Owns | undefined;
  /** Gets the report so far: once the plan is made, and after each run. */
  onReport?(report: DrillReport): void;
  /** Returns the file with the trace of the first run that broke the test at a place. */
  traceOf?(result: DrillResult, trial: Trial, background: Background): string | null;
}

/** Longer than the pauses of clients between two attempts, or between two commits. */
const PATIENCE_MS = 10_000;
/** Longer than the session of a member that has died. */
const TIMEOUT_MS = 60_000;
const REPEATS = 2;
/** A failure with evidence is not repeated if the drill would then take longer than `runs` quiet runs, or than `ms`. */
const REPEATING = { runs: 30, ms: 45_000 };
/** Threads and timers are outside the drill's control, so a place that is named is tried this often until it breaks. */
const REPLAYS = 5;
const BUDGET_CHECK_MS = 100;

/**
 * Rejects with `InvalidArgument` if the test cannot be drilled. After a quiet run that failed, `details` has its
 * `output`.
 */
export async function runDrill(runner: TestRunner, given: GivenOptions): Promise<DrillReport> {
  const options = readOptions(given, runner.owns);
  const clock = new WakingClock();
  const ended = new AbortController();
  const signal = AbortSignal.any([options.signal, ended.signal]);
  const jobs = Array.from(
    { length: options.jobs },
    (_, at) => new TestExecutor(() => runner.start(at + 1), signal, clock),
  );
  const end = (): void => ended.abort();
  try {
    const [first] = jobs as [TestExecutor];
    const quiet = [await quietRun(first, 1, options, runner), await quietRun(first, 2, options, runner)] as const;
    const course = new FaultRuns({ runner, options, clock, jobs, signal, end }, quiet);
    runner.onReport?.(course.report(false));
    if (!options.isPlan) await course.run().catch(unlessSpent);
    return course.report(true);
  } finally {
    end();
    clock.stop();
    await Promise.all(jobs.map((job) => job.stop()));
  }

  function unlessSpent(error: unknown): void {
    if (!(error instanceof ClusterError && error.code === 'Aborted') || options.signal.aborted) throw error;
  }
}

/** How many findings the error of a failed quiet run names. */
const QUOTED_FINDINGS = 3;

type QuietTrial = Trial & { findings: Finding[] };

async function quietRun(
  rehearsals: TestExecutor,
  step: number,
  options: Options,
  runner: TestRunner,
): Promise<QuietTrial> {
  options.onProgress({ stage: 'quiet', step, steps: 2, id: null, result: null });
  const trial = await rehearsals.run({ timeoutMs: options.timeoutMs ?? QUIET_TIMEOUT_MS, patienceMs: Infinity }, null);
  const problem = problemOf(trial, step, runner);
  if (problem === null) return trial;
  const findings = trial.end === 'passed' ? [] : trial.findings.slice(0, QUOTED_FINDINGS);
  const message = [problem, ...findings.map((each) => `The brokers noticed: ${asSentence(each.message)}`)].join(' ');
  throw new ClusterError('InvalidArgument', message, { output: trial.output, outputFile: trial.outputFile });
}

interface Setting {
  readonly runner: TestRunner;
  readonly options: Options;
  readonly clock: WakingClock;
  readonly jobs: readonly TestExecutor[];
  /** Is aborted once the drill has ended. */
  readonly signal: AbortSignal;
  /** Ends the runs of all jobs. */
  readonly end: () => void;
}

/** The runs with a fault. */
class FaultRuns {
  readonly #setting: Setting;
  readonly #whole: Plan;
  readonly #plan: Plan;
  readonly #findings: readonly Finding[];
  readonly #rules: { readonly failOn: Options['failOn']; readonly known: KnownFailures };
  /** The longer of the quiet runs sets the limits. The shorter gives the estimates, since the first may fill caches. */
  readonly #quietMs: number;
  readonly #usualMs: number;
  /** The time on the clock at which the budget is spent. The quiet runs do not count. */
  readonly #deadlineMs: number;
  readonly #background: Background;
  readonly #results = new Map<Step, DrillResult>();
  /** In the order of their first run, from 1. */
  readonly #numbers = new Map<Step, number>();
  /** Steps that are no longer restricted to one partition. */
  readonly #widened = new Set<Step>();

  constructor(setting: Setting, [first, second]: readonly [QuietTrial, QuietTrial]) {
    const { runner, options, jobs, clock } = (this.#setting = setting);
    this.#whole = planDrill(FAULTS, [first.recording, second.recording], options.selection, jobs[0]?.brokers ?? 0);
    this.#rules = { failOn: options.failOn, known: new KnownFailures(options.known, this.#whole.places, hostname()) };
    this.#plan = shardOf(this.#whole, options.shard);
    const durations = [first, second].map(({ recording }) => recording.endedAt - recording.startedAt);
    this.#quietMs = Math.max(...durations);
    this.#usualMs = Math.min(...durations);
    this.#deadlineMs = clock.elapsedMs + (options.budgetMs ?? Infinity);
    const { namings } = this.#plan;
    const accounts = [
      runOf(new Account(first.recording, namings)),
      runOf(new Account(second.recording, namings)),
    ] as const;
    this.#findings = [...second.findings, ...earlyCommits(accounts)];
    this.#background = {
      quiet: second.recording,
      earlier: first.recording,
      namings,
      outageMs: options.outageMs,
      service: serviceClientsOf(options.selection, [first.recording, second.recording], namings),
      replayOf: (id) => runner.replayOf(id),
    };
  }

  async run(): Promise<void> {
    const { options, clock, end } = this.#setting;
    if (options.budgetMs !== null) this.#untilSpent().then(end, end);
    const [first, rest] = options.budgetMs === null ? [[], this.#plan.steps] : inRounds(this.#plan.steps);
    await this.#inJobs(first, (step, job) => this.#begin(step, job));
    await this.#inJobs(first, (step, job) => this.#settle(step, job));
    await this.#inJobs(rest, (step, job) => this.#begin(step, job).then(() => this.#settle(step, job)));
    const failed = [...this.#results].filter(
      ([step, result]) => isBroken(result) && !isUnproven(result) && !step.isReplay,
    );
    const repeats = Array.from({ length: REPEATS }, () => failed.map(([step]) => step)).flat();
    const endMs = Math.max(REPEATING.ms, REPEATING.runs * this.#quietMs);
    let count = 0;
    await this.#inJobs(repeats, async (step, job) => {
      const { id, durationMs, runs } = this.#results.get(step) as DrillResult;
      count += 1;
      if (runs > REPEATS || clock.elapsedMs + durationMs > endMs) return;
      options.onProgress({ stage: 'repeat', step: count, steps: repeats.length, id, result: null });
      await this.#attempt(step, job);
    });
  }

  /** `isComplete`: no further run will follow. */
  report(isComplete: boolean): DrillReport {
    const { options, clock } = this.#setting;
    const { steps, gaps } = this.#plan;
    const tried = steps.flatMap((step) => this.#results.get(step) ?? []);
    const results = gated([...tried, ...gaps.map(resultOfGap)], this.#rules);
    const isIdle = options.isPlan || (steps.length === 0 && this.#whole.steps.length > 0);
    // The faults that run their course may all belong to other shards.
    const isConclusive = options.shard.count > 1 ? hasStruck({ results }) : hasRunItsCourse({ results });
    const open = options.isPlan ? [] : steps.filter((step) => !this.#results.has(step)).map(idOfStep);
    const plan = steps.map((step) => ({
      id: idOfStep(step),
      description: descriptionOf(step, options.outageMs),
      test: testOfStep(step),
      estimateMs: estimateOf(step, this.#usualMs, options.outageMs),
    }));
    return {
      ok: isComplete && !results.some(fails) && (isIdle || isConclusive),
      isComplete,
      results,
      findings: this.#findings,
      durationMs: clock.elapsedMs,
      plan,
      estimateMs: Math.round(
        plan.reduce((total, each) => total + each.estimateMs, 0) / Math.min(options.jobs, plan.length || 1),
      ),
      gone: this.#rules.known.goneAfter(results),
      leftOut: open,
      notTried: notTried(this.#whole, steps.length, options),
    };
  }

  /** Even the shortest budget lets one run end, since the drill would otherwise show nothing. */
  async #untilSpent(): Promise<void> {
    const { clock, signal } = this.#setting;
    while (clock.elapsedMs < this.#deadlineMs || this.#results.size === 0) await sleep(BUDGET_CHECK_MS, signal);
  }

  /** The first error ends all jobs. */
  async #inJobs(steps: readonly Step[], work: (step: Step, job: TestExecutor) => Promise<void>): Promise<void> {
    const waiting = steps.values();
    const errors = [] as unknown[];
    const serve = async (job: TestExecutor): Promise<void> => {
      for (const step of waiting) await work(step, job);
    };
    const fail = (error: unknown): void => {
      errors.push(error);
      this.#setting.end();
    };
    await Promise.all(this.#setting.jobs.map((job) => serve(job).catch(fail)));
    if (errors.length > 0) throw errors[0];
  }

  /** Skips a run that would exceed the budget; a shorter one may still begin. The first run always begins. */
  async #begin(step: Step, job: TestExecutor): Promise<void> {
    const { options, clock } = this.#setting;
    const neededMs = neededFor(step, this.#usualMs, options.outageMs);
    if (this.#numbers.size > 0 && clock.elapsedMs + neededMs > this.#deadlineMs) return;
    this.#numbers.set(step, this.#numbers.size + 1);
    this.#tell(step, null);
    await this.#attempt(step, job);
  }

  /** Runs a place again until its outcome is clear. */
  async #settle(step: Step, job: TestExecutor): Promise<void> {
    let result = this.#results.get(step);
    if (result === undefined) return;
    if (result.outcome === 'not-reached') {
      // Retry on any partition: the quiet runs may have used the same partition only by chance.
      if (step.place.offset === null && !step.isReplay) this.#widened.add(step);
      result = await this.#attempt(step, job);
    }
    while (step.isReplay && !isBroken(result) && !result.hasLoss && result.runs < REPLAYS)
      result = await this.#attempt(step, job);
    for (let left = REPEATS; left > 0 && isUnproven(result); left -= 1) result = await this.#attempt(step, job);
    this.#tell(step, gated([result], this.#rules)[0] ?? null);
  }

  #tell(step: Step, result: DrillResult | null): void {
    const counts = { step: this.#numbers.get(step) ?? 0, steps: this.#plan.steps.length };
    this.#setting.options.onProgress({ stage: 'fault', ...counts, id: result?.id ?? idOfStep(step), result });
  }

  async #attempt(planned: Step, job: TestExecutor): Promise<DrillResult> {
    const { runner, options } = this.#setting;
    const step = this.#widened.has(planned) ? { ...planned, place: { ...planned.place, partition: null } } : planned;
    const { namings, outageMs } = this.#background;
    const trial = await job.run(limitsOf(options, this.#quietMs), { step, namings, outageMs });
    const earlier = this.#results.get(planned);
    const checked = withRemarks(check(step, trial, this.#background), trial);
    const isFirstBreak = isBroken(checked) && (earlier === undefined || !isBroken(earlier));
    const traceFile = isFirstBreak ? (runner.traceOf?.(checked, trial, this.#background) ?? null) : null;
    const result = earlier === undefined ? { ...checked, traceFile } : withRun(earlier, { ...checked, traceFile });
    this.#results.set(planned, result);
    runner.onReport?.(this.report(false));
    return result;
  }
}

/** The service that the drill has started, or else the clients that it disturbs. */
function serviceClientsOf({ owns, clients }: Selection, quiet: QuietRuns, namings: Namings): ServiceClients {
  if (owns !== undefined) return { includes: owns, isExact: true };
  const isChosen = clientFilter(quiet, namings.client, clients);
  return { includes: ({ clientId }) => isChosen(labelOf(namings.client, clientId ?? '')), isExact: false };
}

/** Adds what the service did by itself, which is worth reporting whatever the outcome. */
function withRemarks(result: DrillResult, { remarks }: ExecutedRun): DrillResult {
  return { ...result, evidence: [...result.evidence, ...remarks] };
}

function limitsOf({ timeoutMs, outageMs }: Options, quietMs: number): Limits {
  if (timeoutMs !== null) return { timeoutMs, patienceMs: Infinity };
  return { timeoutMs: TIMEOUT_MS + outageMs + 3 * quietMs, patienceMs: PATIENCE_MS + quietMs };
}
