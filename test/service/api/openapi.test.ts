/**
 * The OpenAPI document has every route and no other, and real responses fit its schemas.
 * @long It starts a cluster, and calls its routes.
 */
import { Validator, type Schema } from '@cfworker/json-schema';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import type { Cluster } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import { OPERATIONS } from '../../../src/service/api/operations.ts';
import type { Parts } from '../../../src/service/parts.ts';
import { createHttpApp } from '../../../src/service/http/http-app.ts';
import { BATCH_PATH } from '../../../src/remote/wire.ts';
import { PAGE_PATHS } from '../../../src/service/routes/page-routes.ts';
import { routesOf } from '../../../src/service/routes/routes.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { serviceLimits } from '../../../src/service/limits.ts';
import { ask } from '../../support/service/service.ts';
import { Drain } from '../../../src/service/http/drain.ts';

interface Described {
  operationId: string;
  responses: Record<string, { content?: Record<string, { schema: Schema }> }>;
}

const test = suite('the OpenAPI document');
let cluster: Cluster;
let service: Service;
let document: { paths: Record<string, Record<string, Described>>; components: object };

test.before(async () => {
  cluster = await startTestCluster({
    nodes: 1,
    proposalTimeoutMs: 60_000,
    brokers: { count: 2, strict: false, advice: true },
    schemaRegistry: true,
  });
  service = await startService(
    { engine: 'embedded', handle: cluster },
    { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: '1.2.3' },
  );
  document = (await ask(service, 'GET /v1/openapi.json')).body as typeof document;
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

test('it lists exactly the routes that are served, each under an id of its own', () => {
  const parts: unknown = {
    served: { cluster, store: {}, machine: null, begun: {} },
    options: { host: 'localhost', token: null },
    limits: serviceLimits,
  };
  const { app } = createHttpApp(parts as Parts, routesOf(parts as Parts), new Drain());
  const served = app.routes
    .filter(({ method }) => method !== 'ALL')
    .map(({ method, path }) => `${method.toLowerCase()} ${path}`);
  const listed = Object.entries(document.paths).flatMap(([path, verbs]) =>
    Object.keys(verbs).map((verb) => `${verb} ${path.replace(/\{(\w+)\}/g, ':$1')}`),
  );
  const unlisted = [...PAGE_PATHS.map((path) => `get ${path}`), `post ${BATCH_PATH}`];
  assert.equal(listed.sort(), served.filter((route) => !unlisted.includes(route)).sort());
  const ids = Object.values(document.paths).flatMap((verbs) => Object.values(verbs).map((each) => each.operationId));
  assert.is(new Set(ids).size, listed.length);
});

test('every call of the launchers gets a response of the described form', async () => {
  const open = new Set([...OPERATIONS].flatMap(([route, { calls }]) => (calls === undefined ? [] : route)));
  /** A parameter is written as `:name=value`. */
  const call = async (written: string, body?: object): Promise<void> => {
    const route = written.replace(/=[^/]+/g, '');
    const { status, text, body: response } = await ask(service, written.replace(/:\w+=/g, ''), { body });
    const [method = '', path = ''] = route.replace(/:(\w+)/g, '{$1}').split(' ');
    const described = must(document.paths[path]?.[method.toLowerCase()]?.responses[status], `${route}: ${text}`);
    const schema = described.content?.['application/json']?.schema;
    const { errors } = new Validator({ ...(schema as object), components: document.components }).validate(
      response ?? null,
    );
    assert.equal(errors, [], route);
    assert.is.not(text, '[]', `${route} shows no form`);
    open.delete(route);
  };
  await call('POST /v1/topics', { name: 'a', replicationFactor: 2 });
  await call('POST /v1/topics/:name=a/partitions', { total: 2 });
  await call('PATCH /v1/topics/:name=a/configs', { changes: [{ key: 'retention.ms', op: 'set', value: '-1' }] });
  await call('POST /v1/topics/:name=a/messages', { messages: [{ base64: '/w==', headersBase64: { b: [null] } }] });
  await call('POST /v1/topics/:name=a/trace', { value: 'traced' });
  await call('POST /v1/requests');
  await call('POST /v1/disturbances', { api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
  await call('GET /v1/disturbances');
  await call('POST /v1/registry-disturbances', { path: '/contexts', status: 503 });
  await call('GET /v1/registry-disturbances');
  await fetch(`${cluster.schemaRegistryUrl}/contexts`);
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 20, heartbeatInterval: 50, sessionTimeout: 5_000 });
  const producer = kafka.producer({ transactionalId: 't', retry: { initialRetryTime: 10, retries: 20 } });
  await Promise.all([producer.connect(), consumer.subscribe({ topic: 'a', fromBeginning: true })]);
  await (await producer.transaction()).send({ topic: 'a', messages: [{ value: 'open' }] });
  await consumer.run({ eachMessage: () => Promise.resolve() });
  for (const route of [
    'POST /v1/transactions/:id=t/expire',
    'POST /v1/disturbances/:id=1/wait',
    'GET /v1/disturbances/:id=1',
    'POST /v1/registry-disturbances/:id=1/wait',
    'GET /v1/registry-disturbances/:id=1',
    'DELETE /v1/registry-disturbances/:id=1',
    ...['wait-for-consumers', 'wait', 'rebalance'].map((deed) => `POST /v1/groups/:id=g/${deed}`),
    ...['groups', 'groups/:id=g/rebalances', 'clients', 'findings', 'requests', 'acls'].map((of) => `GET /v1/${of}`),
    ...['topics', 'partitions', 'topics/:name=a/offsets', 'brokers/:id=1'].map((of) => `GET /v1/${of}`),
    'GET /v1/brokers/:id=1/configs',
    'GET /v1/brokers/:id=1/listeners',
    'POST /v1/topics/:name=a/read',
    'POST /v1/groups/:id=g/evict',
    ...['status', 'brokers', 'topics/:name=a', 'groups/:id=g'].map((of) => `GET /v1/${of}`),
    'DELETE /v1/disturbances/:id=1',
    'DELETE /v1/requests',
  ]) {
    await call(route);
  }
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
  await call('POST /v1/groups/:id=other/reset-offsets', { to: 'earliest', topics: ['a'] });
  await call('DELETE /v1/groups/:id=other');
  await call('POST /v1/message-counts', { topics: ['a', 'missing'] });
  await call('POST /v1/schemas/:subject=s', { schema: '"int"', schemaType: 'AVRO' });
  await call('POST /v1/schemas/:subject=s/check', { schema: '"string"', schemaType: 'AVRO' });
  await call('DELETE /v1/schemas/:subject=s');
  await call('POST /v1/age', { ms: 1 });
  await cluster.store().updateTopic('a', { config: { extra: { 'cleanup.policy': 'compact' } } });
  await call('POST /v1/topics/:name=a/compact');
  await call('POST /v1/coordinators', { group: 'g' });
  await call('POST /v1/leaders', { topic: 'a', partition: 0 });
  await call('POST /v1/elections', { kind: 'preferred' });
  await call('POST /v1/broker-links/:a=1/:b=2/delay', { ms: 1 });
  await call('POST /v1/nodes');
  await call('POST /v1/partition', { groups: [[1], [2]] });
  const deeds = ['pause', 'resume', 'stop', 'restart', 'kill', 'restart'];
  for (const route of [
    ...['cut', 'faults', 'heal'].map((deed) => `links/:a=1/:b=2/${deed}`),
    ...['cut', 'heal'].map((deed) => `broker-links/:a=1/:b=2/${deed}`),
    ...deeds.flatMap((deed) => [`nodes/:id=2/${deed}`]),
    'heal',
    'health/wait',
    'brokers/add',
    ...deeds.map((deed) => `brokers/:id=3/${deed}`),
    'topics/:name=a/empty',
    'baseline',
    'idle/wait',
    'clear',
    'reset',
  ]) {
    await call(`POST /v1/${route}`);
  }
  await call('DELETE /v1/topics/:name=a');
  await call('POST /v1/nodes/:id=1/snapshot');
  await call('POST /v1/nodes/:id=1/transfer');
  await call('DELETE /v1/nodes/:id=2');
  assert.equal([...open], []);
});

test.run();
