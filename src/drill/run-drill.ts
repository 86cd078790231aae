/** The course of a drill: two quiet runs, one run for each fault and place, and the repetitions of failures. */
import { ClusterError, invalid } from '../errors.js';
import { performance } from '../real-time.js';
import { integer, MAX_DELAY_MS, signalOption } from '../store/start-options.js';
import { FAULTS } from './faults/list.js';
import { idOf, readChoice } from './places.js';
import { planDrill, type Selection, type Step } from './plan.js';
import { Rehearsals, type Limits, type Rig } from './rehearsals.js';
import type { DrillProgress, DrillReport, DrillResult, CommonDrillOptions } from './report.js';
import { isBroken, judge, resultOfGap, withRun, type Background, type Trial } from './verdict.js';
import { seconds } from './words.js';

/** What differs between the command and the library. */
export interface Venue {
  start(): Promise<Rig>;
  replayOf(id: string): string;
  /** How to lead a client to the brokers. */
  readonly addressAdvice: string;
  /** How to give topics one partition. Null: the user has chosen their number. */
  readonly onePartition: string | null;
}

interface Options {
  readonly selection: Selection;
  readonly timeoutMs: number | null;
  readonly outageMs: number;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: DrillProgress) => void;
}

const OUTAGE_MS = 4_000;
const QUIET_TIMEOUT_MS = 600_000;
/** Longer than the pauses of clients between two attempts, or between two commits. */
const PATIENCE_MS = 10_000;
/** Longer than the session of a member that has died. */
const TIMEOUT_MS = 60_000;
const REPEATS = 2;
/** No repetition begins that would make the drill take longer than this many quiet runs, or than that time. */
const BUDGET = { runs: 30, ms: 45_000 };
/** Threads and timers are outside the drill's control, so a place that is named is tried this often until it breaks. */
const REPLAYS = 5;

/** Rejects with `InvalidArgument` if the test cannot be drilled. After a quiet run that failed, `details` has its `output`. */
export async function runDrill(venue: Venue, given: CommonDrillOptions): Promise<DrillReport> {
  const options = readOptions(given);
  const beganAt = performance.now();
  const rehearsals = new Rehearsals(() => venue.start(), options.signal);
  try {
    const [first, second] = [
      await quietRun(rehearsals, 1, options, venue),
      await quietRun(rehearsals, 2, options, venue),
    ];
    const { namings, steps, gaps } = planDrill(
      FAULTS,
      [first.traffic, second.traffic],
      options.selection,
      rehearsals.brokers,
    );
    const { outageMs } = options;
    const durations = [first, second].map(({ traffic }) => traffic.endedAt - traffic.startedAt);
    const limits = limitsOf(options, Math.max(...durations));
    const background: Background = { quiet: second.traffic, namings, outageMs, replayOf: (id) => venue.replayOf(id) };
    const attempt = async (step: Step): Promise<DrillResult> =>
      judge(step, await rehearsals.run(limits, { step, namings, outageMs }), background);
    const tried = await tryAll(steps, attempt, options);
    const endAt = beganAt + Math.max(BUDGET.ms, BUDGET.runs * Math.min(...durations));
    await repeatFailures(tried, attempt, options, endAt);
    const results = [...tried.map(({ result }) => result), ...gaps.map(resultOfGap)];
    const durationMs = Math.round(performance.now() - beganAt);
    return { ok: !results.some(isBroken), results, findings: second.findings, durationMs };
  } finally {
    await rehearsals.stop();
  }
}

function readOptions({ client, only, skip, timeoutMs, outageMs, signal, onProgress }: CommonDrillOptions): Options {
  const names = FAULTS.map(({ name }) => name);
  const choices = (given: unknown, option: string): Selection['only'] =>
    textsIn(given, option).flatMap((text) => text.split(',').map((each) => readChoice(each, names)));
  if (onProgress !== undefined && typeof onProgress !== 'function') throw invalid('onProgress must be a function');
  return {
    selection: { clients: textsIn(client, 'client'), only: choices(only, 'only'), skip: choices(skip, 'skip') },
    timeoutMs: timeoutMs === undefined ? null : integer(timeoutMs, 'timeoutMs', 0, [1, MAX_DELAY_MS]),
    outageMs: integer(outageMs, 'outageMs', OUTAGE_MS, [1, QUIET_TIMEOUT_MS]),
    signal: signalOption(signal) ?? new AbortController().signal,
    onProgress: onProgress ?? (() => undefined),
  };
}

