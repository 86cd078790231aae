/** What the rounds of the warm loads show: whether a side is warm, its rates and ratios, and the goals. Pure. */
import { must } from '../../src/base/errors/assert.ts';
import { median, quantity, type Figure } from '../report/figure.ts';
import { isReference, type ContenderName } from './contenders.ts';
import type { Method, Round } from './java-client.ts';

const WARM_ROUNDS = 3;
const MAX_RISE = 1.05;
/**
 * The lowest ratio of recent to earlier rates that counts as warm. A larger drop shows that the machine has slowed
 * down, which can hide a rise.
 */
const MIN_RISE = 0.9;
const MB_A_MESSAGE = 1_024 / 1e6;

export interface Load {
  readonly work: string;
  readonly method: Method;
  readonly topic: 'bulk' | 'narrow' | 'wide';
  /** The goal, as a multiple of a warm Apache Kafka on disk. */
  readonly goal: number;
}

interface Side {
  readonly name: ContenderName;
  readonly rounds: readonly Round[];
}

export interface Measured {
  readonly load: Load;
  /** The measured sides, Apache Kafka first. */
  readonly sides: readonly Side[];
}

const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);
const warmOf = ({ rounds }: Side, member: keyof Round = 'rate'): number =>
  median(rounds.slice(-WARM_ROUNDS).map((round) => round[member]));
const coldOf = ({ rounds }: Side): number => must(rounds[0], 'the first round').rate;
const kafkaOf = ({ sides }: Measured): Side => must(sides[0], 'Apache Kafka');

/**
 * Whether a side has warmed up. `series` has the rounds of each load. Single loads are too noisy, so their mean rise
 * counts.
 */
export function isWarm(series: readonly (readonly Pick<Round, 'rate'>[])[]): boolean {
  const rises = series.map((rounds) => {
    const rates = rounds.map(({ rate }) => rate);
    if (rates.length < 2 * WARM_ROUNDS) return Number.POSITIVE_INFINITY;
    return median(rates.slice(-WARM_ROUNDS)) / median(rates.slice(-2 * WARM_ROUNDS, -WARM_ROUNDS));
  });
  const rise = geometricMean(rises);
  return rise >= MIN_RISE && rise <= MAX_RISE;
}

export function figuresOfLoad(measured: Measured): Figure[] {
  const { load, sides } = measured;
  return sides.flatMap((side) =>
    side === kafkaOf(measured) ? rateOf(load, side) : [rateOf(load, side), ratioOf(measured, side)],
  );
}

function rateOf({ work, topic }: Load, side: Side): Figure {
  const [unit, scale] = topic === 'bulk' ? (['MB/s', MB_A_MESSAGE] as const) : (['ops/s', 1] as const);
  const wakeUps = warmOf(side, 'wakeUps');
  const cpu = `CPU ${quantity(warmOf(side, 'cpuUs'), 'µs')}${wakeUps >= 1 ? ` and ${wakeUps.toFixed(1)} wake-ups` : ''} each`;
  return {
    name: `Java client, ${work}: ${side.name}`,
    value: scale * warmOf(side),
    unit,
    repeats: side.rounds.slice(-WARM_ROUNDS).map(({ rate }) => scale * rate),
    isReference: isReference(side.name),
    note: `${cpu}; ${quantity(scale * coldOf(side), unit)} in the first of ${side.rounds.length} rounds`,
  };
}

function ratioOf(measured: Measured, side: Side): Figure {
  const { work, goal } = measured.load;
  const kafka = kafkaOf(measured);
  const bar = { chart: 'kafka-warm', group: work, series: side.name } as const;
  const ratio: Figure = {
    name: `Java client, ${work}: ${side.name}, times a warm Apache Kafka`,
    value: warmOf(side) / warmOf(kafka),
    unit: 'x',
    bar,
    note: `${quantity(coldOf(side) / coldOf(kafka), 'x')} in the first round`,
  };
  return side.name === 'Conclave on disk' ? { ...ratio, goal: { atLeast: goal } } : ratio;
}

/** One figure for each side that has run all of these loads. Its line shows every round. */
export function warmingFigures(all: readonly Measured[]): Figure[] {
  const first = must(all[0], 'a load');
  // With Apache Kafka last, the other sides have the same colours as their bars.
  return [...first.sides.slice(1), kafkaOf(first)].flatMap(({ name, rounds }): Figure[] => {
    const series = all.flatMap((measured) => {
      const own = measured.sides.filter((side) => side.name === name);
      return own.map((side) => side.rounds.map(({ rate }) => ({ rate: rate / warmOf(kafkaOf(measured)) })));
    });
    if (series.length < all.length) return [];
    const values = rounds.map((_, round) => geometricMean(series.map((each) => must(each[round], 'a round').rate)));
    return [
      {
        name: `Java client, mean of the loads with 3 partitions: ${name}, warm against its first round`,
        value: median(values.slice(-WARM_ROUNDS)) / must(values[0], 'the first round'),
        unit: 'x',
        line: { chart: 'kafka-warming', series: name, values },
        note: `${isWarm(series) ? 'warm' : 'not yet warm'} after ${rounds.length} rounds`,
      },
    ];
  });
}
