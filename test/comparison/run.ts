/**
 * Compares brokers here with Apache Kafka: `node dist/test/comparison/run.js [--jars FOLDER] [PART OF A NAME]...`
 * starts one of each, sends both the same requests, and lists where their answers differ.
 */
import { parseArgs } from 'node:util';
import { Connection, type Outcome, type Values } from '../../bench/kafka/connection.js';
import { SHORT_RUN } from '../../bench/kafka/jars.js';
import { startKafka } from '../../bench/kafka/server.js';
import { startCluster } from '../../src/index.js';
import { createTopics } from '../../src/kafka/protocol/schemas/administration.js';
import { apiVersions, metadata } from '../../src/kafka/protocol/schemas/cluster.js';
import { findCoordinator } from '../../src/kafka/protocol/schemas/groups.js';
import { initProducerId, produce } from '../../src/kafka/protocol/schemas/records.js';
import { eventually } from '../support/deadline.js';
import { findKafkaJars } from '../support/kafka-jars.js';
import { CASES, KNOWN, WRITTEN, type Case, type World } from './cases.js';
import { differencesOf, versionRanges } from './differences.js';
import { batchOf } from './records.js';

/** One of the two clusters, with the ids and versions that it reported. */
interface Side {
  readonly address: string;
  readonly versions: ReadonlyMap<number, readonly [oldest: number, newest: number]>;
  readonly ids: ReadonlyMap<string, string>;
  readonly epoch: number;
}

async function prepare(address: string): Promise<Side> {
  const connection = await Connection.open(address);
  const ask = (api: unknown, version: number, message: Values): Promise<Values> =>
    connection.mustAnswer(api, version, message);
  const topics = [KNOWN, WRITTEN].map((name) => ({
    ...{ name, numPartitions: 2, replicationFactor: 1 },
    ...{ assignments: [], configs: [] },
  }));
  await ask(createTopics, 7, { topics, timeoutMs: 10_000 });
  const asked = { topics: [{ name: KNOWN }, { name: WRITTEN }] };
  const told = (await ask(metadata, 12, asked)) as unknown as {
    readonly topics: readonly { name: string; topicId: string; partitions: readonly { leaderEpoch: number }[] }[];
  };
  // Apache Kafka answers before it has created topics and its internal topics for groups and transactions.
  const succeed = (api: unknown, version: number, message: Values): Promise<unknown> =>
    eventually(async () => !/"errorCode":-?[1-9]/.test(JSON.stringify(await ask(api, version, message))), address);
  for (const values of [['one'], ['two', 'three']]) {
    const partitionData = [{ index: 0, records: batchOf(values) }];
    await succeed(produce, 9, { acks: -1, timeoutMs: 10_000, topicData: [{ name: KNOWN, partitionData }] });
  }
  await succeed(findCoordinator, 1, { key: 'group' });
  await succeed(findCoordinator, 1, { key: 'transaction', keyType: 1 });
  await succeed(initProducerId, 1, { transactionalId: null, transactionTimeoutMs: 1_000 });
  const { apiKeys } = (await ask(apiVersions, 0, {})) as unknown as {
    readonly apiKeys: readonly { apiKey: number; minVersion: number; maxVersion: number }[];
  };
  connection.close();
  return {
    address,
    versions: new Map(apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, [minVersion, maxVersion]])),
    ids: new Map(told.topics.map(({ name, topicId }) => [name, topicId])),
    epoch: told.topics[0]?.partitions[0]?.leaderEpoch ?? 0,
  };
}

function worldOf({ ids, epoch }: Side, { api }: Case, fresh: string): World {
  return { topicId: ids.get(api.key === produce.key ? WRITTEN : KNOWN) ?? '', epoch, fresh };
}

async function ask(side: Side, each: Case, version: number): Promise<Outcome> {
  const connection = await Connection.open(side.address);
  const fresh = `${each.api.name}-${version}-${each.name.replaceAll(/\W/g, '-')}`;
  const answer = await connection.ask(each.api, version, each.ask(worldOf(side, each, fresh)));
  connection.close();
  return answer;
}

/** The differences of one API, with the requests that show them. Most appear in many requests. */
const told = new Map<string, string[]>();

async function compare(kafka: Side, conclave: Side, each: Case): Promise<void> {
  const { key, name } = each.api;
  const [ours, theirs] = [conclave.versions.get(key), kafka.versions.get(key)];
  if (ours === undefined || theirs === undefined) return;
  const found = new Map<string, number[]>();
  // For the sake of old clients, Apache Kafka lists older versions of Produce, but it closes the connection on them.
  const oldest = Math.max(ours[0], theirs[0], each.api.key === produce.key ? 3 : 0);
  for (let version = oldest; version <= Math.min(ours[1], theirs[1]); version += 1) {
    const [wanted, given] = await Promise.all([kafka, conclave].map((side) => ask(side, each, version)));
    for (const difference of differencesOf([wanted, kafka.epoch], [given, conclave.epoch])) {
      found.set(difference, [...(found.get(difference) ?? []), version]);
    }
  }
  for (const [difference, versions] of found) {
    const line = `${name} ${versionRanges(versions)}, ${difference}`;
    told.set(line, [...(told.get(line) ?? []), each.name]);
  }
}

const { values, positionals } = parseArgs({ allowPositionals: true, options: { jars: { type: 'string' } } });
const chosen = CASES.filter(({ api, name }) => {
  const title = `${api.name}, ${name}`.toLowerCase();
  return positionals.length === 0 || positionals.some((part) => title.includes(part.toLowerCase()));
});
const kafka = await startKafka({
  jars: values.jars ?? (await findKafkaJars()),
  count: 1,
  flags: SHORT_RUN,
});
const cluster = await startCluster({
  nodes: 1,
  brokers: { count: 1, autoCreateTopics: false },
  proposalTimeoutMs: 30_000,
});
try {
  const sides = await Promise.all([...kafka.addresses, ...cluster.bootstrapServers].map(prepare));
  const [theirs, ours] = sides as [Side, Side];
  for (const each of chosen) await compare(theirs, ours, each);
  for (const [line, requests] of told) console.log(`${line}\n    ${requests.join('; ')}`);
  console.log(`\n${chosen.length} requests, ${told.size} differences`);
} finally {
  await cluster.stop();
  await kafka[Symbol.asyncDispose]();
}
