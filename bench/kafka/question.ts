/**
 * Conclave's brokers beside those of an Apache Kafka that has just started, as in a test: three of each, in turns
 * within one run. Without the jars of Apache Kafka, Conclave is measured alone, and the goals that are ratios are left
 * out.
 */
import type { Figure } from '../report/figure.ts';
import { findProgram, notInstalled } from '../peers/availability.ts';
import type { Settings } from '../settings.ts';
import { HOW_TO_GET_KAFKA, jarsOf, KAFKA_AND_CONCLAVE, withContenders } from './contenders.ts';
import { measureFirstMessage } from './first-message.ts';
import { measureLatency } from './latency.ts';
import { measureRest } from './rest.ts';
import { measureBrokerStart } from './start.ts';
import { measureThroughput } from './throughput.ts';

const FULL = {
  turns: { rounds: 7, runMs: 1_500, warmUpMs: 5_000 },
  load: { megabytes: 150, rounds: 5, warmUpRounds: 4 },
  starts: 9,
} as const;
const QUICK = {
  turns: { rounds: 3, runMs: 500, warmUpMs: 1_500 },
  load: { megabytes: 100, rounds: 3, warmUpRounds: 2 },
  starts: 3,
} as const;

export async function measureKafka(settings: Settings): Promise<Figure[]> {
  const size = settings.quick ? QUICK : FULL;
  const jars = jarsOf(settings);
  const figures = jars === null ? [notInstalled('Apache Kafka', HOW_TO_GET_KAFKA)] : [];
  const kcat = findProgram('kcat');
  if (kcat === null) return [...figures, notInstalled('librdkafka', 'apt-get install kcat')];
  const kafkaReadyMs = await withContenders(KAFKA_AND_CONCLAVE, jars, async (contenders, folder) => {
    const kafka = contenders.find(({ name }) => name === 'Apache Kafka');
    figures.push(...(await measureRest(kafka?.processes ?? null)));
    figures.push(...(await measureLatency(contenders, size.turns)));
    figures.push(...(await measureThroughput(contenders, { kcat, folder, ...size.load })));
    return kafka?.readyMs ?? null;
  });
  figures.push(...(await measureBrokerStart(size.starts, kafkaReadyMs)));
  return [...figures, await measureFirstMessage(size.starts)];
}
