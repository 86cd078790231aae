/** What the log of a partition knows of its transactions. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { LogTransactions } from '../../../../src/kafka/broker/log/log-transactions.ts';
import {
  markerBatch,
  placeBatch,
  readHeader,
  readMarker,
  type BatchHeader,
} from '../../../../src/kafka/protocol/record-batch.ts';
import { batchOf } from '../../../../src/kafka/protocol/records.ts';

const test = suite('transactions of a log');
const WRITER = { producerId: 7, producerEpoch: 0 };

function placed(batch: Uint8Array, offset: number): BatchHeader {
  placeBatch(batch, offset, 1);
  return must(readHeader(batch), 'a batch');
}

const messageAt = (offset: number): BatchHeader =>
  placed(batchOf(['a'], { ...WRITER, baseSequence: 0, isTransactional: true }), offset);

test('readers get a transaction once its outcome is committed, not as soon as the leader has written it', () => {
  for (const commits of [true, false]) {
    const transactions = new LogTransactions();
    transactions.count(messageAt(3), null);
    assert.is(transactions.lastStableOffset(4), 3, 'the transaction is open');
    const marker = markerBatch({ commits, number: 1 }, WRITER, 0);
    transactions.count(placed(marker, 5), readMarker(marker));
    assert.is(transactions.lastStableOffset(4), 3, 'another leader may not have the marker');
    assert.is(transactions.lastStableOffset(5), 3, 'the marker is the next to be committed');
    assert.is(transactions.lastStableOffset(6), 6, 'the marker is committed');
  }
});

test.run();
