/** The scenarios that all of Node's runners have. Each is a `describe`, and most share the cluster of the file. */
/* oxlint-disable typescript/no-require-imports -- Jest loads it as CommonJS */
const { appendFileSync } = require('node:fs');
const { Kafka, logLevel, Partitioners } = require('kafkajs');

const OPTIONS = { brokers: 1, topics: ['orders'] };

function fail() {
  throw new Error('on purpose');
}

/** A promise, with the function that resolves it. */
function signal() {
  const { promise, resolve } = Promise.withResolvers();
  return Object.assign(promise, { resolve });
}

function verbsOf(scenario, clusterOf) {
  const leave = async (word) => {
    await clusterOf().topic('orders').send(word);
    await clusterOf()
      .createTopic(`${scenario}.${word}`)
      .catch((error) => (error.code === 'TopicExists' ? undefined : Promise.reject(error)));
  };
  const look = async (step) => {
    const names = (await clusterOf().listTopics()).map(({ name }) => name.split('.'));
    const topics = names.filter(([of]) => of === scenario).map(([, word]) => word);
    const values = (await clusterOf().topic('orders').messages()).map(({ value }) => value);
    appendFileSync(
      process.env.SCENARIO_JOURNAL,
      `${scenario}\t${step}\t${topics.sort().join(' ')} | ${values.join(' ')}\n`,
    );
  };
  const lookAndLeave = (step, word) => look(step).then(() => leave(word));
  return { leave, look, lookAndLeave };
}

/** A producer that writes to its own topic, and stays connected. */
function clientOf(topic, clusterOf) {
  let producer;
  const write = async () => {
    const kafka = new Kafka({ clientId: topic, brokers: clusterOf().bootstrapServers, logLevel: logLevel.NOTHING });
    producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await Promise.all([clusterOf().createTopic(topic), producer.connect()]);
    await producer.send({ topic, messages: [{ value: 'left' }] });
  };
  return { write, disconnect: () => producer.disconnect().then(() => clusterOf().waitForIdle()) };
}

function hooks({ scenario, test, beforeAll, afterAll, beforeEach, afterEach, describe, testCluster }) {
  scenario('set-up', ({ leave, look, lookAndLeave }) => {
    beforeAll(() => leave('prepared'));
    afterAll(() => look('teardown'));
    for (const step of ['first', 'next']) test(step, () => lookAndLeave(step, 'left'));
  });
  const aroundTests = ({ leave, lookAndLeave }) => {
    beforeEach(() => leave('own'));
    afterEach(() => lookAndLeave('after', 'late'));
  };
  const twoTests = ({ look }) => ['first', 'next'].forEach((step) => test(step, () => look(step)));
  scenario('hooks-of-each-test', (verbs) => {
    aroundTests(verbs);
    twoTests(verbs);
  });
  describe('hooks-declared-first', () => {
    const verbs = verbsOf('hooks-declared-first', () => cluster);
    beforeAll(() => verbs.leave('prepared'));
    afterAll(() => verbs.look('teardown'));
    aroundTests(verbs);
    const cluster = testCluster(OPTIONS);
    twoTests(verbs);
  });
  describe('hooks-outside', () => {
    let cluster;
    const verbs = verbsOf('hooks-outside', () => cluster);
    aroundTests(verbs);
    describe('inside', () => {
      cluster = testCluster(OPTIONS);
      // The addresses must be there, in whatever order the runner calls the hooks.
      beforeAll(() => void cluster.bootstrapServers);
      twoTests(verbs);
    });
  });
}

