/** How fast are the brokers with Kafka's Java client, in their first round and once their figures have stopped rising? */
import { must } from '../../src/assert.js';
import { median, quantity, type Figure } from '../figure.js';
import { createTopic, deleteTopic, type Brokers } from './contenders.js';
import { startJavaClient, type JavaClient, type Method, type Round } from './java-client.js';

const WARM_ROUNDS = 3;
const MAX_ROUNDS = 12;
const MAX_RISE = 1.05;
const MB_A_MESSAGE = 1_024 / 1e6;
const WIDE_PARTITIONS = 600;

interface Load {
  readonly work: string;
  readonly method: Method;
  readonly topic: 'bulk' | 'narrow' | 'wide';
  /** Times a warm Apache Kafka, on disk. */
  readonly goal: number;
}

const NARROW: readonly Load[] = [
  { work: 'produce 1 KiB', method: 'produce', topic: 'bulk', goal: 2.5 },
  { work: 'consume 1 KiB', method: 'consume', topic: 'bulk', goal: 1.2 },
  { work: 'one message in flight', method: 'sendOne', topic: 'narrow', goal: 2.5 },
  { work: 'producer to consumer, 3 partitions', method: 'passOn', topic: 'narrow', goal: 2 },
  { work: 'offset commits', method: 'commit', topic: 'narrow', goal: 1.2 },
  { work: 'transactions', method: 'transact', topic: 'narrow', goal: 10 },
];
const WIDE: Load = { work: 'producer to consumer, 600 partitions', method: 'passOn', topic: 'wide', goal: 1.5 };

/** For each load, the rounds so far. */
type Series = readonly (readonly Pick<Round, 'rate'>[])[];

/** Single loads are too noisy to tell, so this is the geometric mean of their rises. */
export function isWarm(series: Series): boolean {
  const logarithms = series.map((rounds) => {
    const rates = rounds.map(({ rate }) => rate);
    if (rates.length < 2 * WARM_ROUNDS) return Number.POSITIVE_INFINITY;
    return Math.log(median(rates.slice(-WARM_ROUNDS)) / median(rates.slice(-2 * WARM_ROUNDS, -WARM_ROUNDS)));
  });
  return logarithms.reduce((sum, each) => sum + each) / series.length <= Math.log(MAX_RISE);
}

/** `contenders` have not been used yet, and begin with Apache Kafka. */
export async function measureWarm(contenders: readonly Brokers[], jars: string): Promise<Figure[]> {
  using client = startJavaClient(jars);
  for (const brokers of contenders) await createTopic(brokers, 'narrow');
  const figures = await untilWarm(client, contenders, NARROW);
  // Its idle partitions would slow all other loads of Apache Kafka.
  for (const brokers of contenders) await createTopic(brokers, WIDE.topic, WIDE_PARTITIONS);
  return [...figures, ...(await untilWarm(client, contenders, [WIDE]))];
}

async function untilWarm(
  client: JavaClient,
  contenders: readonly Brokers[],
  loads: readonly Load[],
): Promise<Figure[]> {
  const sides = contenders.map((brokers) => ({ brokers, series: loads.map((): Round[] => []) }));
  for (let round = 0; round < MAX_ROUNDS && !sides.every(({ series }) => isWarm(series)); round += 1) {
    // Each round has a new topic for its 100 MB, which would not all fit into memory.
    const bulk = loads.some(({ topic }) => topic === 'bulk') ? `bulk-${round}` : null;
    for (const { brokers, series } of sides) {
      if (bulk !== null) await createTopic(brokers, bulk);
      for (const [place, { method, topic }] of loads.entries())
        series[place]?.push(await client.run(method, brokers, topic === 'bulk' ? must(bulk, 'its name') : topic));
      if (bulk !== null) await deleteTopic(brokers, bulk);
    }
  }
  return loads.flatMap((load, place) => {
    const all = sides.map(({ brokers, series }) => ({ name: brokers.name, rounds: series[place] ?? [] }));
    const kafka = must(all[0], 'Apache Kafka');
    return all.flatMap((side) => [rateOf(load, side), ...(side === kafka ? [] : [ratioOf(load, side, kafka)])]);
  });
}

interface Side {
  readonly name: Brokers['name'];
  readonly rounds: readonly Round[];
}

const warmOf = ({ rounds }: Side, member: keyof Round): number =>
  median(rounds.slice(-WARM_ROUNDS).map((round) => round[member]));
const coldOf = ({ rounds }: Side): number => must(rounds[0], 'the first round').rate;

function rateOf({ work, topic }: Load, side: Side): Figure {
  const [unit, scale] = topic === 'bulk' ? (['MB/s', MB_A_MESSAGE] as const) : (['ops/s', 1] as const);
  const cpu = `CPU ${quantity(warmOf(side, 'cpuUs'), 'µs')} each`;
  return {
    name: `Java client, ${work}: ${side.name}`,
    value: scale * warmOf(side, 'rate'),
    unit,
    repeats: side.rounds.slice(-WARM_ROUNDS).map(({ rate }) => scale * rate),
    note: `${cpu}; ${quantity(scale * coldOf(side), unit)} in the first of ${side.rounds.length} rounds`,
  };
}

function ratioOf({ work, goal }: Load, side: Side, kafka: Side): Figure {
  return {
    name: `Java client, ${work}: ${side.name}, times a warm Apache Kafka`,
    value: warmOf(side, 'rate') / warmOf(kafka, 'rate'),
    unit: 'x',
    ...(side.name === 'Conclave on disk' && { goal: { atLeast: goal } }),
    note: `${quantity(coldOf(side) / coldOf(kafka), 'x')} in the first round`,
  };
}
