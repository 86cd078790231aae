/** A registry that starts with a folder of schemas: restarts, resets and mistakes. */
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.js';
import { withCluster } from '../support/clusters.js';
import { askRegistry, register } from '../support/registry.js';
import { folderOf, note, price, PROJECT, record, SUBJECTS } from '../support/schema-project.js';

const test = suite('a folder of schemas');

const root = mkdtempSync(join(tmpdir(), 'conclave-schemas-'));
test.after(() => rmSync(root, { recursive: true }));

test('a folder is loaded once into a data folder, and is all that a reset leaves', async () => {
  const schemas = folderOf(root, PROJECT);
  symlinkSync(schemas, join(schemas, 'loop'), 'junction');
  const options = { nodes: 1, brokers: 1, dataDir: join(root, 'data'), schemaRegistry: { schemas } };
  const all = await withCluster('first', options, async (cluster) => {
    assert.equal(await askRegistry(cluster, 'GET /subjects'), SUBJECTS);
    const loaded = await askRegistry(cluster, 'GET /schemas');
    await register(cluster, 'other', { type: 'fixed', name: 'F', size: 1 });
    return loaded;
  });
  await withCluster('second', options, async (cluster) => {
    assert.equal(await askRegistry(cluster, 'GET /subjects/orders-value/versions'), [1]);
    await askRegistry(cluster, 'DELETE /subjects/orders-value');
    await cluster.reset();
    assert.equal(await askRegistry(cluster, 'GET /schemas'), all);
    await cluster.topic('orders').send({ value: { price: { cents: 5 } } }, { subject: 'orders-value' });
    assert.equal((await cluster.topic('orders').messages({ as: 'schema' }))[0]?.value, { price: { cents: 5 } });
  });
  writeFileSync(join(schemas, 'avro/orders-value.avsc'), record('shop.Order', price, note));
  writeFileSync(join(schemas, 'lost.proto'), 'syntax = "proto3"; import "gone.proto"; message A { Gone a = 1; }');
  const refusal = await startCluster(options).then((cluster) => cluster.stop().then(() => 'started'), String);
  assert.match(refusal, /orders-value\.avsc: the schema is incompatible .*note.*data folder.*; lost\.proto: /);
});

test.run();
