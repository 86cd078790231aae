/**
 * HTTP and the command show what holds on the brokers: settings, unread messages, assignments and the ends of lists.
 */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { coloursFor } from '../../../src/cli/output/screen.ts';
import { resultText } from '../../../src/cli/remote/verb-result.ts';
import { connect } from '../../../src/cli/remote/remote.ts';
import { connectKafka, type Cluster, type KafkaHelpers } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import type { ServedMessage } from '../../../src/service/results/served-messages.ts';
import type { ServedSetting, ServedTopic } from '../../../src/service/results/served-topics.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { parseVerb } from '../../support/cli/canned-remote.ts';
import { eventually } from '../../support/deadline.ts';
import { ask } from '../../support/service/service.ts';

const test = suite('what is shown holds');
const version = '1.2.3';
const timeoutMs = 60_000;

let cluster: Cluster;
let service: Service;
let kafka: Kafka;
test.before(async () => {
  const counts = { 'num.partitions': 4, 'default.replication.factor': 3 };
  const config = {
    ...counts,
    'log.retention.hours': 1,
    'min.insync.replicas': 2,
    'log.cleaner.min.cleanable.ratio': 1,
  };
  cluster = await startTestCluster({
    nodes: 1,
    proposalTimeoutMs: timeoutMs,
    brokers: { count: 2, config },
    reuseThreads: true,
  });
  service = await startService(
    { engine: 'embedded', handle: cluster },
    { host: '127.0.0.1', port: 0, token: null, readOnly: false, version },
  );
  kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, connectionTimeout: timeoutMs });
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

/** What the command prints, with single blanks. */
async function conclave(words: string): Promise<string> {
  const { options, work } = parseVerb(`${words} --url ${service.url}`);
  const remote = connect({ ...options, version, interrupt: new AbortController().signal });
  const answer = await work(
    remote,
    () => undefined,
    () => must<never>(undefined, 'a terminal'),
  );
  const style = { colours: coloursFor({ write: () => true }, {}), wide: options.output === 'wide', headers: true };
  return resultText(must(answer, 'an answer'), options.output, style).replace(/ +/g, ' ');
}

async function create(name: string, partitions: number, replicationFactor = 1): Promise<void> {
  await cluster.store().createTopic(name, { partitions, replicationFactor });
  await eventually(async () => (await cluster.countMessages([name]))[0] === 0, 'the leaders');
}

test('a new topic follows the counts of the brokers, with no more replicas than brokers', async () => {
  assert.is(
    await conclave('topic create visits --config segment.ms=5000'),
    'topic visits created: 4 partitions, replication 2',
  );
  const { body } = await ask(service, 'POST /v1/topics', { body: { name: 'own', partitions: 1 } });
  assert.equal([(body as ServedTopic).numPartitions, (body as ServedTopic).replicationFactor], [1, 2]);
});

test('every setting has the value and the source that DescribeConfigs reports', async () => {
  const admin = kafka.admin();
  await admin.connect();
  const asked = { resources: [{ type: 2, name: 'visits' }], includeSynonyms: false };
  const { resources } = await admin.describeConfigs(asked).finally(() => admin.disconnect());
  const sources: Record<number, string> = {
    1: 'DYNAMIC_TOPIC_CONFIG',
    3: 'DYNAMIC_DEFAULT_BROKER_CONFIG',
    4: 'STATIC_BROKER_CONFIG',
    5: 'DEFAULT_CONFIG',
  };
  const served = (await ask(service, 'GET /v1/topics/visits/configs')).body as ServedSetting[];
  assert.equal(
    served.map(({ key, value, source }) => [key, value, source]),
    resources[0]?.configEntries.map((each) => [each.configName, each.configValue, sources[each.configSource]]),
  );
  assert.match(
    await conclave('topic describe visits'),
    'settings segment.ms=5000\ncluster default min.insync.replicas=2\nfrom the brokers retention.ms=3600000 min.cleanable.dirty.ratio=1.0\n',
  );
  await conclave('topic alter own --config retention.ms=604800000');
  const table = await conclave('topic list -o wide');
  assert.match(table, /^own 1 2 2 7d unlimited \S+ min.insync.replicas,min.cleanable.dirty.ratio$/m);
  assert.match(table, /^visits 4 2 2 1h unlimited segment.ms=5000 \S+ \S*retention.ms/m);
  assert.match((await ask(service, 'GET /v1/browse/topics?topic=visits')).text, '"minInsyncReplicas":2');
});

