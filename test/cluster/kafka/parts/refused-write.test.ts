/** A write that brokers keep refusing ends between two attempts, so that its outcome is known. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterError } from '../../../../src/base/errors/errors.ts';
import { withClient, type HelperContext } from '../../../../src/cluster/kafka/helpers/helper-client.ts';
import { deadlineIn } from '../../../../src/consensus/client/waiting.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { produce } from '../../../../src/kafka/protocol/schemas/records.ts';
import { ManualClock } from '../../../consensus/client/manual-clock.ts';

const test = suite('a refused write');

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * Repeats a write with a timeout of 100 ms, and returns what has happened until the call ends. Each attempt waits 60 ms
 * before its request, and its item of `responseMs` for `errorCode`.
 */
async function write(errorCode: number, responseMs: readonly number[]): Promise<string[]> {
  const clock = new ManualClock();
  const events: string[] = [];
  const pass = async (ms: number): Promise<void> => {
    clock.advance(ms);
    await nextTurn();
  };
  const delays = responseMs.values();
  const cluster = {
    createPollDelay: () => nextTurn,
    async exchange() {
      events.push(`sent at ${clock.now()}`);
      await pass(delays.next().value ?? 0);
      throw new Error('The test supplies the response.');
    },
  } as unknown as HelperContext;
  const writing = withClient(cluster, deadlineIn(100, null, 'the write', clock), 'OutcomeUnknown', (client) =>
    client.askAny('orders', async () => {
      await pass(60);
      await client.ask(1, produce, { transactionalId: null, acks: -1, timeoutMs: 0, topicData: [] }).catch(() => null);
      events.push(`response at ${clock.now()}`);
      return { errorCode };
    }),
  );
  return writing.then(
    () => [],
    (error: unknown) => [...events, (error as ClusterError).code],
  );
}

test('the attempt that has begun before the timeout gets its response', async () => {
  assert.equal(await write(ErrorCode.NOT_ENOUGH_REPLICAS, [10, 10]), [
    'sent at 60',
    'response at 70',
    'sent at 130',
    'response at 140',
    'OutcomeUnknown',
  ]);
});

test('it waits at most one second for that', async () => {
  assert.equal(await write(ErrorCode.NOT_ENOUGH_REPLICAS, [10, 970]), [
    'sent at 60',
    'response at 70',
    'sent at 130',
    'OutcomeUnknown',
  ]);
});

test('after any other error, the call ends at its timeout', async () => {
  assert.equal(await write(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, [10, 10]), [
    'sent at 60',
    'response at 70',
    'OutcomeUnknown',
  ]);
});

test.run();
