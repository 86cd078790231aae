/**
 * All benchmarks ("questions" on the command line), in the order in which they run, and how long each usually takes.
 */
import { measureBatches } from './batches.js';
import { measureClients } from './clients.js';
import { measureDurability } from './durability.js';
import { measureFailover } from './failover.js';
import { measureFencing } from './fencing.js';
import type { Figure } from './report/figure.js';
import { measureFloor } from './floor.js';
import { measureInterfaces } from './interfaces.js';
import { measureCycle } from './kafka/cycle.js';
import { measureBrokerFailover } from './kafka/failover.js';
import { measureFreshStart } from './kafka/fresh-start.js';
import { measureKafka } from './kafka/question.js';
import { measureKafkaRanges } from './kafka/ranges.js';
import { measureWarmKafka } from './kafka/warm.js';
import { measureNodes } from './nodes.js';
import { measureOpenLoop } from './open-loop.js';
import { measureOperations } from './operations.js';
import { measureEtcd } from './peers/etcd.js';
import { measureMillionPartitions } from './million-partitions.js';
import { measureMillionRecords } from './million-records.js';
import { measureStoreInEtcd } from './peers/store-in-etcd.js';
import { measurePage } from './page.js';
import { measureRaftLibraries } from './peers/raft-libraries.js';
import { measureRecovery } from './recovery.js';
import { UsageError, type Settings } from './settings.js';
import { measureSnapshot } from './snapshot.js';
import { measureStart } from './start.js';
import { measureStateMachine } from './state-machine.js';
import { measureStateSize } from './state-size.js';
import { measureView } from './view.js';
import { measureWatch } from './watch.js';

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
  { name: 'raft-libraries', measure: measureRaftLibraries, seconds: 260, quickSeconds: null },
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
