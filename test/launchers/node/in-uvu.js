/** A uvu file with failures of each kind. `uvu.test.ts` runs it, with the suite to run as its argument. */
import { testCluster, withReport } from 'conclave/uvu';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const errorWith = (message, fields) => Object.assign(new Error(message), fields);
const throwing = (value) => () => Promise.reject(value);
/** uvu's formatter throws on each of these. */
const UNUSUAL = [
  undefined,
  null,
  'a string',
  Symbol('a symbol'),
  { code: 42 },
  Object.freeze(errorWith('declined', { details: { status: 402 } })),
  errorWith('no stack', { stack: undefined }),
  errorWith('amounts differ', { name: 'AssertionError', actual: { cents: 1n }, expected: { cents: 2n } }),
];

const SUITES = {
  'unusual errors'() {
    testCluster(test, { brokers: 0 });
    for (const value of UNUSUAL) {
      test('plain', throwing(value));
      test('reported', withReport(throwing(value)));
    }
    test('passes', () => undefined);
  },
  'teardowns throw'() {
    test.after.each(throwing(new Error('from after.each')));
    test.after(throwing(new Error('from after all')));
    testCluster(test, { brokers: 0 });
    test('fails', throwing(new Error('from the test')));
  },
  failures() {
    const cluster = testCluster(test, { brokers: 1, topics: ['orders'] });
    test('refused', () => cluster.createTopic('orders'));
    test(
      'reported',
      withReport(async () => {
        await cluster.topic('orders').send('tea');
        throw new Error('no bill');
      }),
    );
    test('passes', async () => assert.equal(await cluster.topic('orders').messages(), []));
  },
  'wrong option'() {
    testCluster(test, { broker: 1 });
    test('passes', () => undefined);
  },
  'set-up throws'() {
    const cluster = testCluster(test, { brokers: 1 });
    test.before(() => cluster.getTopic('missing'));
    test('passes', () => undefined);
  },
};

SUITES[process.argv[2]]();
test.run();
