/**
 * The registry in a running cluster: under faults, after resets and restarts, and against foreign callers.
 * @long It starts a cluster for each test.
 */
import { execFileSync } from 'node:child_process';
import { request } from 'node:http';
import type { Worker } from 'node:worker_threads';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { codeOf, startTestCluster, withCluster } from '../../support/clusters.ts';
import { runCommand } from '../../support/cli/command.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';
import { askRegistry, register } from '../../support/registry/registry.ts';
import { isInFull } from '../../support/in-full.ts';

const OPTIONS = { nodes: 1, brokers: 3, schemaRegistry: true, proposalTimeoutMs: 60_000 } as const;
const fixed = (size: number): object => ({ type: 'fixed', name: 'F', size });
const schemaOf = async (cluster: Cluster, id: number): Promise<unknown> =>
  JSON.parse(((await askRegistry(cluster, `GET /schemas/ids/${id}`)) as { schema: string }).schema);

const test = suite('the registry in a cluster');

test('it is one more thread, and needs brokers and a free port', async () => {
  assert.is(await codeOf(startTestCluster({ schemaRegistry: true })), 'InvalidArgument');
  await withCluster('late', { nodes: 1, brokers: 1, reuseThreads: false }, async (cluster) => {
    // Idle threads of earlier tests may end at any time, so only new ones count.
    const started: Worker[] = [];
    const note = (worker: Worker): void => void started.push(worker);
    process.on('worker', note);
    assert.equal([cluster.schemaRegistryUrl, await cluster.store().listTopics()], [undefined, []]);
    const port = Number(cluster.broker(1).address.split(':')[1]);
    const refusal = await cluster.startSchemaRegistry({ port }).catch(String);
    assert.match(refusal, /Cannot listen on \S+ for the schema registry: the port is in use/);
    assert.match(await cluster.startSchemaRegistry(), /^http:\/\/127\.0\.0\.1:\d+$/);
    process.off('worker', note);
    assert.is(started.filter(({ threadId }) => threadId !== -1).length, 1);
    assert.is(await codeOf(cluster.startSchemaRegistry()), 'InvalidArgument');
    assert.is((await cluster.store().getTopic('_schemas'))?.config.extra['cleanup.policy'], 'compact');
  });
});

test('schemas that are registered while brokers die get their own ids, and outlive the process', async () => {
  await withDataDir(async (dataDir) => {
    const ids = await withCluster('first', { ...OPTIONS, dataDir }, async (cluster) => {
      const given: number[] = [];
      for (const id of cluster.brokerIds) {
        const sizes = Array.from({ length: 10 }, (_, at) => given.length + at + 1);
        const registering = sizes.map((size) => register(cluster, `s${size}`, fixed(size)));
        await Promise.race(registering);
        await cluster.broker(id).kill();
        given.push(...(await Promise.all(registering)));
        await cluster.broker(id).restart();
        await cluster.waitForHealthy({ brokers: true });
      }
      return given;
    });
    assert.is(new Set(ids).size, 30);
    await withCluster('second', { ...OPTIONS, dataDir }, async (cluster) => {
      for (const [at, id] of ids.entries()) assert.equal(await schemaOf(cluster, id), fixed(at + 1));
      assert.is(await register(cluster, 'new', fixed(99)), 31);
    });
  });
});

if (isInFull)
  test('without brokers it still reads, and a write that timed out never shares its id', async () => {
    await withCluster('outage', { ...OPTIONS, proposalTimeoutMs: 2_000 }, async (cluster) => {
      const attempt = (size: number): Promise<number> => register(cluster, `s${size}`, fixed(size)).catch(() => 0);
      await eventually(() => attempt(1), 'the first schema');
      const [partition] = await cluster.store().listPartitions('_schemas');
      const followers = cluster.brokerIds.filter((id) => id !== partition?.leader);
      for (const id of followers) await cluster.brokerLink(partition?.leader ?? 0, id).cut();
      // The leader has the record, but cannot commit it.
      assert.match(await register(cluster, 's2', fixed(2)).then(String, String), '50002');
      assert.is(await attempt(3), 0);
      assert.equal(await schemaOf(cluster, 1), fixed(1));
      await cluster.heal();
      const ids = [await eventually(() => attempt(2), 'the second'), await eventually(() => attempt(3), 'the third')];
      assert.equal(await Promise.all(ids.map((id) => schemaOf(cluster, id))), [fixed(2), fixed(3)]);
      for (const id of cluster.brokerIds) await cluster.broker(id).kill();
      assert.equal([await schemaOf(cluster, 1), await attempt(1)], [fixed(1), 1]);
    });
  });

