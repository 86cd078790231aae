/**
 * `drillCalls()`: what it tries, what fails a run, and what a run leaves behind.
 * @long Each run starts a cluster.
 */
import { fileURLToPath } from 'node:url';
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { countLeftOut, planFaults, type CallCounts } from '../../../src/drill/calls/call-plan.ts';
import { drillCalls, type Cluster, type ClusterError } from '../../../src/index.ts';
import { startProgram } from '../../support/cli/command.ts';
import bank from '../../support/machines/bank-machine.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('drillCalls()');

const stateMachine = new URL('../../support/machines/bank-machine.ts', import.meta.url);
const brokerOf = (id: number) => ({ id, addr: `broker-${id}:9092` });

/** Its timeout shortens the slow calls. */
async function retry<Result>(call: (options: object) => Promise<Result>): Promise<Result> {
  for (let options = {}; ;) {
    try {
      return await call({ ...options, timeoutMs: 500 });
    } catch (thrown) {
      const { code, details, retryable } = thrown as ClusterError;
      if (code === 'OutcomeUnknown') options = { requestId: details['requestId'] };
      else if (!retryable) throw thrown;
    }
  }
}

const deposit = (cluster: Cluster) => retry((options) => cluster.client(bank, options).deposit('ann', 1));

test("a correct program passes each error of a method's first three calls, and a slow first call", async () => {
  const { tried, notReached, leftOut } = await drillCalls({
    stateMachine,
    setUp: deposit,
    async run(cluster) {
      for (let count = 0; count < 4; count += 1) await deposit(cluster);
      return retry((options) => cluster.client(bank, { ...options, consistency: 'local' }).balance('ann'));
    },
    check: (_, { prepared, result }) => assert.equal([prepared, result], [1, 5]),
  });
  const ofWrite = ['Timeout', 'NoLeader', 'Overloaded', ...[false, true, 'late'].map((end) => `OutcomeUnknown ${end}`)];
  assert.equal(
    tried.map((fault) => Object.values(fault).join(' ')),
    [
      ...['', ' 1', ' 2'].flatMap((skip) => ofWrite.map((error) => `deposit ${error}${skip}`)),
      'deposit OutcomeUnknown false 3',
      'deposit OutcomeUnknown true 3',
      'deposit OutcomeUnknown true 5000',
      ...['Timeout', 'Overloaded', 'Timeout 5000'].map((error) => `balance ${error}`),
    ],
  );
  assert.equal([notReached, leftOut], [[], 0]);
});

test('later writes get OutcomeUnknown up to the twentieth, and the others are left out', () => {
  const countsOf = (calls: number, isWrite: boolean): CallCounts =>
    new Map([['Timeout', calls], ...(isWrite ? [['OutcomeUnknown', calls] as const] : [])]);
  const lastHit = (counts: CallCounts, callsPerMethod: number): number =>
    1 + Math.max(...planFaults('any', counts, callsPerMethod).map(({ skip = 0 }) => skip));
  for (const [calls, isWrite, callsPerMethod, hit] of [
    [25, true, 3, 20],
    [25, true, 22, 22],
    [25, false, 3, 3],
    [25, false, 1, 1],
    [2, true, 2 ** 40, 2],
  ] as const) {
    const counts = countsOf(calls, isWrite);
    assert.is(lastHit(counts, callsPerMethod), hit);
    assert.equal(countLeftOut(counts, callsPerMethod), { calls: calls - hit, writes: isWrite ? calls - hit : 0 });
  }
});

test('a write that is left out causes a warning, and a read does not', async () => {
  const run = async (cluster: Cluster): Promise<void> => {
    const store = cluster.store();
    for (let id = 1; id <= 21; id += 1) await retry((options) => store.registerBroker(brokerOf(id), options));
    for (let count = 0; count < 3; count += 1) await retry((options) => store.listTopics(options));
  };
  const warnings = await warningsOf(async () => assert.is((await drillCalls({ run, callsPerMethod: 1 })).leftOut, 3));
  assert.match(warnings.join(), /left out the last 1 of registerBroker\(\)\. .*callsPerMethod/);
});

