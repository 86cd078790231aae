/**
 * Compares one row of two builds. A figure is taken over all calls of all runs, since the median of the runs would miss
 * a stall in a few of them. The single runs only show whether its change is more than noise. Pure.
 */
import type { Change } from '../report/compare.ts';
import { sum } from '../report/figure.ts';
import { nameOf } from './measurement.ts';
import type { Measurement, Throughput } from './types.ts';

export interface Method {
  readonly thresholdPercent: number;
  /** Whether the builds ran in turns, so that a drift of the machine affects both runs of a pair alike. */
  readonly isPaired: boolean;
}

interface Metric {
  readonly suffix: string;
  readonly unit: Change['unit'];
  readonly valueOf: (side: Throughput) => number;
  /** Whether the runs confirm that the first side is the worse one. */
  readonly isConfirmed: (worse: Throughput, better: Throughput, method: Method) => boolean;
}

const AGREEING_SHARE = 0.8;
/** Equal builds exceed this score of the paired differences about once in a hundred comparisons. */
const SIGNIFICANT_SCORE = 2.3;
/** A call has stalled if it took this many times as long as every call of the other build. */
const STALL_FACTOR = 2;
/** Stalls of this total length confirm another change, or count alone. A busy machine causes shorter ones. */
const STALLS_MS = { confirming: 400, alone: 1_000 };

const RATE: Metric = {
  suffix: '',
  unit: 'ops/s',
  valueOf: (side) => side.overallPerSecond ?? side.operationsPerSecond,
  isConfirmed: (worse, better, { isPaired }) =>
    stalledMs(worse, better) >= STALLS_MS.confirming ||
    (isPaired ? isHigherInPairs : isAlwaysHigher)(better.repeats, worse.repeats),
};

const LONGEST: Metric = {
  suffix: ': max',
  unit: 'ms',
  valueOf: ({ latency }) => (latency?.longestUs ?? Number.NaN) / 1000,
  isConfirmed: (worse, better) => stalledMs(worse, better) >= STALLS_MS.alone,
};

/** Beyond the capacity of both builds, this count magnifies the noise of the rate. So the rate decides there. */
const DROPPED: Metric = {
  suffix: ': dropped',
  unit: 'calls',
  valueOf: ({ schedule }) => schedule?.dropped ?? 0,
  isConfirmed: (_, better) => better.schedule?.dropped === 0,
};

function percentile(name: 'p50' | 'p99'): Metric {
  const runsOf = ({ latencyRepeats = [] }: Throughput): number[] => latencyRepeats.map((run) => run[`${name}Us`]);
  return {
    suffix: `: ${name}`,
    unit: 'ms',
    valueOf: ({ latency }) => (latency?.[`${name}Us`] ?? Number.NaN) / 1000,
    isConfirmed(worse, better, { isPaired, thresholdPercent }) {
      if (stalledMs(worse, better) >= STALLS_MS.confirming) return true;
      if (isPaired) return isHigherInPairs(runsOf(worse), runsOf(better));
      // The p99 rests on few calls, so a few runs often lie apart by chance.
      return isAlwaysHigher(runsOf(worse), runsOf(better), name === 'p99' ? 1 + thresholdPercent / 100 : 1);
    },
  };
}

/** Returns the row's main figure, and each further one that has a verdict. */
export function compareRow(before: Throughput, now: Measurement, method: Method): Change[] {
  const metrics =
    now.rate === undefined ? [RATE, LONGEST] : [percentile('p99'), percentile('p50'), RATE, LONGEST, DROPPED];
  const changes = metrics.map((metric) => changeOf(metric, before, now, method));
  // Failed and dropped calls have no latency, so losing the slowest calls looks like a gain. So does losing a node.
  const isGainDoubtful =
    before.failed + now.failed > 0 ||
    (before.problems ?? now.problems) !== undefined ||
    DROPPED.valueOf(now) > DROPPED.valueOf(before) ||
    changes.some(({ verdict }) => verdict === 'worse');
  return changes
    .map((change): Change => (isGainDoubtful && change.verdict === 'better' ? { ...change, verdict: '' } : change))
    .filter(({ verdict }, position) => position === 0 || verdict !== '');
}

function changeOf(metric: Metric, before: Throughput, now: Measurement, method: Method): Change {
  const was = metric.valueOf(before);
  const is = metric.valueOf(now);
  const changePercent = (is / was - 1) * 100;
  const lossPercent = metric === RATE ? -changePercent : changePercent;
  const isWorse = lossPercent > method.thresholdPercent && metric.isConfirmed(now, before, method);
  const isBetter = -lossPercent > method.thresholdPercent && metric.isConfirmed(before, now, method);
  const finite = (value: number): number | null => (Number.isFinite(value) ? value : null);
  return {
    question: '',
    name: nameOf(now) + metric.suffix,
    unit: metric.unit,
    before: finite(was),
    now: finite(is),
    changePercent: finite(changePercent),
    verdict: isWorse ? 'worse' : isBetter ? 'better' : '',
  };
}

/** Most pairs agree, or the large differences do. The score is that of a permutation test on the pairs' signs. */
function isHigherInPairs(values: readonly number[], others: readonly number[]): boolean {
  const differences = values.map((value, run) => Math.log(value / (others[run] ?? value)));
  const agreeing = differences.filter((difference) => difference > 0).length;
  const score = sum(differences) / Math.hypot(...differences);
  return agreeing / differences.length >= AGREEING_SHARE || score >= SIGNIFICANT_SCORE;
}

function isAlwaysHigher(values: readonly number[], others: readonly number[], factor = 1): boolean {
  return Math.min(...values) > factor * Math.max(...others);
}

/** The sum of the longest stall of each run. */
function stalledMs({ latencyRepeats = [] }: Throughput, other: Throughput): number {
  const longestMs = latencyRepeats.map(({ longestUs }) => longestUs / 1000);
  return sum(longestMs.filter((ms) => ms > STALL_FACTOR * LONGEST.valueOf(other)));
}