test('a group shows the messages without a commit, what its members read, and that rebalances are left out', async () => {
  await create('parcels', 2);
  await cluster.topic('parcels').send(Array.from({ length: 42 }, (_, value) => ({ value, partition: +(value > 1) })));
  const consumer = kafka.consumer({ groupId: 'depot', maxWaitTimeInMs: 50 });
  await consumer.connect();
  try {
    await consumer.subscribe({ topic: 'parcels' });
    await consumer.run({ autoCommit: false, eachMessage: () => Promise.resolve() });
    await consumer.commitOffsets([{ topic: 'parcels', partition: 0, offset: '1' }]);
    assert.match(await conclave('group list'), 'LAG WAITING\ndepot Stable consumer 1 1 40');
    const described = await conclave('group describe depot -o wide');
    assert.match(described, 'lag 1\nwaiting 40\n');
    assert.match(described, / parcels: 0, 1 parcels$/m);
  } finally {
    await consumer.disconnect();
  }
  const { groups } = cluster.store();
  const protocols = [{ name: 'own', metadata: 'base64:AAEAAAAA' }];
  const joining = {
    groupId: 'workers',
    memberId: '',
    protocolType: 'connect',
    protocols,
    sessionTimeoutMs: timeoutMs,
    rebalanceTimeoutMs: timeoutMs,
  };
  for (let round = 0; round < 7; round += 1) {
    const { memberId, generation } = await groups.join(joining);
    await groups.sync({
      groupId: 'workers',
      memberId,
      generation,
      assignments: [{ memberId, assignment: 'base64:AAEAAAAA' }],
    });
    if (round < 6) await groups.leave({ groupId: 'workers', memberId });
  }
  const all = (await cluster.rebalances('workers')).length;
  const brief = await conclave('group describe workers');
  assert.match(brief, "6 bytes in the client's own format");
  assert.match(brief, `-o wide also shows ${all - 5} earlier rebalances.`);
  assert.is((await conclave('group describe workers -o wide')).match(/^\d{4}-/gm)?.length, all);
});

/** Follows the links, and returns the body of each page. */
async function pagesFrom<Page>(first: string): Promise<Page[]> {
  const pages: Page[] = [];
  for (let path: string | undefined = first; path !== undefined;) {
    const { status, body, headers } = await ask(service, `GET ${path}`);
    assert.is(status, 200, path);
    pages.push(body as Page);
    path = /^<(.*)>; rel="next"$/.exec(String(headers['link']))?.[1];
    assert.is(headers['conclave-more'], path === undefined ? undefined : 'true');
  }
  return pages;
}

test('a list of messages that was cut links to the rest, which has each message once', async () => {
  await create('many', 3);
  const numbers = Array.from({ length: 120 }, (_, number) => number);
  const message = (value: number) => ({
    key: `${value % 2}`,
    value,
    partition: value % 3,
    timestamp: (value * 37) % 50,
  });
  await cluster.topic('many').send(numbers.map(message));
  const even = numbers.filter((number) => number % 2 === 0);
  const cases = [
    ['', [50, 50, 20], numbers],
    ['offset=0', [50, 50, 20], numbers],
    ['limit=60', [60, 60], numbers],
    ['last=120', [120], numbers],
    ['key=0&last=25', [25, 25, 10], even],
    ['key=0&limit=30&atLeast=30', [30, 30], even],
  ] as const;
  for (const [query, lengths, values] of cases) {
    const pages = await pagesFrom<ServedMessage[]>(`/v1/topics/many/messages?${query}`);
    assert.equal(
      pages.map(({ length }) => length),
      lengths,
      query,
    );
    assert.equal(
      pages
        .flat()
        .map(({ value }) => Number(value))
        .sort((a, b) => a - b),
      values,
      query,
    );
  }
  assert.is((await ask(service, 'GET /v1/topics/many/messages?cursor=7')).status, 400);
});

