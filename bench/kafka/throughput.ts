/**
 * Producing and consuming with librdkafka, through kcat. In turn, each contender gets the same messages in a new topic,
 * and they are read back from it.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { median, quantity, type Figure } from '../report/figure.ts';
import { createTopic, deleteTopic, isReference, type Brokers, type ContenderName } from './contenders.ts';
import { consume, produce, writeMessages, type Run } from './kcat.ts';

/** Conclave's rates on disk and in memory, and its CPU time, as multiples of those of Apache Kafka on disk. */
interface Goals {
  readonly onDisk: number;
  readonly inMemory: number;
  readonly cpu?: number;
}

interface Load {
  readonly messageBytes: number;
  /**
   * The bytes of all messages, as a multiple of `megabytes`. Small messages take as long as ten times as many bytes in
   * large ones.
   */
  readonly share: number;
  readonly acks: 'all' | '1';
  readonly goals: Goals;
}

const LOADS: readonly Load[] = [
  { messageBytes: 1_024, share: 1, acks: 'all', goals: { onDisk: 0.7, inMemory: 0.8 } },
  { messageBytes: 1_024, share: 1, acks: '1', goals: { onDisk: 0.7, inMemory: 0.8 } },
  { messageBytes: 100, share: 0.4, acks: 'all', goals: { onDisk: 0.8, inMemory: 1, cpu: 1 } },
  { messageBytes: 100, share: 0.4, acks: '1', goals: { onDisk: 0.8, inMemory: 1, cpu: 1 } },
];
const CONSUMING: Goals = { onDisk: 0.5, inMemory: 0.4 };

type Runs = Map<ContenderName, Run[]>;

export interface ThroughputOptions {
  readonly kcat: string;
  readonly folder: string;
  readonly megabytes: number;
  readonly rounds: number;
  readonly warmUpRounds: number;
}

export async function measureThroughput(contenders: readonly Brokers[], options: ThroughputOptions): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const [place, { messageBytes, share, acks, goals }] of LOADS.entries()) {
    const input = join(options.folder, 'messages');
    const count = writeMessages(input, messageBytes, share * options.megabytes * 1e6);
    const produced: Runs = new Map();
    const consumed: Runs = new Map();
    // All programs compile code that runs often, so the very first load needs a longer warm-up.
    const warmUpRounds = place === 0 ? options.warmUpRounds : 1;
    for (let round = -warmUpRounds; round < options.rounds; round += 1) {
      for (const brokers of contenders) {
        const topic = `load-${place}-${round + warmUpRounds}`;
        await createTopic(brokers, topic);
        const load = { kcat: options.kcat, topic, count, messageBytes, clients: 1 };
        const written = await produce(brokers, load, input, acks);
        if (round >= 0) produced.getOrInsert(brokers.name, []).push(written);
        // For reading, it makes no difference with which acks the messages were written.
        if (acks === 'all') {
          const read = await consume(brokers, load);
          if (round >= 0) consumed.getOrInsert(brokers.name, []).push(read);
        }
        await deleteTopic(brokers, topic);
      }
    }
    rmSync(input);
    figures.push(...figuresOf(`produce ${messageBytes} bytes, acks=${acks}`, produced, goals));
    if (consumed.size > 0) figures.push(...figuresOf(`consume ${messageBytes} bytes`, consumed, CONSUMING));
  }
  return figures;
}

function figuresOf(work: string, runs: Runs, { onDisk, inMemory, cpu }: Goals): Figure[] {
  const rates = [...runs].map(([name, of]): Figure => {
    const repeats = of.map(({ megabytesPerSecond }) => megabytesPerSecond);
    const cpuMs = median(of.map(({ cpuMsPerGigabyte }) => cpuMsPerGigabyte));
    const note = `CPU of the brokers ${quantity(cpuMs, 'ms')} a GB`;
    return {
      name: `${work}: ${name}`,
      value: median(repeats),
      unit: 'MB/s',
      repeats,
      isReference: isReference(name),
      note,
    };
  });
  const kafka = runs.get('Apache Kafka');
  if (kafka === undefined) return rates;
  const ratio = (name: ContenderName, pick: (run: Run) => number): Pick<Figure, 'value' | 'repeats' | 'unit'> => {
    const repeats = (runs.get(name) ?? []).map((run, turn) => pick(run) / pick(kafka[turn] ?? run));
    return { value: median(repeats), repeats, unit: 'x' };
  };
  const rate = ({ megabytesPerSecond }: Run): number => megabytesPerSecond;
  const cost = ({ cpuMsPerGigabyte }: Run): number => cpuMsPerGigabyte;
  const onDiskName = 'Conclave on disk';
  return [
    ...rates,
    { name: `${work}: on disk, times Apache Kafka`, ...ratio(onDiskName, rate), goal: { atLeast: onDisk }, note: '' },
    {
      name: `${work}: in memory, times Apache Kafka`,
      ...ratio('Conclave in memory', rate),
      goal: { atLeast: inMemory },
      note: '',
    },
    {
      name: `${work}: CPU of the brokers on disk, times Apache Kafka`,
      ...ratio(onDiskName, cost),
      ...(cpu === undefined ? {} : { goal: { atMost: cpu } }),
      note: '',
    },
  ];
}
