/** A uvu file with failures of each kind. `uvu.test.ts` runs it, with the suite to run as its argument. */
import { testCluster, withReport } from 'conclave/uvu';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const SUITES = {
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