function textsIn(given: unknown = [], option: string): string[] {
  const list: unknown[] = Array.isArray(given) ? given : [given];
  if (list.every((each) => typeof each === 'string')) return list;
  throw invalid(`${option} must be a text or a list of texts`);
}

async function quietRun(
  rehearsals: Rehearsals,
  step: number,
  options: Options,
  venue: Venue,
): ReturnType<Rehearsals['run']> {
  options.onProgress({ stage: 'quiet', step, steps: 2, id: null, result: null });
  const trial = await rehearsals.run({ timeoutMs: options.timeoutMs ?? QUIET_TIMEOUT_MS, patienceMs: Infinity }, null);
  const problem = problemOf(trial, step, venue);
  if (problem === null) return trial;
  throw new ClusterError('InvalidArgument', problem, { output: trial.output });
}

function problemOf({ end, traffic }: Trial, step: number, { onePartition, addressAdvice }: Venue): string | null {
  const { requests, topics, startedAt, endedAt } = traffic;
  const unconnected = `no Kafka client connected to the brokers of the drill; if the test has one, ${addressAdvice}`;
  if (end === 'passed') {
    return requests.length > 0
      ? null
      : `${unconnected}; its result must not come from a cache, as with go test without -count=1`;
  }
  const broke = `the test ${end === 'failed' ? 'failed' : `did not end within ${seconds(endedAt - startedAt)}`} without any fault`;
  if (requests.length === 0) return `${broke}, and ${unconnected}`;
  const causes = [
    ...(step > 1
      ? ['it passed the first time, so it is flaky or must clean up, since only Kafka is reset between runs']
      : []),
    ...(onePartition !== null && topics.some(({ numPartitions }) => numPartitions > 1)
      ? [
          `a drill creates topics with three partitions, since one hides bugs; if the test needs one, use ${onePartition}`,
        ]
      : []),
  ];
  return [broke, ...causes].join('; ');
}

function limitsOf({ timeoutMs, outageMs }: Options, quietMs: number): Limits {
  if (timeoutMs !== null) return { timeoutMs, patienceMs: Infinity };
  return { timeoutMs: TIMEOUT_MS + outageMs + 3 * quietMs, patienceMs: PATIENCE_MS + quietMs };
}

type Attempt = (step: Step) => Promise<DrillResult>;

interface Tried {
  readonly step: Step;
  result: DrillResult;
}

async function tryAll(steps: readonly Step[], attempt: Attempt, { onProgress }: Options): Promise<Tried[]> {
  const tried: Tried[] = [];
  for (let step of steps) {
    const progress = { stage: 'fault', step: tried.length + 1, steps: steps.length } as const;
    onProgress({ ...progress, id: idOf(step.fault.name, step.place), result: null });
    let result = await attempt(step);
    if (result.outcome === 'not-reached') {
      // The quiet runs may have used the same partitions by chance.
      if (step.place.offset === null && !step.isReplay) step = { ...step, place: { ...step.place, partition: null } };
      result = withRun(result, await attempt(step));
    }
    while (step.isReplay && !isBroken(result) && result.runs < REPLAYS) result = withRun(result, await attempt(step));
    tried.push({ step, result });
    onProgress({ ...progress, id: result.id, result });
  }
  return tried;
}

async function repeatFailures(all: readonly Tried[], attempt: Attempt, options: Options, endAt: number): Promise<void> {
  const failures = all.filter(({ step, result }) => isBroken(result) && !step.isReplay);
  const repeats = Array.from({ length: REPEATS }, () => failures).flat();
  for (const [at, tried] of repeats.entries()) {
    const { id, durationMs } = tried.result;
    if (performance.now() + durationMs > endAt) continue;
    options.onProgress({ stage: 'repeat', step: at + 1, steps: repeats.length, id, result: null });
    tried.result = withRun(tried.result, await attempt(tried.step));
  }
}
