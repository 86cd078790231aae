/** When a broker aborts a transaction whose timeout has passed before the broker took it over. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Deadlines } from '../../../src/kafka/broker/deadlines.ts';
import { TransactionCompleter } from '../../../src/kafka/broker/transaction-completer.ts';
import { ViewImage } from '../../../src/metadata/watching/view-image.ts';

const test = suite('the transaction completer');

test('after a start, a timed-out transaction has ten seconds to commit', () => {
  const late = { transactionalId: 'p', number: 1, state: 'Ongoing', startedAt: 0, timeoutMs: 1_000 };
  const deadlines = new Deadlines();
  const proposed: string[] = [];
  const completer = new TransactionCompleter({
    deadlines,
    image: ViewImage.empty,
    shell: {
      now: () => 0,
      unixMs: () => 60_000,
      callStore(method, parameters, done) {
        const { type } = parameters[0] as { type: string };
        if (method === 'propose') proposed.push(type);
        else done({ value: { value: type === 'list_transactions' ? [late] : late } as never });
      },
    },
    nextCorrelationId: () => 'broker 1',
    isUnwritable: () => false,
    askLeader: () => undefined,
  });
  completer.resumeAfterStart();
  deadlines.endDue(9_999);
  assert.equal(proposed, []);
  deadlines.endDue(10_000);
  assert.equal(proposed, ['abort_late_transaction']);
});

test.run();
