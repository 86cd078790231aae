/**
 * How soon do brokers serve? Three nodes start with and without three brokers, in turns, beside a start of Apache
 * Kafka.
 */
import { must } from '../../src/base/errors/assert.ts';
import { startCluster } from '../../src/index.ts';
import { median, type Figure } from '../report/figure.ts';

const goals = { timesNodesAlone: 2.5, timesFasterThanKafka: 8 };

/** `kafkaMs` is the time of one start of Apache Kafka; null where it is not measured. */
export async function measureBrokerStart(rounds: number, kafkaMs: number | null): Promise<Figure[]> {
  const nodesMs: number[] = [];
  const brokersMs: number[] = [];
  for (let round = 0; round <= rounds; round += 1) {
    const nodes = await timeStart(0);
    const brokers = await timeStart(3);
    if (round === 0) continue; // the first of each also loads and compiles code
    nodesMs.push(nodes);
    brokersMs.push(brokers);
  }
  const ratio = brokersMs.map((ms, round) => ms / must(nodesMs[round], 'in turns'));
  const figures: Figure[] = [
    { name: 'three nodes ready', value: median(nodesMs), unit: 'ms', repeats: nodesMs, note: '' },
    { name: 'three nodes and three brokers ready', value: median(brokersMs), unit: 'ms', repeats: brokersMs, note: '' },
    {
      name: 'three nodes and three brokers ready, in times of three nodes',
      value: median(ratio),
      unit: 'x',
      repeats: ratio,
      goal: { atMost: goals.timesNodesAlone },
      note: '',
    },
  ];
  if (kafkaMs === null) return figures;
  return [
    ...figures,
    { name: 'three brokers of Apache Kafka ready', value: kafkaMs, unit: 'ms', isReference: true, note: 'one start' },
    {
      name: 'three brokers of Apache Kafka ready, in times of three nodes and three brokers',
      value: kafkaMs / median(brokersMs),
      unit: 'x',
      goal: { atLeast: goals.timesFasterThanKafka },
      note: '',
    },
  ];
}

async function timeStart(brokers: number): Promise<number> {
  const startedAt = performance.now();
  const cluster = await startCluster({ nodes: 3, brokers });
  const readyMs = performance.now() - startedAt;
  await cluster.stop();
  return readyMs;
}
