/** Drills the service of a plan, and returns each result with the ledger of the run that it describes. */
import { drill, type Cluster, type DrillProgress, type DrillResult } from '../../../src/index.ts';
import { pause } from '../../support/runtime/pause.ts';
import type { Interval, Ledger } from './ledger.ts';
import { WAVES, type Plan } from './plan.ts';
import { PATIENT } from './scenario.ts';
import { chainsOf, fulfilledBy } from './truth.ts';
import { WatchedTest } from './watched-test.ts';

const OF_ONE_BROKER = ['ack-lost', 'write-refused', 'outage', 'write-denied', 'evicted', 'rebalance'];
const OF_TWO_BROKERS = ['leader-moved', 'leader-lost', 'coordinator-moved', 'write-refused'];
const OF_DECODING = ['unreadable', 'registry-outage'];
/** Under a fault, a test gives up after this time. Any moment will do, since the ledger says what was true then. */
const GIVES_UP_MS = { hasty: 200, patient: 4_000 };

export interface Run {
  readonly test: WatchedTest;
  readonly ledger: Ledger;
  readonly hasPassed: boolean;
  /** The drill has noted the end of the run within this interval. */
  readonly end: Interval;
}

export interface Drilled extends Run {
  readonly plan: Plan;
  readonly result: DrillResult;
  readonly quiet: readonly Ledger[];
  /** All runs at this place, since a failure without a cause is repeated. */
  readonly runs: readonly Run[];
}

function faultsOf({ brokers, decoding }: Plan): string[] {
  return [...(brokers === 1 ? OF_ONE_BROKER : OF_TWO_BROKERS), ...(decoding === null ? [] : OF_DECODING)];
}

export async function drillService(plan: Plan, only = faultsOf(plan)) {
  const runs: Run[] = [];
  const drilled: Drilled[] = [];
  const ended = new AbortController();
  let first = 0;
  const test = async (cluster: Cluster) => {
    const run = await runTest(new WatchedTest(cluster, plan), runs.length >= 2);
    runs.push(run);
    if (!run.hasPassed) throw new Error(`run ${runs.length - 1} has wrong results`);
  };
  const onProgress = ({ stage, result }: DrillProgress) => {
    if (stage === 'repeat') ended.abort();
    if (result === null) first = runs.length;
    if (result === null) return;
    const own = runs.slice(first);
    const failed = /run (\d+) has wrong results/.exec(result.output)?.[1];
    const described = failed === undefined ? own.at(-1) : runs[Number(failed)];
    if (described === undefined || own.length !== result.runs || (failed === undefined && result.output !== ''))
      throw new Error(`the test of seed ${plan.seed} has crashed at ${result.id}: ${result.output}`);
    drilled.push({ ...described, plan, result, runs: own, quiet: runs.slice(0, 2).map(({ ledger }) => ledger) });
  };
  const cluster = { brokers: { count: plan.brokers }, schemaRegistry: plan.decoding !== null };
  const options = { ...PATIENT, only, cluster, onProgress, outageMs: 900, signal: ended.signal };
  await drill(test, { ...options, failOn: 'harm' }).catch((error: unknown) => {
    if (!ended.signal.aborted) throw error;
  });
  return drilled.filter(({ result }) => result.outcome !== 'not-reached');
}

async function runTest(scenario: WatchedTest, hasFault: boolean): Promise<Run> {
  const { ledger, plan } = scenario;
  const isOver = () => ledger.hasStopped || (hasFault && givesUp(scenario));
  let results;
  try {
    await scenario.createTopics();
    await scenario.begin();
    await scenario.start();
    await scenario.send(WAVES[0]);
    await scenario.until(() => scenario.isDone() || isOver() || problemAt(ledger) < Infinity);
    await scenario.send(WAVES[1]);
    await scenario.until(() => scenario.isDone() || isOver());
    results = fulfilledBy(await scenario.read());
    if (hasFault) await scenario.report();
  } finally {
    await scenario.service?.stop();
  }
  ledger.stored = await scenario.read();
  ledger.notePlanted();
  const isExact = (chain: string[]) => results.filter((duty) => chain.includes(duty)).join() === chain.join();
  const hasPassed = plan.isStrict ? chainsOf(plan).every(isExact) : results.length > 0;
  const end = { began: Date.now(), ended: Infinity };
  void pause(0).then(() => (end.ended = Date.now()));
  return { test: scenario, ledger, hasPassed, end };
}

function problemAt(ledger: Ledger): number {
  const isWork = (name: string) => name === 'produce' || name === 'offsetCommit';
  return ledger.acts.find(({ name, error }) => isWork(name) && error !== null)?.ended ?? Infinity;
}

function givesUp({ plan, ledger }: WatchedTest): boolean {
  const progress = ledger.all('produce', { error: null }).at(-1)?.began ?? 0;
  const hastyAt = plan.isHasty ? problemAt(ledger) + GIVES_UP_MS.hasty : Infinity;
  return Date.now() > Math.min(hastyAt, progress + GIVES_UP_MS.patient);
}
