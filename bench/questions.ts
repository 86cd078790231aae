/**
 * All benchmarks ("questions" on the command line), in the order in which they run, and how long each usually takes.
 */
import { measureBatches } from './batches.ts';
import { measureClients } from './clients.ts';
import { measureDurability } from './durability.ts';
import { measureFailover } from './failover.ts';
import { measureFencing } from './fencing.ts';
import type { Figure } from './report/figure.ts';
import { measureFloor } from './floor.ts';
import { measureInterfaces } from './interfaces.ts';
import { measureServed } from './served.ts';
import { measureCycle } from './kafka/cycle.ts';
import { measureBrokerFailover } from './kafka/failover.ts';
import { measureFreshStart } from './kafka/fresh-start.ts';
import { measureKafka } from './kafka/question.ts';
import { measureKafkaRanges } from './kafka/ranges.ts';
import { measureWarmKafka, measureWarmProducing } from './kafka/warm.ts';
import { measureNodes } from './nodes.ts';
import { measureOpenLoop } from './open-loop.ts';
import { measureOperations } from './operations.ts';
import { measureEtcd } from './peers/etcd.ts';
import { measureMillionPartitions } from './million-partitions.ts';
import { measureMillionRecords } from './million-records.ts';
import { measureStoreInEtcd } from './peers/store-in-etcd.ts';
import { measurePage } from './page.ts';
import { measureRaftLibraries } from './peers/raft-libraries.ts';
import { measureRecovery } from './recovery.ts';
import { UsageError, type Settings } from './settings.ts';
import { measureSnapshot } from './snapshot.ts';
import { measureStart } from './start.ts';
import { measureStateMachine } from './state-machine.ts';
import { measureStateSize } from './state-size.ts';
import { measureView } from './view.ts';
import { measureWatch } from './watch.ts';

const OPTIONAL_FLAGS = {
  charts: '--charts',
  checkout: '--checkout',
  kafkaJars: '--kafka-jars',
  warmRounds: '--warm-rounds',
};

export interface Question {
  readonly name: string;
  readonly measure: (settings: Settings) => Promise<Figure[]>;
  readonly seconds: number;
  /** Null if the benchmark has no goal and is not part of a quick run. */
  readonly quickSeconds: number | null;
  /** The name of a benchmark that includes this one in `--only`, unless the run is quick. */
  readonly partOf?: string;
  /** The settings that only some questions use, and this one does. */
  readonly uses?: readonly (keyof typeof OPTIONAL_FLAGS)[];
}

export const questions: readonly Question[] = [
  { name: 'start', measure: measureStart, seconds: 12, quickSeconds: 3 },
  { name: 'floor', measure: measureFloor, seconds: 25, quickSeconds: null },
  { name: 'clients', measure: measureClients, seconds: 90, quickSeconds: 40, uses: ['charts'] },
  { name: 'operations', measure: measureOperations, seconds: 100, quickSeconds: 28 },
  { name: 'durability', measure: measureDurability, seconds: 80, quickSeconds: 28 },
  { name: 'failover', measure: measureFailover, seconds: 66, quickSeconds: 12 },
  { name: 'nodes', measure: measureNodes, seconds: 45, quickSeconds: null, uses: ['charts'] },
  { name: 'open-loop', measure: measureOpenLoop, seconds: 38, quickSeconds: null, uses: ['charts'] },
  { name: 'batches', measure: measureBatches, seconds: 12, quickSeconds: null },
  { name: 'snapshot', measure: measureSnapshot, seconds: 25, quickSeconds: null },
  { name: 'recovery', measure: measureRecovery, seconds: 25, quickSeconds: null },
  { name: 'state-machine', measure: measureStateMachine, seconds: 20, quickSeconds: null },
  { name: 'state-size', measure: measureStateSize, seconds: 40, quickSeconds: 5, uses: ['charts'] },
  { name: 'fencing', measure: measureFencing, seconds: 15, quickSeconds: 6 },
  { name: 'million-partitions', measure: measureMillionPartitions, seconds: 40, quickSeconds: null },
  { name: 'million-records', measure: measureMillionRecords, seconds: 60, quickSeconds: null },
  { name: 'watch', measure: measureWatch, seconds: 27, quickSeconds: null },
  { name: 'view', measure: measureView, seconds: 28, quickSeconds: 16 },
  { name: 'page', measure: measurePage, seconds: 42, quickSeconds: null },
  { name: 'interfaces', measure: measureInterfaces, seconds: 60, quickSeconds: null },
  { name: 'served', measure: measureServed, seconds: 130, quickSeconds: null },
  { name: 'etcd', measure: measureEtcd, seconds: 260, quickSeconds: 60, uses: ['charts'] },
  { name: 'store-in-etcd', measure: measureStoreInEtcd, seconds: 90, quickSeconds: 55 },
  {
    name: 'kafka-cycle',
    measure: measureCycle,
    seconds: 260,
    quickSeconds: null,
    partOf: 'kafka',
    uses: ['kafkaJars'],
  },
  {
    name: 'kafka-warm',
    measure: measureWarmKafka,
    seconds: 660,
    quickSeconds: null,
    partOf: 'kafka',
    uses: ['charts', 'kafkaJars', 'warmRounds'],
  },
  {
    name: 'kafka-produce',
    measure: measureWarmProducing,
    seconds: 200,
    quickSeconds: null,
    partOf: 'kafka',
    uses: ['kafkaJars', 'warmRounds'],
  },
  { name: 'kafka', measure: measureKafka, seconds: 355, quickSeconds: null, uses: ['kafkaJars'] },
  {
    name: 'kafka-start',
    measure: measureFreshStart,
    seconds: 45,
    quickSeconds: null,
    partOf: 'kafka',
    uses: ['checkout'],
  },
  { name: 'kafka-failover', measure: measureBrokerFailover, seconds: 50, quickSeconds: null, partOf: 'kafka' },
  {
    name: 'kafka-ranges',
    measure: measureKafkaRanges,
    seconds: 220,
    quickSeconds: null,
    uses: ['charts', 'kafkaJars'],
  },
  { name: 'raft-libraries', measure: measureRaftLibraries, seconds: 390, quickSeconds: null },
];

/** A quick run leaves out benchmarks without a goal, unless they are named. */
export function questionsFor({ only, quick }: Pick<Settings, 'only' | 'quick'>): readonly Question[] {
  if (only === null) return questions.filter(({ quickSeconds }) => !quick || quickSeconds !== null);
  return questions.filter(({ name, partOf = name }) => only.includes(name) || (!quick && only.includes(partOf)));
}

/** Throws a `UsageError` for a flag that none of the asked questions uses. */
export function refuseUnusedFlags(asked: readonly Question[], settings: Settings): void {
  for (const setting of Object.keys(OPTIONAL_FLAGS) as (keyof typeof OPTIONAL_FLAGS)[]) {
    const isUser = ({ uses = [] }: Question): boolean => uses.includes(setting);
    if ((settings[setting] ?? null) === null || asked.some(isUser)) continue;
    const users = questions.filter(isUser).map(({ name }) => name);
    const isOfLoads = setting === 'charts' || setting === 'checkout';
    const others = `${users.join(', ')}${isOfLoads ? ', and to conclave bench ops' : ''}`;
    throw new UsageError(`${OPTIONAL_FLAGS[setting]} has no effect on these questions. It applies to ${others}.`);
  }
}
