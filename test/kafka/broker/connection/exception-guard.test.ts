/** Which connection pays for an unexpected exception. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Deadlines } from '../../../../src/kafka/broker/deadlines.ts';
import { ExceptionGuard } from '../../../../src/kafka/broker/connection/exception-guard.ts';

const test = suite('exception guard');

test('an exception in a deferred callback closes only the connection that waits for it', () => {
  const events: string[] = [];
  const guard = new ExceptionGuard((error) => events.push(String(error)));
  const deadlines = new Deadlines();
  deadlines.guard = (callback) => guard.bind(callback);
  const fail = (): never => {
    throw new Error('bug');
  };
  guard.run(
    () => events.push('a closed'),
    () => deadlines.add(1, () => deadlines.add(2, fail)),
  );
  deadlines.endDue(1);
  guard.run(
    () => events.push('b closed'),
    () => deadlines.add(2, () => events.push('b served')),
  );
  deadlines.add(2, fail);
  deadlines.endDue(2);
  assert.equal(events, ['Error: bug', 'a closed', 'b served', 'Error: bug']);
});

test('no callback runs after the broker has stopped', () => {
  let runs = 0;
  const guard = new ExceptionGuard(() => undefined);
  const callback = guard.bind(() => (runs += 1));
  callback();
  guard.close();
  callback();
  assert.is(runs, 1);
});

test.run();
