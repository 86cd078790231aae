/** The state of the cluster at the start of each run of a drill. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { WakingClock } from '../../src/drill/runs/clock.ts';
import { TestExecutor, type TestEnvironment, type Run } from '../../src/drill/runs/test-executor.ts';
import { withCluster } from '../support/clusters.ts';

const test = suite('rehearsals');

function rigOf(cluster: TestEnvironment['cluster'], run: Run['test']): TestEnvironment {
  return { cluster, prepare: () => ({ service: null, test: run }), stop: () => Promise.resolve() };
}

test('each run begins with the first topics, which its own reset deletes, and without the baseline of the last', () =>
  withCluster('runs', { nodes: 1, brokers: 1, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const seen: string[] = [];
    const look = async (): Promise<number> =>
      seen.push((await cluster.store().listTopics()).map(({ name }) => name).join());
    const rig = rigOf(cluster, async () => {
      await look();
      await cluster.reset();
      await look();
      await cluster.topic('left').send('over');
      await cluster.setBaseline();
      return { hasPassed: true, output: '', at: Date.now() };
    });
    await cluster.topic('given').send('first');
    const rehearsals = new TestExecutor(() => Promise.resolve(rig), new AbortController().signal, new WakingClock());
    for (let run = 0; run < 2; run += 1) await rehearsals.run({ timeoutMs: 120_000, patienceMs: Infinity }, null);
    assert.equal(seen, ['given', '', 'given', '']);
  }));

test('a run through which the machine has slept is repeated', () =>
  withCluster('sleep', { nodes: 1, brokers: 1, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const clock = new WakingClock();
    let runs = 0;
    Object.defineProperty(clock, 'sleeps', { get: () => Math.min(runs, 1) });
    const rig = rigOf(cluster, async () => ({ hasPassed: (runs += 1) > 1, output: '', at: Date.now() }));
    const rehearsals = new TestExecutor(() => Promise.resolve(rig), new AbortController().signal, clock);
    const { end } = await rehearsals.run({ timeoutMs: 120_000, patienceMs: Infinity }, null);
    assert.equal([end, runs], ['passed', 2]);
  }));

test('a cluster that is too large for a baseline is started again for each run', () =>
  withCluster('large', { nodes: 1, brokers: 1, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const setBaseline = async (earlier?: null): Promise<null> => {
      if (earlier === undefined) throw new Error('a baseline holds at most 1 MiB');
      return null;
    };
    Object.defineProperty(cluster, 'setBaseline', { value: setBaseline });
    let starts = 0;
    const start = async () => {
      starts += 1;
      const run = { service: null, test: async () => ({ hasPassed: true, output: '', at: Date.now() }) };
      return { cluster, prepare: () => run, stop: () => Promise.resolve() };
    };
    const rehearsals = new TestExecutor(start, new AbortController().signal, new WakingClock());
    for (let run = 0; run < 2; run += 1) await rehearsals.run({ timeoutMs: 120_000, patienceMs: Infinity }, null);
    assert.is(starts, 2);
  }));

test.run();