function failures({ scenario, test, slowTest, beforeAll, afterAll, beforeEach, afterEach, describe, cluster }) {
  const nextGroup = (look, ...steps) => describe('next', () => steps.forEach((step) => test(step, () => look(step))));
  scenario('set-up-throws', ({ look }) => {
    describe('fails', () => {
      beforeAll(() => cluster.topic('orders').send('half').then(fail));
      test('never runs', fail);
    });
    nextGroup(look, 'next');
  });
  scenario('hook-before-throws', ({ leave, look }) => {
    describe('fails', () => {
      beforeEach(() => leave('left').then(fail));
      test('never runs', fail);
    });
    nextGroup(look, 'next', 'later');
  });
  scenario('hook-after-throws', ({ leave, look }) => {
    describe('fails', () => {
      afterEach(fail);
      test('leaves', () => leave('left'));
    });
    nextGroup(look, 'next', 'later');
  });
  scenario('teardown-leaves', ({ leave, look }) => {
    describe('fails', () => {
      afterAll(() => leave('late').then(fail));
      test('leaves', () => leave('left'));
    });
    describe('next', () => {
      beforeAll(() => leave('prepared'));
      test('next', () => look('next'));
    });
  });
  scenario('teardown-undoes', ({ leave, look }) => {
    describe('tidy', () => {
      beforeAll(() => leave('prepared'));
      afterAll(() => cluster.deleteTopic('teardown-undoes.prepared').then(() => undefined));
      test('first', () => look('first'));
    });
    nextGroup(look, 'next');
  });
  scenario('timeout', ({ leave, look }) => {
    // On a slow machine, a test that left something itself could do so after its time.
    describe('fails', () => {
      beforeEach(() => leave('left'));
      slowTest('hangs', 50, () => new Promise((resolve) => setTimeout(resolve, 500)));
    });
    test('next', () => look('next'));
  });
}

function groups({ scenario, test, concurrently, beforeAll, afterAll, describe, cluster }) {
  scenario('nested-groups', ({ leave, lookAndLeave }) => {
    beforeAll(() => leave('outer'));
    test('leaves', () => leave('left'));
    describe('inside', () => {
      beforeAll(() => leave('inner'));
      for (const step of ['first', 'next']) test(step, () => lookAndLeave(step, 'left'));
    });
  });
  scenario('concurrent', ({ leave, look }) => {
    const quicker = signal();
    test('leaves', () => leave('left'));
    concurrently({
      quicker: () => leave('own').finally(quicker.resolve),
      async slower() {
        await Promise.all([leave('own'), quicker]);
        await cluster.waitForIdle({ quietMs: 300 });
        await look('slower');
      },
    });
    test('next', () => look('next'));
  });
  scenario('same-name', ({ leave, look }) => {
    describe('twin', () => test('leaves', () => leave('left')));
    describe('twin', () => {
      beforeAll(() => leave('prepared'));
      for (const step of ['first', 'next']) test(step, () => look(step));
    });
  });
  scenario('leftover-in-use', ({ leave, look }) => {
    const client = clientOf('leftover-in-use.left', () => cluster);
    test('writes', client.write);
    describe('next', () => {
      beforeAll(() => leave('prepared'));
      test('disconnects', client.disconnect);
      test('next', () => look('next'));
    });
  });
  scenario('leftover-of-group', ({ look }) => {
    const client = clientOf('leftover-of-group.left', () => cluster);
    describe('writes', () => {
      afterAll(client.disconnect);
      test('writes', client.write);
    });
    describe('next', () => test('next', () => look('next')));
  });
}

/** `concurrentGroups` runs two definitions of groups at once. */
function defineConcurrentGroups({ scenario, test, beforeAll, cluster }, concurrentGroups) {
  scenario('concurrent-groups', ({ leave, look }) => {
    const prepared = signal();
    const quicker = signal();
    concurrentGroups(
      () => test('quicker', () => prepared.then(quicker.resolve)),
      () => {
        beforeAll(async () => {
          await leave('prepared').finally(prepared.resolve);
          await quicker.then(() => cluster.waitForIdle({ quietMs: 300 }));
        });
        test('first', () => cluster.waitForIdle());
        test('next', () => look('next'));
      },
    );
  });
}

/** `runner`: its functions under common names. Returns them, with what the runner's own scenarios need. */
function defineScenarios(runner) {
  const cluster = runner.testCluster(OPTIONS);
  const verbs = (name) => verbsOf(name, () => cluster);
  const scenario = (name, define) => runner.describe(name, () => define(verbs(name)));
  const all = { ...runner, cluster, scenario, verbs };
  runner.afterAll(() => verbs('last-hook').look('teardown'));
  for (const define of [hooks, failures, groups]) define(all);
  return all;
}

module.exports = { clientOf, defineConcurrentGroups, defineScenarios, fail, OPTIONS, verbsOf };
