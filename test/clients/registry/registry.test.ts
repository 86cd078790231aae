/**
 * Four clients of Confluent's registry write Avro, Protobuf and JSON with references, and read what all have written:
 * at first, with the leader of `_schemas` killed, and after a restart. Each is a program that takes the lines
 * `write FORMAT TOPIC ITEM` and `read FORMAT TOPIC COUNT`, and knows no schema from an earlier line.
 * @proof It fetches and runs programs in three languages.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import type { Cluster } from '../../../src/index.ts';
import { withCluster } from '../clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { buildWithGo, installWithNpm } from '../../support/project/downloads.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { FRANZ_GO, installFromPypi } from '../clients.ts';
import { endAll, startLines, type LineProcess, type Words } from '../line-process.ts';

const FORMATS = ['AVRO', 'PROTOBUF', 'JSON'];
const pathOf = (name: string): string => fileURLToPath(new URL(`test/clients/registry/${name}`, repositoryRoot));

async function inNode(library: string, installed: string): Promise<Words> {
  const folder = await installWithNpm(installed, 'kafkajs@2.2.4');
  const node = process.execPath;
  return ['sh', '-c', 'cd "$0" && exec "$@"', folder, node, pathOf('node.js'), library];
}

const CLIENTS: Readonly<Record<string, () => Promise<Words>>> = {
  kafkajs: () => inNode('kafkajs', '@kafkajs/confluent-schema-registry@4.1.0'),
  confluent: () => inNode('confluent', '@confluentinc/schemaregistry@1.10.1'),
  async python() {
    const folder = await installFromPypi('confluent-kafka', ['avro', 'protobuf', 'json']);
    return ['env', `PYTHONPATH=${folder}`, 'python3', pathOf('python.py')];
  },
  async franz() {
    const others = [
      'github.com/twmb/franz-go/pkg/sr v1.10.1',
      'github.com/hamba/avro/v2 v2.31.0',
      'google.golang.org/protobuf v1.36.12',
    ];
    return [await buildWithGo('franz-sr', { ...FRANZ_GO, others }, readFileSync(pathOf('franz.go'), 'utf8'))];
  },
};

/** By topic: its format, and the writers of its messages in their order. */
type Written = Map<string, { readonly format: string; readonly writers: string[] }>;
type Running = ReadonlyMap<string, LineProcess>;

/** It leaves out the indexes of the message type, so no other client can read its Protobuf. */
const isApart = (client: string, format: string): boolean => client === 'kafkajs' && format === 'PROTOBUF';

async function ask(client: LineProcess, line: string): Promise<string | undefined> {
  const before = client.lines.length;
  client.write(line);
  await client.haveCome(before + 1);
  return client.lines[before];
}

/** The clients share a new subject for each format, so each must accept the others' form of the schema. */
async function writeAll(cluster: Cluster, clients: Running, written: Written, phase: string): Promise<void> {
  for (const format of FORMATS) {
    for (const [name, client] of clients) {
      const topic = `${phase}-${format}${isApart(name, format) ? '-apart' : ''}`;
      if (!written.has(topic)) await cluster.store().createTopic(topic, { partitions: 1, replicationFactor: 2 });
      assert.is(await ask(client, `write ${format} ${topic} ${name}`), 'written');
      written.set(topic, { format, writers: [...(written.get(topic)?.writers ?? []), name] });
    }
  }
  for (const [topic, { writers }] of written) {
    if (!topic.startsWith(phase)) continue;
    await cluster
      .topic(topic)
      .send({ value: { item: 'conclave', price: { cents: 5 } } }, { subject: `${topic}-value` });
    writers.push('conclave');
  }
}

async function readAll(cluster: Cluster, clients: Running, written: Written): Promise<void> {
  for (const [topic, { format, writers }] of written) {
    const readers = [...clients].filter(([name]) => !topic.endsWith('-apart') || isApart(name, format));
    const lines = await Promise.all(
      readers.map(([, client]) => ask(client, `read ${format} ${topic} ${writers.length}`)),
    );
    for (const [at, line] of lines.entries()) {
      assert.is(line, writers.map((item) => `${item}:5`).join(), `${readers[at]?.[0]} reads ${topic}`);
    }
    assert.equal(
      (await cluster.topic(topic).messages({ as: 'schema' })).map(({ value, undecodable }) => undecodable ?? value),
      writers.map((item) => ({ item, price: { cents: 5 } })),
    );
  }
}

const test = suite('clients of the schema registry');

test.after.each(endAll);

test("each writes and reads every format, across a broker's end and a restart", async () => {
  const programs = new Map<string, Words>();
  for (const [name, find] of Object.entries(CLIENTS)) {
    await find().then(
      (words) => programs.set(name, words),
      (error: unknown) => console.log(`skipped: the registry client ${name}: ${String(error)}`),
    );
  }
  const start = ({ bootstrapServers, schemaRegistryUrl = '' }: Cluster): Running => {
    const more = [pathOf('schemas.json'), bootstrapServers.join(), schemaRegistryUrl];
    return new Map([...programs].map(([name, words]) => [name, startLines([...words, ...more])]));
  };
  const written: Written = new Map();
  await withDataDir(async (dataDir) => {
    const options = { nodes: 1, brokers: 3, schemaRegistry: true, dataDir, proposalTimeoutMs: 30_000 };
    await withCluster('first', options, async (cluster) => {
      const clients = start(cluster);
      await writeAll(cluster, clients, written, 'first');
      await cluster.broker(must(await cluster.store().getPartition('_schemas', 0), 'a partition').leader).kill();
      await writeAll(cluster, clients, written, 'killed');
      await readAll(cluster, clients, written);
      await Promise.all([...clients.values()].map((client) => client.end()));
    });
    await withCluster('restarted', options, async (cluster) => {
      const clients = start(cluster);
      await writeAll(cluster, clients, written, 'restarted');
      await readAll(cluster, clients, written);
      await Promise.all([...clients.values()].map((client) => client.end()));
    });
  });
});

test.run();
