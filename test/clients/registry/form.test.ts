/**
 * Confluent's deserializers read what the console's form has written, and the console shows their group, which has the
 * consumer protocol of KIP-848.
 * @long It starts a browser, and fetches a client for Python.
 */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { askRegistry } from '../../support/registry/registry.ts';
import { browsing, follow, press } from '../../support/service/browser.ts';
import { installFromPypi } from '../clients.ts';
import { startCluster } from '../clusters.ts';
import { endAll, startLines } from '../line-process.ts';

const test = suite("Kafka clients: the console's form");

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startCluster({ nodes: 1, brokers: 1, schemaRegistry: true, proposalTimeoutMs: 30_000 });
  return cluster;
});
test.after.each(endAll);

const fields = [
  { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 20, scale: 18 } },
  { name: 'id', type: 'long' },
];
/** By format, which is also the topic: the schema, what is typed, and what Python prints. */
const MESSAGES = {
  AVRO: [
    JSON.stringify({ type: 'record', name: 'Order', fields }),
    '{"price": 1.000000000000000001, "id": 1152921504606847000}',
    "{'price': Decimal('1.000000000000000001'), 'id': 1152921504606847000}",
  ],
  JSON: [
    JSON.stringify({ type: 'object', properties: { price: { type: 'number' }, name: { type: 'string' } } }),
    '{"price": 2.0, "name": "Müller  & Co"}',
    "{'price': 2.0, 'name': 'Müller  & Co'}",
  ],
  PROTOBUF: [
    'syntax = "proto3"; package shop; message Moment { int64 seconds = 1; int32 nanos = 2; }',
    '{"seconds": 9007199254740993, "nanos": 5}',
    '(9007199254740993, 5)',
  ],
} as const;

inBrowser('all three formats are read as they were typed, and the group shows its member', async () => {
  const folder = await installFromPypi('confluent-kafka', ['avro', 'protobuf', 'json']).catch((error: unknown) => {
    console.log(`skipped: Confluent's deserializers: ${String(error)}`);
    return null;
  });
  if (folder === null) return;
  for (const [schemaType, [schema, typed]] of Object.entries(MESSAGES)) {
    await cluster.store().createTopic(schemaType, { partitions: 1, replicationFactor: 1 });
    await askRegistry(cluster, `POST /subjects/${schemaType}-value/versions`, { schemaType, schema });
    await onPage({ hash: `#/topics/${schemaType}` }, async (page) => {
      await press(page, 'Write a message');
      await page.getByRole('textbox', { name: 'Value', exact: true }).fill(typed);
      await press(page, 'Write');
      await page.getByText('Written to partition 0').waitFor();
    });
  }
  const script = fileURLToPath(new URL('form-reader.py', import.meta.url));
  const addresses = [cluster.bootstrapServers.join(), cluster.schemaRegistryUrl ?? ''];
  const reader = startLines(['env', `PYTHONPATH=${folder}`, 'PYTHONUTF8=1', 'python3', script, ...addresses]);
  await reader.haveCome(4);
  assert.equal(reader.lines, [...Object.values(MESSAGES).map((message) => message[2]), 'committed']);
  assert.is((await cluster.consumerGroups()).find(({ groupId }) => groupId === 'modern')?.type, 'consumer');
  await onPage({ hash: '#/groups' }, async (page) => {
    await follow(page, 'modern');
    await page
      .getByRole('region', { name: 'Members' })
      .getByRole('row', { name: /reader-1.*AVRO/ })
      .waitFor();
    await page
      .getByRole('region', { name: 'Offsets' })
      .getByRole('row', { name: /^AVRO 0 1 / })
      .waitFor();
    await page
      .getByText(/^stable$/i)
      .first()
      .waitFor();
    await reader.end();
    await page
      .getByText(/^empty$/i)
      .first()
      .waitFor();
  });
});

test.run();
