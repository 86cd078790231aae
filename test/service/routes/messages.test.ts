/** The routes for the messages of a topic, with real brokers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster, type Cluster, type TracedMessage } from '../../../src/index.ts';
import type { ServedMessage as Served } from '../../../src/service/results/served-messages.ts';
import { ask, codeIn, withService, type Answer } from '../../support/service/service.ts';

const test = suite('messages over HTTP');

let cluster: Cluster;
test.before(async () => {
  cluster = await startCluster({ nodes: 1, brokers: 2, reuseThreads: true });
  await cluster.store().createTopic('orders', { partitions: 2, replicationFactor: 2 });
});
test.after(() => cluster.stop());

const found = ({ body }: Answer): Served[] => body as Served[];
const placesIn = (answer: Answer): string[] => found(answer).map(({ partition, offset }) => `${partition}:${offset}`);

test('writes messages, and finds them by partition, offset, time and key', async () => {
  await withService(cluster, {}, async (service) => {
    const path = '/v1/topics/orders/messages';
    const messages = [
      { key: 'a', value: 'ünö', headers: { trace: '1' }, partition: 0 },
      { key: 'b', value: { total: 5 }, partition: 0 },
      { value: null, key: 'c', partition: 1 },
    ];
    const written = await ask(service, `POST ${path}`, { body: { messages } });
    assert.equal(
      [written.status, written.body],
      [201, [0, 1, 0].map((offset, at) => ({ partition: +(at === 2), offset }))],
    );
    const all = await ask(service, `GET ${path}`);
    assert.equal(placesIn(all), ['0:0', '0:1', '1:0']);
    const [first, , last] = found(all);
    assert.equal(
      { ...first, timestamp: 0 },
      {
        partition: 0,
        offset: 0,
        timestamp: 0,
        key: 'a',
        headers: { trace: '1' },
        value: 'ünö',
        valueBytes: 5,
      },
    );
    assert.equal([last?.value, last?.valueBytes], [null, 0]);
    const selections = {
      'partition=0&offset=1': ['0:1'],
      'key=a': ['0:0'],
      'last=1': ['1:0'],
      'limit=2': ['0:0', '0:1'],
      [`time=${Date.now() + 60_000}`]: [],
    };
    for (const [query, places] of Object.entries(selections)) {
      assert.equal(placesIn(await ask(service, `GET ${path}?${query}`)), places, query);
    }
  });
});

test('without a count: the newest 50, or the first 50 from an offset on', async () => {
  await cluster.topic('many').send(Array.from({ length: 120 }, (_, number) => ({ value: number, partition: 0 })));
  await withService(cluster, {}, async (service) => {
    const ends = async (query: string): Promise<unknown> => {
      const messages = found(await ask(service, `GET /v1/topics/many/messages${query}`));
      return [messages.length, messages[0]?.offset];
    };
    assert.equal(await ends(''), [50, 70]);
    assert.equal(await ends('?partition=0&offset=10'), [50, 10]);
  });
});

test('returns bytes that are no text unchanged, and long values whole only if they are asked for alone', async () => {
  const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  const long = 'é'.repeat(300_000);
  await cluster.topic('odd').send([{ value: bytes }, { value: long }, { key: 'k'.repeat(500_000), value: 'short' }]);
  await withService(cluster, { limits: { messagesBytes: 150_001 } }, async (service) => {
    const path = 'GET /v1/topics/odd/messages';
    const [binary, text, keyed] = found(await ask(service, `${path}?limit=3`)) as [Served, Served, Served];
    assert.equal(Buffer.from(binary.base64 ?? '', 'base64'), Buffer.from(bytes));
    assert.equal([text.value, text.valueBytes, text.cut], ['é'.repeat(37_436), 600_000, true]);
    assert.equal([keyed.key, keyed.value, keyed.valueBytes, keyed.cut], ['k'.repeat(74_872), '', 5, true]);
    const [whole] = found(await ask(service, `${path}?partition=${text.partition}&offset=${text.offset}&limit=1`));
    assert.equal([whole?.value, whole?.cut], [long, undefined]);
  });
});

test('returns keys and headers that are no text also as bytes, within the same limit', async () => {
  const bytes = new Uint8Array(60).fill(0xff);
  const headers = { constructor: 'é', trace: bytes, ['__proto__']: ['a', bytes] };
  const message = { key: bytes, value: 'short', headers, partition: 0 };
  await cluster.topic('bytes').send([message, message]);
  const base64 = (length: number): string => Buffer.from(bytes.subarray(0, length)).toString('base64');
  const text = (length: number): string => '\ufffd'.repeat(length);
  await withService(cluster, { limits: { messagesBytes: 200 } }, async (service) => {
    const path = 'GET /v1/topics/bytes/messages';
    const [whole] = found(await ask(service, `${path}?limit=1`)) as [Served];
    assert.equal([whole.key, whole.keyBase64, whole.cut], [text(60), base64(60), undefined]);
    const shown = { constructor: 'é', trace: text(60), ['__proto__']: ['a', text(60)] };
    assert.equal(Object.entries(whole.headers), Object.entries(shown));
    const raw = { trace: base64(60), ['__proto__']: ['YQ==', base64(60)] };
    assert.equal(Object.entries(whole.headersBase64 ?? {}), Object.entries(raw));
    assert.not('rawKey' in whole || 'rawHeaders' in whole);

    const [cut] = found(await ask(service, `${path}?limit=2`)) as [Served];
    assert.equal([cut.key, cut.keyBase64, cut.value, cut.cut], [text(60), base64(60), '', true]);
    assert.equal([cut.headers, cut.headersBase64], [{ constructor: 'é', trace: text(23) }, { trace: base64(23) }]);
  });
});

test('no value differs from an empty one, and a compacted topic takes neither without a key', async () => {
  const config = { extra: { 'cleanup.policy': 'compact' } };
  await cluster.store().createTopic('states', { partitions: 1, replicationFactor: 1, config });
  await withService(cluster, {}, async (service) => {
    const path = '/v1/topics/states';
    for (const value of ['', null]) {
      assert.is((await ask(service, `POST ${path}/trace`, { body: { key: 'a', value } })).status, 201);
      const refused = await ask(service, `POST ${path}/trace`, { body: { value } });
      assert.is(codeIn(refused), 'InvalidArgument');
      assert.match(refused.text, /A compacted topic takes no messages without a key/);
    }
    const values = found(await ask(service, `GET ${path}/messages`)).map(({ value }) => value);
    assert.equal(values, ['', null]);
  });
});

test('refuses what it cannot do with a code', async () => {
  const send = (messages: unknown): object => ({ body: { messages } });
  await withService(cluster, { limits: { messagesBodyBytes: 1024 * 1024 } }, async (service) => {
    const refused = [
      [404, 'TopicNotFound', 'GET /v1/topics/absent/messages', {}],
      [400, 'InvalidArgument', 'GET /v1/topics/orders/messages?limit=1&last=1', {}],
      [400, 'InvalidArgument', 'GET /v1/topics/orders/messages?limit=1001', {}],
      [400, 'InvalidArgument', 'GET /v1/topics/orders/messages?partition=7', {}],
      [400, 'InvalidArgument', 'GET /v1/topics/orders/messages?offset=first', {}],
      [400, 'InvalidArgument', 'GET /v1/topics/orders/messages?from=1', {}],
      [400, 'InvalidArgument', 'POST /v1/topics/orders/messages', {}],
      [400, 'InvalidArgument', 'POST /v1/topics/orders/messages', send([{ key: 'no value' }])],
      [400, 'InvalidArgument', 'POST /v1/topics/orders/messages', send([{ value: '', headers: null }])],
      [400, 'InvalidArgument', 'POST /v1/topics/orders/messages', send([{ value: '', partition: 9 }])],
      [413, 'TooLarge', 'POST /v1/topics/orders/messages', send(['x'.repeat(1024 * 1024)])],
    ] as const;
    for (const [status, code, call, asked] of refused) {
      const answer = await ask(service, call, asked);
      assert.equal([answer.status, codeIn(answer)], [status, code], `${call}: ${answer.text}`);
    }
  });
  await withService(cluster, { readOnly: true }, async (service) => {
    assert.is((await ask(service, 'GET /v1/topics/orders/messages')).status, 200);
    assert.is(codeIn(await ask(service, 'POST /v1/topics/orders/messages', send(['x']))), 'ReadOnly');
  });
});

test('writes one message, and tells its way', async () => {
  await withService(cluster, {}, async (service) => {
    const { status, body } = await ask(service, 'POST /v1/topics/orders/trace', { body: { key: 'a', value: 'x' } });
    assert.is(status, 201);
    assert.is((body as TracedMessage).copies?.followers.length, 1);
    const refused = await ask(service, 'POST /v1/topics/orders/trace', { body: { key: 'a' } });
    assert.is(codeIn(refused), 'InvalidArgument');
  });
});

test('a cluster without brokers says so at once', async () => {
  const bare = await startCluster({ nodes: 1, reuseThreads: true });
  await withService(bare, {}, async (service) => {
    assert.is(codeIn(await ask(service, 'GET /v1/topics/orders/messages')), 'BrokerNotFound');
  });
  await bare.stop();
});

test.run();
