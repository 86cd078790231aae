/**
 * How fast are the brokers with Kafka's Java client, in their first round and once their figures have stopped rising?
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Figure } from '../report/figure.ts';
import { notInstalled } from '../peers/availability.ts';
import type { Settings } from '../settings.ts';
import {
  createTopic,
  deleteTopic,
  HOW_TO_GET_KAFKA,
  jarsOf,
  KAFKA_AND_CONCLAVE,
  withContenders,
  type Brokers,
} from './contenders.ts';
import { startJavaClient, type JavaClient, type Round } from './java-client.ts';
import { figuresOfLoad, isWarm, warmingFigures, type Load, type Measured } from './warm-figures.ts';

const FULL = { clientRounds: 2, maxRounds: 12, runMs: 1_500, messages: 100_000, settleMs: 15_000 } as const;
/** A quick run is too short to warm anything up. It only shows that the loads run. */
const QUICK = { clientRounds: 1, maxRounds: 2, runMs: 300, messages: 10_000, settleMs: 0 } as const;
const WIDE_PARTITIONS = 600;

/** It runs only the offset commits, which Kafka does not sync either. */
const UNSYNCED = "Conclave with durability 'os'";

const NARROW: readonly Load[] = [
  { work: 'produce 1 KiB', method: 'produce', topic: 'bulk', goal: 1.2 },
  { work: 'consume 1 KiB', method: 'consume', topic: 'bulk', goal: 0.5 },
  { work: 'consume 1 KiB through a share group', method: 'share', topic: 'bulk', goal: 1 },
  { work: 'one message in flight', method: 'sendOne', topic: 'narrow', goal: 1.3 },
  { work: 'producer to consumer, 3 partitions', method: 'passOn', topic: 'narrow', goal: 1.2 },
  { work: 'offset commits', method: 'commit', topic: 'narrow', goal: 0.6 },
  { work: 'transactions', method: 'transact', topic: 'narrow', goal: 3.5 },
];
const PRODUCING: readonly Load[] = [
  { work: 'only produce 1 KiB', method: 'produce', topic: 'narrow', goal: 1 },
  { work: 'only produce JSON with lz4', method: 'produceLz4', topic: 'narrow', goal: 0.6 },
  { work: 'only produce JSON with zstd', method: 'produceZstd', topic: 'narrow', goal: 0.6 },
];
const WIDE: Load = { work: 'producer to consumer, 600 partitions', method: 'passOn', topic: 'wide', goal: 1.5 };

export async function measureWarmKafka(settings: Settings): Promise<Figure[]> {
  const jars = jarsOf(settings);
  if (jars === null) return [notInstalled('a warm Apache Kafka', HOW_TO_GET_KAFKA)];
  const size = settings.quick ? QUICK : FULL;
  const maxRounds = settings.warmRounds ?? size.maxRounds;
  using client = startJavaClient(jars, size);
  // The client has a JVM too. Its own warming would count against the first contender.
  await withContenders(['Conclave in memory'], null, async (contenders) => {
    for (const brokers of contenders) await createTopic(brokers, 'narrow');
    await untilWarm(client, contenders, NARROW, size.clientRounds);
  });
  const figures = await withContenders([...KAFKA_AND_CONCLAVE, UNSYNCED], jars, async (contenders) => {
    for (const brokers of contenders) await createTopic(brokers, 'narrow');
    const narrow = await untilWarm(client, contenders, NARROW, maxRounds);
    // This load comes last, since its idle partitions would slow all other loads of Apache Kafka.
    const withAllLoads = contenders.filter(takesAllLoads);
    for (const brokers of withAllLoads) await createTopic(brokers, WIDE.topic, WIDE_PARTITIONS);
    // Apache Kafka reports the partitions as in sync before it has made their logs.
    await sleep(size.settleMs);
    const wide = await untilWarm(client, withAllLoads, [WIDE], maxRounds);
    return [
      ...[...narrow, ...wide].flatMap(figuresOfLoad),
      ...warmingFigures(narrow.filter(({ load }) => load.method !== 'share')),
    ];
  });
  return settings.quick ? figures.map(({ goal: _, ...figure }) => figure) : figures;
}

/** Alone, and into a topic that stays. Between the other loads, Apache Kafka's rate does not level off. */
export async function measureWarmProducing(settings: Settings): Promise<Figure[]> {
  const jars = jarsOf(settings);
  if (jars === null) return [notInstalled('a warm Apache Kafka', HOW_TO_GET_KAFKA)];
  const size = settings.quick ? QUICK : FULL;
  using client = startJavaClient(jars, size);
  const produce = (rounds: number) => async (contenders: readonly Brokers[]) => {
    for (const brokers of contenders) await createTopic(brokers, 'narrow');
    return untilWarm(client, contenders, PRODUCING, rounds);
  };
  await withContenders(['Conclave on disk'], null, produce(size.clientRounds));
  const rounds = settings.warmRounds ?? size.maxRounds;
  const measured = await withContenders(['Apache Kafka', 'Conclave on disk'], jars, produce(rounds));
  const figures = [...measured.flatMap(figuresOfLoad), ...warmingFigures(measured)];
  // The charts are those of `measureWarmKafka`.
  return figures.map(({ bar: _bar, line: _line, goal, ...figure }) =>
    settings.quick ? figure : { ...figure, ...(goal && { goal }) },
  );
}

function takesAllLoads({ name }: Brokers): boolean {
  return name !== UNSYNCED;
}

async function untilWarm(
  client: JavaClient,
  contenders: readonly Brokers[],
  loads: readonly Load[],
  maxRounds: number,
): Promise<Measured[]> {
  const sides = contenders.map((brokers) => {
    const own = loads.filter(({ method }) => method === 'commit' || takesAllLoads(brokers));
    return { brokers, series: new Map(own.map((load) => [load, [] as Round[]])) };
  });
  const isDone = (): boolean =>
    sides.every(({ brokers, series }) => !takesAllLoads(brokers) || isWarm([...series.values()]));
  for (let round = 0; round < maxRounds && !isDone(); round += 1) {
    // Each round has a new topic for its 100 MB, which would not all fit into memory.
    const bulk = `bulk-${round}`;
    for (const { brokers, series } of sides) {
      const hasBulk = series.keys().some(({ topic }) => topic === 'bulk');
      if (hasBulk) await createTopic(brokers, bulk);
      for (const [{ method, topic }, rounds] of series)
        rounds.push(await client.run(method, brokers, topic === 'bulk' ? bulk : topic));
      if (hasBulk) await deleteTopic(brokers, bulk);
    }
  }
  return loads.map((load) => ({
    load,
    sides: sides.flatMap(({ brokers: { name }, series }) => {
      const rounds = series.get(load);
      return rounds === undefined ? [] : { name, rounds };
    }),
  }));
}
