/**
 * Reading a few messages costs about the same, however many others there are.
 * @alone The steps of code that another file has already run are not all counted.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { APIS } from '../../../src/kafka/broker/apis/handlers.ts';
import { KafkaClient } from '../../../src/kafka/client/client.ts';
import { collectMessages, type Selection } from '../../../src/kafka/client/collecting.ts';
import type { RequestOf } from '../../../src/kafka/protocol/api.ts';
import { readRequest, writeResponse, type Request } from '../../../src/kafka/protocol/frames.ts';
import { placeBatch } from '../../../src/kafka/protocol/record-batch.ts';
import { batchOf } from '../../../src/kafka/protocol/records.ts';
import type { fetch, listOffsets } from '../../../src/kafka/protocol/schemas/records.ts';
import { findTimeIn } from '../../../src/kafka/protocol/stored-records.ts';
import { assertGrowth } from '../../support/runtime/work.ts';

const test = suite('the cost of reading');

const ALL: Selection = { partition: null, offset: null, time: null, key: null, limit: null, last: null, atLeast: 0 };
const batchWith = (length: number): Buffer =>
  batchOf(Array.from({ length }, (_, at) => ({ key: `${at}`, value: 'v' })));

/** A client of a broker that has one partition with this many batches of this many messages. */
function clientOf(count: number, size: number): KafkaClient {
  const batches = Array.from({ length: count }, () => batchWith(size));
  for (const [place, batch] of batches.entries()) placeBatch(batch, place * size, 0);
  const respond = ({ api, message }: Request): object => {
    if (api.name === 'Metadata') return { topics: [{ name: 't', partitions: [{ leaderId: 1 }] }] };
    if (api.name === 'ListOffsets') {
      const isEnd = (message as RequestOf<typeof listOffsets>).topics[0]?.partitions[0]?.timestamp === -1;
      return { topics: [{ partitions: [{ offset: isEnd ? count * size : 0 }] }] };
    }
    const from = (message as RequestOf<typeof fetch>).topics[0]?.partitions[0]?.fetchOffset ?? 0;
    return { responses: [{ partitions: [{ records: Buffer.concat(batches.slice(Math.floor(from / size))) }] }] };
  };
  return new KafkaClient({
    exchange: async (_, frame) => {
      const request = readRequest(frame, APIS);
      return Buffer.concat(writeResponse(request, respond(request))).subarray(4);
    },
    pause: (reason) => Promise.reject(new Error(reason)),
  });
}

const offsetsOf = async (client: KafkaClient, selection: Partial<Selection>): Promise<unknown> =>
  (await collectMessages(client, 't', { ...ALL, ...selection }))?.messages.map(({ offset }) => offset);

const repeated = (act: () => unknown) => async (): Promise<void> => {
  for (let time = 0; time < 30; time += 1) await act();
};

test('one message is read without unpacking those after it', async () => {
  const readOne = (client: KafkaClient): (() => Promise<void>) =>
    repeated(async () => assert.equal(await offsetsOf(client, { offset: 3, limit: 1 }), [3]));
  await assertGrowth(readOne(clientOf(1, 10)), readOne(clientOf(10, 1_000)), 4);
});

test('a search by time stops at the first match', async () => {
  const small = batchWith(10);
  const large = batchWith(10_000);
  await assertGrowth(
    repeated(repeated(() => findTimeIn(small, 0, 3))),
    repeated(repeated(() => findTimeIn(large, 0, 3))),
    4,
  );
});

test('the last messages with a key are found across batches', async () => {
  assert.equal(await offsetsOf(clientOf(30, 10), { last: 3, key: Buffer.from('4') }), [274, 284, 294]);
});

test.run();