test('a reset ends the subjects but not the ids, even after a restart', async () => {
  await withDataDir(async (dataDir) => {
    await withCluster('first', { ...OPTIONS, dataDir }, async (cluster) => {
      await register(cluster, 'a', fixed(1));
      await cluster.broker(1).kill();
      await cluster.reset();
      assert.equal(await askRegistry(cluster, 'GET /subjects?deleted=true'), []);
      assert.is(await register(cluster, 'a', fixed(2)), 2);
      await cluster.reset();
    });
    await withCluster('second', { ...OPTIONS, dataDir }, async (cluster) => {
      assert.equal(await askRegistry(cluster, 'GET /subjects'), []);
      assert.equal([await schemaOf(cluster, 1), await schemaOf(cluster, 2)], [fixed(1), fixed(2)]);
      assert.equal([await register(cluster, 'a', fixed(3)), await register(cluster, 'b', fixed(1))], [3, 1]);
    });
  });
});

test('it follows what others do to its topic', async () => {
  await withCluster('topic', { ...OPTIONS, brokers: 1 }, async (cluster) => {
    await register(cluster, 'a', fixed(1));
    const topic = cluster.topic('_schemas');
    const dump = await topic.messages();
    const lists = (subjects: string): Promise<boolean> =>
      eventually(async () => String(await askRegistry(cluster, 'GET /subjects')) === subjects, `subjects ${subjects}`);
    await cluster.store().deleteTopic('_schemas');
    await lists('');
    await topic.send(dump);
    await lists('a');
    assert.is(await register(cluster, 'b', fixed(2)), 2);
    assert.is((await cluster.store().getTopic('_schemas'))?.config.extra['cleanup.policy'], 'compact');
    await topic.empty();
    await lists('');
    assert.is(await register(cluster, 'c', fixed(3)), 3);
  });
});

if (isInFull)
  test('a write ends in time if its topic has no partition', async () => {
    await withCluster(
      'unplaced',
      { ...OPTIONS, brokers: 1, proposalTimeoutMs: 2_000 },
      async (cluster) => {
        const store = cluster.store();
        const wait = { timeoutMs: 60_000 };
        await store.deleteTopic('_schemas', wait);
        await store.createTopic('_schemas', { partitions: 1, replicationFactor: 1, assignment: 'none' }, wait);
        assert.match(await register(cluster, 'a', fixed(1)).then(String, String), '50002');
      },
      60_000,
    );
  });

if (isInFull)
  test('it takes a schema while the thread of its host is blocked', async () => {
    await withCluster('blocked', { ...OPTIONS, brokers: 1 }, async (cluster) => {
      const posted = `{ method: 'POST', body: new Blob([JSON.stringify({ schema: '"int"' })]) }`;
      execFileSync(process.execPath, ['-e', `fetch('${cluster.schemaRegistryUrl}/subjects/a/versions', ${posted})`], {
        timeout: 60_000,
      });
      assert.is(await schemaOf(cluster, 1), 'int');
    });
  });

test('migrate moves its schemas, which a registry of the target then serves', async () => {
  await withDataDir(async (dataDir) => {
    await withCluster('source', { ...OPTIONS, brokers: 1, dataDir }, async (source) => {
      await register(source, 'sizes', fixed(1));
      await source.topic('orders').send({ value: Uint8Array.of(7) }, { subject: 'sizes' });
    });
    await withCluster('target', { nodes: 1, brokers: 1, proposalTimeoutMs: 60_000 }, async (target) => {
      const moved = await runCommand([
        'migrate',
        '--to',
        'kafka',
        '--data',
        dataDir,
        '--bootstrap',
        target.bootstrapServers.join(),
      ]);
      assert.is(moved.exitCode, 0, moved.stderr);
      await target.startSchemaRegistry();
      assert.equal((await target.topic('orders').messages({ as: 'schema' }))[0]?.value, Uint8Array.of(7));
    });
  });
});

function statusOf(url: string | undefined, headers: Record<string, string>, body?: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'PUT';
    request(`${url}/config`, { method, headers, agent: false }, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end(body);
  });
}

