/** The limit of the warm loads does the work that it claims before it responds. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Connection } from '../../bench/kafka/connection.js';
import { createTopic, withContenders } from '../../bench/kafka/contenders.js';
import { idOfTopic } from '../../bench/kafka/limit/setup.js';
import type { ResponseOf } from '../../src/kafka/protocol/api.js';
import { readHeader } from '../../src/kafka/protocol/record-batch.js';
import { batchOf } from '../../src/kafka/protocol/records.js';
import { offsetCommit } from '../../src/kafka/protocol/schemas/groups.js';
import { fetch, produce } from '../../src/kafka/protocol/schemas/records.js';
import { endTxn } from '../../src/kafka/protocol/schemas/transactions.js';
import { must } from '../../src/errors/assert.js';

const test = suite('limit of the warm loads');
const topicId = idOfTopic('events');
const ENTRY_BYTES = 256;

function withLimit(body: (open: () => Promise<Connection>, folder: string) => Promise<void>): Promise<void> {
  return withContenders(['limit on disk'], null, async ([limit], folder) => {
    const { addresses } = must(limit, 'the limit');
    await createTopic({ addresses }, 'events');
    await body(() => Connection.open(addresses[0] ?? ''), join(folder, readdirSync(folder)[0] ?? ''));
  });
}

function send(connection: Connection, records: Uint8Array, transactionalId: string | null = null): Promise<unknown> {
  const topicData = [{ name: '', topicId, partitionData: [{ index: 0, records }] }];
  return connection.mustAnswer(produce, 13, { transactionalId, acks: -1, timeoutMs: 1_000, topicData });
}

/** The batches from this offset on. */
async function read(connection: Connection, fetchOffset: number, sessionEpoch = 0): Promise<Uint8Array> {
  const topics = [{ topic: '', topicId, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000 }] }];
  const request = { maxWaitMs: 60_000, minBytes: 1, sessionEpoch, topics, forgottenTopicsData: [] };
  const { responses } = await connection.mustAnswer<ResponseOf<typeof fetch>>(fetch, 18, request);
  return must(responses[0]?.partitions[0]?.records, 'batches');
}

const sizesOf = (folder: string, file: string): number[] =>
  [1, 2, 3].map((id) => statSync(join(folder, `broker-${id}`, file)).size);

/** How many entries the second fastest node has. */
function entriesOfMajority(folder: string): number | undefined {
  return [1, 2, 3].map((id) => readFileSync(join(folder, `node-${id}`)).indexOf(0) / ENTRY_BYTES).sort()[1];
}

test('an acknowledged batch is in the files of all brokers, and reaches waiting and later consumers', async () => {
  await withLimit(async (open, folder) => {
    const producer = await open();
    const consumer = await open();
    const batch = batchOf(['a', 'b']);
    assert.is((await read(consumer, 0)).length, 0);
    const waiting = read(consumer, 0, 1);
    await send(producer, batch);
    assert.equal(sizesOf(folder, `${topicId}-0`), Array(3).fill(batch.length));
    assert.is((await waiting).length, batch.length);
    await send(producer, batch);
    assert.is(readHeader(await read(consumer, 2, 2))?.baseOffset, 2);
    assert.is((await read(consumer, 0)).length, 2 * batch.length);
  });
});

test('a commit is one entry on a majority of the nodes, and a transaction is three and a marker', async () => {
  await withLimit(async (open, folder) => {
    const client = await open();
    const topics = [{ name: '', topicId, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    await client.mustAnswer(offsetCommit, 10, { groupId: 'readers', topics });
    assert.is(entriesOfMajority(folder), 1);
    await send(client, batchOf(['a']), 'writer');
    await client.mustAnswer(endTxn, 5, { transactionalId: 'writer', producerId: 1, producerEpoch: 0, committed: true });
    assert.is(entriesOfMajority(folder), 4);
    assert.ok(sizesOf(folder, 'markers-0').every((size) => size > 0));
  });
});

test.run();
