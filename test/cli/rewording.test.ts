/** The command chooses its advice by an error's code and details, never by its message. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { describeError } from '../../src/cli/errors.ts';
import { refusalIn } from '../../src/cli/remote/remote.ts';
import { errorOf } from '../../src/etcd/log/failure-tracker.ts';
import { notInVersion } from '../../src/definitions/calls/methods.ts';

const test = suite("the command's advice");
const shown = (code: string, message: string, details: object): string =>
  describeError(refusalIn({ error: { code, message, details } }));

test("a user's error keeps its message, even if that reads like the library's advice", () => {
  for (const kind of ['command', 'query'] as const) {
    const message = notInVersion({ name: 'till', version: 1, limitedBy: 'version' }, kind, 'refund');
    assert.is(shown('CallFailed', message, { command: 'pay' }), `CallFailed: ${message}`);
    assert.match(shown('InvalidArgument', message, { reason: 'notInVersion' }), 'conclave upgrade --url');
  }
});

test('a reason gets its advice, whatever the message says', () => {
  assert.match(shown('BrokerNotFound', 'None.', { reason: 'noBrokers' }), 'conclave broker add');
  assert.match(
    describeError(errorOf({ kind: 'unavailable', message: 'bad certificate' })),
    'so check the certificates',
  );
});

test.run();
