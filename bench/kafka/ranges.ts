/**
 * How producing and consuming with librdkafka change with the size of messages, the number of partitions, and the
 * number of clients. Each figure is a point of a chart.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ChartName } from '../report/chart-list.ts';
import { median, type Figure } from '../report/figure.ts';
import { findProgram, notInstalled } from '../peers/availability.ts';
import type { Settings } from '../settings.ts';
import {
  createTopic,
  deleteTopic,
  isReference,
  jarsOf,
  KAFKA_AND_CONCLAVE,
  withContenders,
  type Brokers,
  type ContenderName,
} from './contenders.ts';
import { consume, produce, writeMessages, type KcatLoad } from './kcat.ts';

interface Point {
  readonly chart: ChartName;
  /** The point's position on the horizontal axis. */
  readonly at: number;
  readonly messageBytes: number;
  readonly partitions: number;
  readonly clients: number;
  readonly work: 'produce' | 'consume';
}

const USUAL = { messageBytes: 1_024, partitions: 3, clients: 1 } as const;
const POINTS: readonly Point[] = [
  ...[100, 1_024, 10_240, 102_400].map((at) => {
    return { ...USUAL, chart: 'kafka-by-size', at, messageBytes: at, work: 'produce' } as const;
  }),
  ...[1, 10, 100].map((at) => {
    return { ...USUAL, chart: 'kafka-by-partitions', at, partitions: at, work: 'produce' } as const;
  }),
  ...[1, 2, 4, 8].map((at) => ({ ...USUAL, chart: 'kafka-by-producers', at, clients: at, work: 'produce' }) as const),
  ...[1, 2, 4, 8].map((at) => ({ ...USUAL, chart: 'kafka-by-consumers', at, clients: at, work: 'consume' }) as const),
];
const MEGABYTES = 60;
/** Small messages take longer for each byte. */
const MIN_BYTES_FOR_ALL = 1_000;
const ROUNDS = 3;

export async function measureKafkaRanges(settings: Settings): Promise<Figure[]> {
  const kcat = findProgram('kcat');
  if (kcat === null) return [notInstalled('librdkafka', 'apt-get install kcat')];
  return withContenders(KAFKA_AND_CONCLAVE, jarsOf(settings), async (contenders, folder) => {
    // The first points would otherwise include the compilation of code that runs often.
    await measurePoint(contenders, { ...USUAL, chart: 'kafka-by-size', at: 0, work: 'consume' }, { kcat, folder });
    const figures: Figure[] = [];
    for (const point of POINTS) figures.push(...(await measurePoint(contenders, point, { kcat, folder })));
    return figures;
  });
}

async function measurePoint(
  contenders: readonly Brokers[],
  point: Point,
  { kcat, folder }: { readonly kcat: string; readonly folder: string },
): Promise<Figure[]> {
  const { chart, at, messageBytes, partitions, clients, work } = point;
  const input = join(folder, 'messages');
  const bytes = (MEGABYTES * 1e6 * Math.min(1, messageBytes / MIN_BYTES_FOR_ALL)) / clients;
  const count = writeMessages(input, messageBytes, work === 'consume' ? bytes * clients : bytes);
  const rates = new Map<ContenderName, number[]>();
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const brokers of contenders) {
      const topic = `${chart}-${at}-${round}`;
      await createTopic(brokers, topic, partitions);
      const load: KcatLoad = { kcat, topic, count, messageBytes, clients };
      const written = await produce(brokers, work === 'consume' ? { ...load, clients: 1 } : load, input, 'all');
      const { megabytesPerSecond } = work === 'consume' ? await consume(brokers, load) : written;
      rates.getOrInsert(brokers.name, []).push(megabytesPerSecond);
      await deleteTopic(brokers, topic);
    }
  }
  rmSync(input);
  const conditions = `${messageBytes} bytes, ${partitions} partitions, ${clients} clients`;
  return Array.from(rates, ([series, repeats]) => ({
    name: `${work}, ${conditions}: ${series}`,
    value: median(repeats),
    unit: 'MB/s',
    repeats,
    isReference: isReference(series),
    chart: { chart, series, at },
    note: '',
  }));
}
