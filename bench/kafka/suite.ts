/**
 * How long does a test take in a suite whose service stays connected? Conclave isolates the tests with a `clear()` that
 * waits for the service's commits. On Apache Kafka, the quickest isolation that keeps the service connected is to
 * delete the messages of its topics.
 */
import type { Cluster } from '../../src/index.ts';
import { median, type Figure } from '../report/figure.ts';
import { startJava } from './java-client.ts';
import { isReference } from './contenders.ts';

const TESTS_IN_A_TURN = 20;

interface Sides {
  readonly kafka: readonly string[];
  readonly conclave: Cluster;
}

interface Side {
  readonly name: string;
  readonly servers: readonly string[];
  readonly isolate: () => Promise<unknown>;
  readonly times: { readonly isolationMs: number; readonly totalMs: number }[];
}

/** The sides take turns, and only the last third of the rounds counts. */
export async function measureSuite(jars: string, { kafka, conclave }: Sides, rounds: number): Promise<Figure[]> {
  using java = startJava(jars, 'Suite.java');
  const take = (step: 'start' | 'empty' | 'test', servers: readonly string[]): Promise<string> => {
    java.write(`${step} ${servers.join()}`);
    return java.read();
  };
  const onKafka: Side = {
    name: 'Apache Kafka with DeleteRecords',
    servers: kafka,
    isolate: () => take('empty', kafka),
    times: [],
  };
  const onConclave: Side = {
    name: 'Conclave with clear()',
    servers: conclave.bootstrapServers,
    isolate: () => conclave.clear({ waitForCommits: ['*'] }),
    times: [],
  };
  const sides = [onKafka, onConclave];
  for (const { servers } of sides) {
    await take('start', servers);
    await take('test', servers);
  }
  await conclave.setBaseline();
  for (let round = 0; round < rounds; round += 1) {
    for (const { servers, isolate, times } of sides) {
      for (let test = 0; test < TESTS_IN_A_TURN; test += 1) {
        const startedAt = performance.now();
        await isolate();
        const isolationMs = performance.now() - startedAt;
        await take('test', servers);
        if (round >= Math.floor((rounds * 2) / 3)) times.push({ isolationMs, totalMs: performance.now() - startedAt });
      }
    }
  }
  const ofKafka = figureOf(onKafka);
  const ofConclave = figureOf(onConclave);
  const name = `${ofConclave.name}, times the speed of Apache Kafka`;
  return [ofKafka, ofConclave, { name, value: ofKafka.value / ofConclave.value, unit: 'x', note: '' }];
}

function figureOf({ name, times }: Side): Figure {
  const repeats = times.map(({ totalMs }) => totalMs);
  const note = `isolation ${median(times.map(({ isolationMs }) => isolationMs)).toFixed(1)}`;
  return {
    name: `test of a living service, Java client: ${name}`,
    value: median(repeats),
    unit: 'ms',
    repeats,
    isReference: isReference(name),
    note,
  };
}
