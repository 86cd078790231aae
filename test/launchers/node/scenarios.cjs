/** The same tests for each runner. Those whose names begin with "fails" must fail, and the others pass. */
/* oxlint-disable typescript/no-require-imports -- Jest loads it as CommonJS */
const assert = require('node:assert/strict');

const options = { topics: ['orders:2'] };

/** `runner`: its hooks and fake timers under common names. */
function defineScenarios(cluster, { test, describe, beforeAll, afterAll, afterEach, fakeTimers, realTimers }) {
  const topics = async () => (await cluster.listTopics()).map(({ name }) => name).sort();

  beforeAll(() => cluster.createTopic('prepared'));
  afterEach(realTimers);
  afterAll(async () => {
    assert.deepEqual(await topics(), ['nested', 'orders', 'prepared']);
    process.stderr.write('the teardown had its cluster\n');
  });

  test('a test leaves messages, a topic and a fault', 30_000, async () => {
    assert.equal(cluster.bootstrapServers.length, 3);
    assert.equal(process.env.KAFKA_BOOTSTRAP_SERVERS, cluster.bootstrapServers.join());
    await cluster.topic('orders').send('tea');
    await cluster.topic('left').send('over');
    await cluster.disturbRequests({ api: 'Produce', error: 'POLICY_VIOLATION', count: Infinity });
  });

  describe('a suite', () => {
    beforeAll(() => cluster.createTopic('nested'));

    for (const name of ['the next one has only what was prepared', 'and so has a later one']) {
      test(name, 30_000, async () => {
        assert.deepEqual(await topics(), ['nested', 'orders', 'prepared']);
        assert.equal((await cluster.topic('orders').messages()).length, 0);
        assert.equal((await cluster.disturbances()).length, 0);
        fakeTimers();
        await cluster.topic('orders').send({ value: { total: 5 } });
        const [{ value }] = await cluster.topic('orders').messages({ as: 'json' });
        assert.equal(value.total, 5);
      });
    }
  });

  test('fails by a wait', 5_000, async () => {
    await assert.rejects(cluster.topic('orders').messages({ atLeast: 1, timeoutMs: 100 }));
    const waiting = cluster.topic('bills').messages({ atLeast: 1 }); // the line of the wait
    await Promise.all([waiting, cluster.topic('bils').send('tea')]);
  });

  test('fails by the timeout of the runner', 1_500, async () => {
    await cluster.topic('invoices').messages({ atLeast: 1, timeoutMs: 20_000 });
  });
}

module.exports = { options, defineScenarios };
