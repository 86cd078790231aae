/**
 * D1 to D4: `conclave drill` fails each service with a bug and passes its fix, its replays fail again, and it is quick.
 */
import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import type { DrillResult } from '../../src/index.js';
import {
  drillService,
  drillStarted,
  SERVICES,
  STARTED_SERVICES,
  type Service,
  type StartedService,
} from '../drill/services/services.js';
import { mainFile } from '../support/cli/command.js';
import type { Gate, GateOptions } from './gate.js';

const REPLAYS = 20;
const MIN_FAILED_REPLAYS = 19;
const MAX_DRILL_SECONDS = 60;
/** Their tests take about a second. */
const QUICK_SERVICES = ['orders', 'billing', 'shipping'];
/** A drill waits for half of its time. */
const LANES = 2 * availableParallelism();

interface Drilled {
  readonly title: string;
  readonly isFix: boolean;
  readonly isRight: boolean;
  /** Of the fault that must expose the bug. */
  readonly replay: string | null;
  /** 0 unless the service is quick. */
  readonly seconds: number;
}

const hasBroken = ({ outcome }: DrillResult): boolean => outcome === 'failed' || outcome === 'timed-out';

/** A fix counts only if it has passed the faults that expose its bugs, and has not merely missed them. */
async function drill({ name, find, bugs }: Service, bug: string | null, { tell }: GateOptions): Promise<Drilled> {
  const { ok, results, durationMs } = await drillService(name, [...(await find(name)), ...(bug === null ? [] : [bug])]);
  const title = `${name} ${bug ?? 'fixed'}`;
  const seconds = Math.round(durationMs / 1000);
  const passed = results.filter(({ outcome }) => outcome === 'passed').map(({ fault }) => fault);
  const broken = results.filter(hasBroken);
  const replay = broken.find(({ fault }) => fault === bugs[bug ?? ''])?.replay ?? null;
  const isRight = bug === null ? ok && Object.values(bugs).every((fault) => passed.includes(fault)) : replay !== null;
  const faults = broken.map(({ id }) => id).join(', ') || 'nothing';
  tell(`${isRight ? '' : 'WRONG: '}${title}: ${passed.length} faults passed, broken by ${faults}, in ${seconds} s`);
  if (!isRight) tell(JSON.stringify(broken, null, 2));
  return { title, isFix: bug === null, isRight, replay, seconds: QUICK_SERVICES.includes(name) ? seconds : 0 };
}

/** Runs the command as the report prints it. */
function failsAgain(replay: string): Promise<boolean> {
  const script = `node=$1 main=$2; conclave() { "$node" "$main" "$@"; }; ${replay}`;
  return new Promise((resolve) => {
    execFile('sh', ['-c', script, 'sh', process.execPath, mainFile], (error) => resolve(error?.code === 1));
  });
}

async function inLanes<Result>(jobs: readonly (() => Promise<Result>)[]): Promise<Result[]> {
  const queue = jobs.values();
  const results = [] as Result[];
  const work = async (): Promise<void> => {
    for (const job of queue) results.push(await job());
  };
  await Promise.all(Array.from({ length: LANES }, work));
  return results;
}

async function countFailedReplays({ title, replay }: Drilled, { tell, progress }: GateOptions): Promise<number> {
  if (replay === null) return 0;
  progress(`replays of ${title}`);
  const failed = (await inLanes(Array.from({ length: REPLAYS }, () => () => failsAgain(replay)))).filter(
    Boolean,
  ).length;
  tell(`${title}: ${failed} of ${REPLAYS} replays failed`);
  return failed;
}

/** Returns the lower of two counts: the runs that the bug has failed, and those that the fix has passed. */
async function countRightRuns(service: StartedService, bug: string, { tell, progress }: GateOptions): Promise<number> {
  const fault = service.bugs[bug] ?? '';
  progress(`${fault} on ${service.name}`);
  const outcomes = (given: string): Promise<(DrillResult | undefined)[]> =>
    inLanes(Array.from({ length: REPLAYS }, () => async () => (await drillStarted(service, given, fault)).results[0]));
  const failed = (await outcomes(bug)).filter((result) => result !== undefined && hasBroken(result)).length;
  const passed = (await outcomes('')).filter((result) => result?.outcome === 'passed').length;
  tell(`${fault}: ${service.name} ${bug} failed ${failed} of ${REPLAYS} drills, and its fix passed ${passed}`);
  return Math.min(failed, passed);
}

export const gate: Gate = async (options) => {
  const drilled = await inLanes(
    SERVICES.flatMap((service) =>
      [null, ...Object.keys(service.bugs)].map((bug) => () => drill(service, bug, options)),
    ),
  );
  const fixes = drilled.filter(({ isFix }) => isFix);
  const faulty = drilled.filter(({ isFix }) => !isFix);
  let fewest = REPLAYS;
  for (const each of faulty) fewest = Math.min(fewest, await countFailedReplays(each, options));
  let fewestRight = REPLAYS;
  for (const service of STARTED_SERVICES) {
    for (const bug of Object.keys(service.bugs))
      fewestRight = Math.min(fewestRight, await countRightRuns(service, bug, options));
  }
  const right = (all: readonly Drilled[]): string => `${all.filter(({ isRight }) => isRight).length} of ${all.length}`;
  const slowest = Math.max(...drilled.map(({ seconds }) => seconds));
  return [
    {
      gate: 'D1',
      goal: 'the drill fails every service with a bug, and passes every fix',
      reached: `${right(faulty)} bugs found, ${right(fixes)} fixes passed`,
      passed: drilled.every(({ isRight }) => isRight),
    },
    {
      gate: 'D2',
      goal: `each replay command fails again in ${MIN_FAILED_REPLAYS} of ${REPLAYS} runs`,
      reached: `at least ${fewest} of ${REPLAYS}`,
      passed: fewest >= MIN_FAILED_REPLAYS,
    },
    {
      gate: 'D3',
      goal: `the drill of a one-second test takes under ${MAX_DRILL_SECONDS} s`,
      reached: `at most ${slowest} s`,
      passed: slowest < MAX_DRILL_SECONDS,
    },
    {
      gate: 'D4',
      goal: `with --service, each bug fails and its fix passes in ${MIN_FAILED_REPLAYS} of ${REPLAYS} drills`,
      reached: `at least ${fewestRight} of ${REPLAYS}`,
      passed: fewestRight >= MIN_FAILED_REPLAYS,
    },
  ].map((row) => ({ ...row, anchor: 'none states one' }));
};
