/**
 * Conclave's brokers beside Apache Kafka's, three of each, in turns within one run. Without the jars of Apache Kafka,
 * Conclave is measured alone, and the goals that are ratios are left out.
 */
import { withDataDir } from '../data-dir.js';
import type { Figure } from '../figure.js';
import { findProgram, notInstalled } from '../peers/availability.js';
import type { Settings } from '../settings.js';
import { startContenders } from './contenders.js';
import { measureBrokerFailover } from './failover.js';
import { measureFirstMessage } from './first-message.js';
import { installedKafkaJars } from './jars.js';
import { measureLatency } from './latency.js';
import { measureRest } from './rest.js';
import { measureBrokerStart } from './start.js';
import { measureThroughput } from './throughput.js';
import { measureWarm } from './warm.js';

const HOW_TO_GET_KAFKA = 'name the folder of its jars with --kafka-jars, and install a JDK';

const FULL = {
  turns: { rounds: 7, runMs: 1_500, warmUpMs: 5_000 },
  load: { megabytes: 150, rounds: 5, warmUpRounds: 4 },
  starts: 9,
  kills: 15,
} as const;
const QUICK = {
  turns: { rounds: 3, runMs: 500, warmUpMs: 1_500 },
  load: { megabytes: 100, rounds: 3, warmUpRounds: 2 },
  starts: 3,
  kills: 3,
} as const;

export async function measureKafka({ quick, kafkaJars }: Settings): Promise<Figure[]> {
  const jars = findProgram('java') === null ? null : (kafkaJars ?? installedKafkaJars());
  const figures = jars === null ? [notInstalled('Apache Kafka', HOW_TO_GET_KAFKA)] : [];
  const kcat = findProgram('kcat');
  if (jars !== null && !quick) figures.push(...(await withDataDir((folder) => measureWithJava(jars, folder))));
  if (kcat === null) return [...figures, notInstalled('librdkafka', 'apt-get install kcat')];
  return [...figures, ...(await withDataDir((folder) => measureAll({ jars, kcat, folder }, quick ? QUICK : FULL)))];
}

/** These contenders are new, since the other loads are those of a test, whose JVM has just started. */
async function measureWithJava(jars: string, folder: string): Promise<Figure[]> {
  const contenders = await startContenders(jars, folder);
  try {
    return await measureWarm(contenders, jars);
  } finally {
    for (const brokers of contenders) await brokers[Symbol.asyncDispose]();
  }
}

interface Place {
  readonly jars: string | null;
  readonly kcat: string;
  readonly folder: string;
}

async function measureAll({ jars, kcat, folder }: Place, size: typeof FULL | typeof QUICK): Promise<Figure[]> {
  const figures: Figure[] = [];
  const contenders = await startContenders(jars, folder);
  const kafka = contenders.find(({ name }) => name === 'Apache Kafka');
  try {
    figures.push(...(await measureRest(kafka?.processes ?? null)));
    figures.push(...(await measureLatency(contenders, size.turns)));
    figures.push(...(await measureThroughput(contenders, { kcat, folder, ...size.load })));
  } finally {
    for (const brokers of contenders) await brokers[Symbol.asyncDispose]();
  }
  figures.push(...(await measureBrokerStart(size.starts, kafka?.readyMs ?? null)));
  for (const partitions of [3, 300]) figures.push(await measureBrokerFailover(partitions, size.kills));
  return [...figures, await measureFirstMessage(size.starts)];
}