test("it names each method's first failure with its line, and a late write lands before check", async () => {
  const drill = drillCalls({
    electionTimeoutMs: 60_000,
    async run(cluster) {
      const store = cluster.store();
      await store.listTopics();
      await store.registerBroker(brokerOf(1)).catch(() => undefined);
      return store.getBroker(1);
    },
    check: async (cluster, { result }) => assert.equal(await cluster.store().getBroker(1), result, 'It has landed.'),
    calls: ['listTopics', 'registerBroker'],
  });
  const lines = ((await drill.catch((error: unknown) => error)) as Error).message.split('\n');
  assert.equal(
    lines.filter((line) => /^await|has thrown/.test(line)).map((line) => line.slice(0, 110)),
    [
      "await cluster.disturbCalls({ calls: ['listTopics'], error: 'Timeout' });",
      '  run() has thrown: ClusterError: This error was injected into listTopics() by disturbCalls() or chaos(). This',
      "await cluster.disturbCalls({ calls: ['registerBroker'], error: 'OutcomeUnknown', afterEffect: 'late' });",
      '  check() has thrown: Assertion: It has landed.',
    ],
  );
});

test('it finds a watch that resumes after Compacted, by the limit of a run', () =>
  rejects(
    drillCalls({
      calls: 'watch',
      runTimeoutMs: 2_000,
      setUp: (cluster) => cluster.store().registerBroker(brokerOf(1)),
      async run(cluster) {
        for (const store = cluster.store(); ;) {
          const watch = store.watch({ fromIndex: 0 })[Symbol.asyncIterator]();
          if (await watch.next().catch(() => null)) return;
        }
      },
    }),
    /error: 'Compacted' }\);\n {2}run\(\) had not ended after 2000 ms/,
  ));

test('after a run, its signal is aborted, and its calls and watches never settle', async () => {
  const signals: AbortSignal[] = [];
  const lateLoops: (() => unknown)[] = [];
  let afterEnd = 0;
  const { notReached } = await drillCalls({
    calls: ['getTopic', 'deleteTopic'],
    setUp(cluster, { signal }) {
      signals.push(signal);
      const store = cluster.store();
      const watch = () => store.watch()[Symbol.asyncIterator]().next();
      const loop = async (call: () => Promise<unknown>) => {
        for (; afterEnd < 100; afterEnd += Number(signal.aborted)) await call().catch(() => undefined);
      };
      for (const call of [() => store.groups.list(), () => cluster.status(), watch]) {
        void loop(call);
        lateLoops.push(() => loop(call));
      }
    },
    run: (cluster) => retry((options) => cluster.store().getTopic('a', options)),
  });
  for (const begin of lateLoops) void begin();
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal([afterEnd, signals.filter(({ aborted }) => aborted).length], [0, 5]);
  assert.equal(notReached, [{ calls: ['deleteTopic'] }]);
});

test('an uncaught error fails its run, and does not reach the test runner', async () => {
  const { exitCode, stdout } = await startProgram(fileURLToPath(new URL('in-node-test.ts', import.meta.url)), []).ended;
  assert.is(exitCode, 1);
  assert.match(stdout, /disturbCalls\({ calls: \['listTopics'\].*\s+An error was not caught: /);
  assert.not.match(stdout, 'unhandledRejection');
});

test('it rejects if the first run fails, if it hits nothing, and for wrong options', async () => {
  const run = (): void => undefined;
  for (const [options, message] of [
    [{ run, check: () => assert.unreachable('Wrong.') }, /without any fault.\n {2}check\(\) has thrown.*Wrong/],
    [{ run }, /has hit no call/],
    [{ run, calls: ['getTopik'] }, /Did you mean "getTopic"/],
    [{ run, setup: run }, /Did you mean "setUp"/],
    [{ run, dataDir: 'data' }, /no dataDir/],
    [{}, /the function run/],
  ] as const)
    await rejects(drillCalls(options as { run: () => void }), { code: 'InvalidArgument', message });
});

test('a fault that run has not reached spares check', async () => {
  let runs = 0;
  const { notReached } = await drillCalls({
    async run(cluster) {
      await retry((options) => cluster.store().listTopics(options));
      if ((runs += 1) === 1) await cluster.store().getTopic('a');
    },
    check: (cluster) => cluster.store().getTopic('a'),
  });
  assert.equal(
    notReached.map(({ calls }) => calls),
    Array(4).fill(['getTopic']),
  );
});

test.run();
