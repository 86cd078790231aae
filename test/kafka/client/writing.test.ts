/** What the client knows about a write that has failed. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { KafkaClient } from '../../../src/kafka/client/client.ts';
import { createWriter } from '../../../src/kafka/client/writing.ts';
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';

const test = suite('writing');

test('only a refusal before the append shows that a message was not written', async () => {
  for (const [errorCode, unrefusedWrites] of [
    [ErrorCode.NOT_ENOUGH_REPLICAS, 0],
    [ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, 1],
    [ErrorCode.REQUEST_TIMED_OUT, 1],
  ]) {
    const client = {
      unrefusedWrites: 0,
      ask: () => Promise.resolve({ responses: [{ partitionResponses: [{ errorCode }] }] }),
      askLeader: (_: unknown, ask: (leader: number) => Promise<unknown>) => ask(1),
    } as unknown as KafkaClient;
    const write = createWriter(client, { topic: 'orders', partition: 0 }, { producerId: 1, producerEpoch: 0 });
    await write([{ key: null, value: null, headers: [] }]);
    assert.is(client.unrefusedWrites, unrefusedWrites);
  }
});

test.run();
