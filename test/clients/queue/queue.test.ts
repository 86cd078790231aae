/**
 * Two workers of each client share a queue, while each broker in turn is killed. They release every seventh message
 * once.
 * @long It starts JVMs, and downloads the clients once.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { javaArguments, SHORT_RUN } from '../../../bench/kafka/jars.ts';
import { withCluster } from '../clusters.ts';
import { buildWithGo } from '../../support/project/downloads.ts';
import { findKafkaJars } from '../../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { FRANZ_GO, installFromPypi } from '../clients.ts';
import { endAll, startLines, type Words } from '../line-process.ts';
import { casesOf } from '../../support/in-full.ts';

const test = suite('share consumers of current clients');
const sourceOf = (name: string): string => fileURLToPath(new URL(`test/clients/queue/${name}`, repositoryRoot));
const WAIT = { timeoutMs: 120_000 };

const WORKERS: Readonly<Record<string, () => Promise<Words>>> = {
  Java: async () => ['java', ...javaArguments(await findKafkaJars(), SHORT_RUN, [sourceOf('Worker.java')])],
  'franz-go': async () => [await buildWithGo('franz-go-worker', FRANZ_GO, readFileSync(sourceOf('worker.go'), 'utf8'))],
  librdkafka: async () => [
    'env',
    `PYTHONPATH=${await installFromPypi('confluent-kafka')}`,
    'python3',
    sourceOf('worker.py'),
  ],
};

test.after.each(endAll);

for (const [name, find] of casesOf(WORKERS, 'librdkafka')) {
  test(`${name}: every message is delivered, and none after its acceptance was confirmed`, async () => {
    const words = await find();
    const options = { nodes: 1, brokers: 3, proposalTimeoutMs: 60_000 };
    await withCluster(
      'queue',
      options,
      async (cluster) => {
        await cluster.store().createTopic('jobs', { partitions: 3, replicationFactor: 3 });
        const workers = [1, 2].map(() => startLines([...words, cluster.bootstrapServers.join()]));
        await cluster.waitForConsumers('workers', { members: 2, ...WAIT });
        const sent: string[] = [];
        const send = async (): Promise<void> => {
          for (let batch = 0; batch < 10; batch += 1) {
            const values = Array.from({ length: 10 }, (_, at) => `m${sent.length + at}`);
            sent.push(...values);
            await cluster.topic('jobs').send(values.map((value) => ({ value, partition: batch % 3 })));
          }
        };
        for (const id of cluster.brokerIds) {
          await send();
          await cluster.broker(id).kill();
          await send();
          await cluster.waitForGroup('workers', WAIT);
          await cluster.broker(id).restart();
        }
        const linesOf = (kind: string, lines: readonly string[]): string[] =>
          lines.flatMap((line) => (line.startsWith(kind) ? [line.slice(kind.length + 1)] : []));
        const all = workers.flatMap(({ lines }) => lines);
        assert.equal(new Set(linesOf('got', all)), new Set(sent));
        const confirmed = linesOf('confirmed', all);
        assert.is(new Set(confirmed).size, confirmed.length, 'one confirmation of each');
        assert.ok(confirmed.length > sent.length / 2, `${confirmed.length} confirmed`);
        for (const { lines } of workers) {
          const again = confirmed.filter((value) =>
            lines.includes(`got ${value}`, lines.indexOf(`confirmed ${value}`) >>> 0),
          );
          assert.equal(again, []);
        }
      },
      300_000,
    );
  });
}

test.run();