test('web pages, foreign names and malformed bodies are refused', async () => {
  await withCluster('guards', { ...OPTIONS, brokers: 1 }, async ({ schemaRegistryUrl: url }) => {
    const foreign = [
      { Origin: 'https://a.example' },
      { 'Sec-Fetch-Site': 'same-site' },
      { Host: 'a.example' },
      { Host: 'a' },
    ];
    for (const headers of foreign) assert.is(await statusOf(url, headers), 403, JSON.stringify(headers));
    assert.is(await statusOf(url, { Host: 'localhost:1', 'Sec-Fetch-Site': 'none' }), 200);
    assert.is(await statusOf(url, { 'Content-Type': 'text/plain' }, '{}'), 415);
    for (const body of ['', '[]', `{"a":${'['.repeat(1e5)}${']'.repeat(1e5)}}`])
      assert.is(await statusOf(url, {}, body), 400);
    assert.is(await statusOf(url, { Connection: 'keep-alive' }, ' '.repeat(5e6)), 413);
  });
});

if (isInFull)
  test('on another address it warns, and takes the names of containers', async () => {
    const warnings: string[] = [];
    const brokers = { count: 1, onWarning: (line: string) => warnings.push(line) };
    await withCluster(
      'open',
      { nodes: 1, brokers, schemaRegistry: { host: '0.0.0.0' } },
      async ({ schemaRegistryUrl }) => {
        assert.match(warnings.join(), /^the schema registry listens on 0\.0\.0\.0:\d+: anyone/);
        const hosts = ['schema-registry:8081', 'host.docker.internal', 'a.example'];
        assert.equal(await Promise.all(hosts.map((Host) => statusOf(schemaRegistryUrl, { Host }))), [200, 200, 403]);
      },
    );
  });

if (isInFull)
  test('passwords and access lists of the brokers do not keep it out', async () => {
    const brokers = { count: 1, strict: true, sasl: { users: { a: 'secret' } }, authorization: { superUsers: ['a'] } };
    await withCluster('secured', { ...OPTIONS, brokers }, async (cluster) => {
      assert.is(await register(cluster, 'a', fixed(1)), 1);
      assert.equal(cluster.findings(), []);
    });
  });

if (isInFull)
  test('no request sees a part of a dump, and a reset fits small messages', async () => {
    const brokers = { count: 1, config: { 'message.max.bytes': 20_000 } };
    await withCluster('dump', { ...OPTIONS, brokers }, async (cluster) => {
      const count = 3_000;
      const records = Array.from({ length: count }, (_, at) => {
        const subject = `s${at}`;
        const schema = JSON.stringify(fixed(at));
        const key = JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 });
        return { key, value: JSON.stringify({ subject, version: 1, id: at + 1, schema }) };
      });
      for (let at = 0; at < count; at += 50) await cluster.topic('_schemas').send(records.slice(at, at + 50));
      await cluster.disturbRequests({ api: ['Fetch'], topic: '_schemas', delayMs: 600 });
      assert.is(((await askRegistry(cluster, 'GET /subjects')) as unknown[]).length, count);
      await cluster.reset();
      assert.equal(
        [await schemaOf(cluster, count), await register(cluster, 'new', '"int"')],
        [fixed(count - 1), count + 1],
      );
      assert.ok((await cluster.topic('_schemas').messages()).length > count, 'the old schemas are stored');
    });
  });

test('a message is decoded in the context of its topic, and findings are there with the response', async () => {
  await withCluster('contexts', { ...OPTIONS, brokers: { count: 1, strict: false } }, async (cluster) => {
    await register(cluster, 'other', '"string"');
    await register(cluster, ':.team:Size', { type: 'enum', name: 'Size', symbols: ['S', 'M'] });
    const references = [{ name: 'Size', subject: 'Size', version: 1 }];
    await register(cluster, ':.team:shirts-value', ['null', 'Size'], { references, ruleSet: { domainRules: [{}] } });
    assert.equal(
      cluster.findings().map(({ rule }) => rule),
      ['invalid-rule'],
    );
    await register(cluster, 'another', '"int"');
    await cluster.topic('shirts').send({ value: 'M' }, { subject: ':.team:shirts-value' });
    assert.equal((await cluster.topic('shirts').messages({ as: 'schema' }))[0]?.value, 'M');
  });
});

test.run();