test('the last entries of the log link to the earlier ones', async () => {
  const pages = await pagesFrom<{ entries: { index: number }[] }[]>('/v1/log?limit=10&before=26');
  const ends = pages.map(([node]) => [node?.entries[0]?.index, node?.entries.at(-1)?.index]);
  assert.equal(ends, [
    [16, 25],
    [6, 15],
    [1, 5],
  ]);
});

async function waitAcrossTopics(helpers: KafkaHelpers, name: string, remove: () => Promise<void>): Promise<void> {
  await create(name, 1);
  await cluster.topic(name).send(['old 1', 'old 2']);
  const { next } = await cluster.topic(name).page({ limit: 1 });
  const waiting = helpers.topic(name).messages({ atLeast: 3, timeoutMs });
  // This read takes the same steps, so the wait has the old messages afterwards.
  await helpers.topic(name).messages();
  await remove();
  await create(name, 2);
  await cluster.topic(name).send([0, 0, 1].map((partition, at) => ({ value: `new ${at + 1}`, partition })));
  assert.equal(
    (await waiting).map(({ value }) => value),
    ['new 1', 'new 2', 'new 3'],
  );
  assert.is((await cluster.topic(name).page({ cursor: must(next, 'a cursor') })).messages.length, 3);
}

test('a wait and a cursor begin again in a new topic of the same name', async () => {
  const other = await connectKafka({ bootstrapServers: cluster.bootstrapServers });
  await waitAcrossTopics(other, 'deleted', () => cluster.store().deleteTopic('deleted')).finally(() => other.close());
  await waitAcrossTopics(cluster, 'reset', () => cluster.reset());
});

test('a wait reads partitions that are added meanwhile', async () => {
  await create('grown', 1);
  const waiting = cluster.topic('grown').messages({ atLeast: 1 });
  await cluster.topic('grown').messages();
  await cluster.store().addPartitions('grown', 2);
  await eventually(async () => (await cluster.topic('grown').offsets()).length === 2, 'the new partition');
  await cluster.topic('grown').send({ value: 'late', partition: 1 });
  assert.is((await waiting)[0]?.value, 'late');
});

test('a partial read names the partition without a leader, and has the others', async () => {
  await cluster.store().createTopic('split', { partitions: 2, replicationFactor: 1, assignment: [[1], [2]] });
  await cluster.topic('split').send([0, 1].map((partition) => ({ value: 'a', partition })));
  await cluster.store().createTopic('copied', { partitions: 1, replicationFactor: 2 });
  await cluster.broker(2).kill();
  for (const list of ['messages', 'offsets']) {
    const { body, headers } = await ask(service, `GET /v1/topics/split/${list}?partial=true`);
    assert.equal(
      [(body as ServedMessage[]).map(({ partition }) => partition), headers['conclave-without-leader']],
      [[0], '1'],
    );
  }
  const whole = await ask(service, 'GET /v1/topics/split/messages', { headers: { 'Conclave-Timeout-Ms': 100 } });
  assert.is(whole.status, 504);
});

test("the health counts with the brokers' min.insync.replicas, but with no more than a topic has replicas", async () => {
  const below = async (): Promise<readonly string[]> =>
    (await cluster.status()).metadata?.problems.find(({ reason }) => reason === 'underMinIsrPartitions')?.names ?? [];
  await eventually(async () => (await below()).includes('split:1'), 'the loss of broker 2');
  assert.equal((await below()).filter((name) => /^(copied|split)/.test(name)).sort(), ['copied:0', 'split:1']);
  assert.match((await ask(service, 'GET /v1/browse/partitions?topic=copied')).text, 'underMinIsrPartitions');
});

test.run();
