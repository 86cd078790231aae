/**
 * D1 to D4: `conclave drill` fails each service with a bug and passes its fix, its replays fail again, and it is quick.
 */
import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import type { DrillResult } from '../../src/index.ts';
import {
  drillService,
  drillStarted,
  SERVICES,
  STARTED_SERVICES,
  type Service,
  type StartedService,
} from '../drill/services/services.ts';
import { mainFile } from '../support/cli/command.ts';
import type { Gate, GateOptions } from './gate.ts';

const REPLAYS = {
  quick: { runs: 1, minimum: 1 },
  full: { runs: 20, minimum: 19 },
  long: { runs: 20, minimum: 19 },
};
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
async function drill({ name, find, bugs }: Service, bug: string | null, { size, tell }: GateOptions): Promise<Drilled> {
  const command = [...(await find(name)), ...(bug === null ? [] : [bug])];
  const flags = size === 'quick' ? Object.values(bugs).flatMap((fault) => ['--only', fault]) : [];
  const { ok, results, durationMs } = await drillService(name, command, flags);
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

async function countFailedReplays({ title, replay }: Drilled, { size, tell, progress }: GateOptions): Promise<number> {
  const { runs } = REPLAYS[size];
  if (replay === null) return 0;
  progress(`replays of ${title}`);
  const failed = (await inLanes(Array.from({ length: runs }, () => () => failsAgain(replay)))).filter(Boolean).length;
  tell(`${title}: ${failed} of ${runs} replays failed`);
  return failed;
}

/** Returns the lower of two counts: the runs that the bug has failed, and those that the fix has passed. */
async function countRightRuns(
  service: StartedService,
  bug: string,
  { size, tell, progress }: GateOptions,
): Promise<number> {
  const { runs } = REPLAYS[size];
  const fault = service.bugs[bug] ?? '';
  progress(`${fault} on ${service.name}`);
  const outcomes = (given: string): Promise<(DrillResult | undefined)[]> =>
    inLanes(Array.from({ length: runs }, () => async () => (await drillStarted(service, given, fault)).results[0]));
  const failed = (await outcomes(bug)).filter((result) => result !== undefined && hasBroken(result)).length;
  const passed = (await outcomes('')).filter((result) => result?.outcome === 'passed').length;
  tell(`${fault}: ${service.name} ${bug} failed ${failed} of ${runs} drills, and its fix passed ${passed}`);
  return Math.min(failed, passed);
}

/** A quick proof takes only the first bug of each service. */
function selectBugs<Each extends Pick<Service, 'bugs'>>(
  services: readonly Each[],
  { size }: GateOptions,
): readonly Each[] {
  if (size !== 'quick') return services;
  return services.map((service) => ({
    ...service,
    bugs: Object.fromEntries(Object.entries(service.bugs).slice(0, 1)),
  }));
}

export const gate: Gate = async (options) => {
  const { runs, minimum } = REPLAYS[options.size];
  const drilled = await inLanes(
    selectBugs(SERVICES, options).flatMap((service) =>
      [null, ...Object.keys(service.bugs)].map((bug) => () => drill(service, bug, options)),
    ),
  );
  const fixes = drilled.filter(({ isFix }) => isFix);
  const faulty = drilled.filter(({ isFix }) => !isFix);
  let fewest = runs;
  for (const each of faulty) fewest = Math.min(fewest, await countFailedReplays(each, options));
  let fewestRight = runs;
  for (const service of selectBugs(STARTED_SERVICES, options)) {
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
      goal: `each replay command fails again in ${minimum} of ${runs} runs`,
      reached: `at least ${fewest} of ${runs}`,
      passed: fewest >= minimum,
    },
    {
      gate: 'D3',
      goal: `the drill of a one-second test takes under ${MAX_DRILL_SECONDS} s`,
      reached: `at most ${slowest} s`,
      passed: slowest < MAX_DRILL_SECONDS,
    },
    {
      gate: 'D4',
      goal: `with --service, each bug fails and its fix passes in ${minimum} of ${runs} drills`,
      reached: `at least ${fewestRight} of ${runs}`,
      passed: fewestRight >= minimum,
    },
  ].map((row) => ({ ...row, anchor: 'none states one' }));
};
