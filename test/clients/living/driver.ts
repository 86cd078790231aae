/** Runs many tests against one service that stays connected, with `clear()` between them, as a launcher does. */
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';
import { recordWaits } from '../../support/runtime/recorded-waits.ts';
import type { Words } from '../line-process.ts';
import { LEFTOVERS, WAIT, type Leftover } from './leftovers.ts';
import { assertNoLastingDelay } from './lasting-delays.ts';
import { startService, type ServiceProcess } from './service-process.ts';
import type { Service } from './services.ts';

export interface Plan {
  readonly tests: number;
  /** One in this many tests leaves something behind. */
  readonly carelessEvery: number;
}

export interface TestTime {
  /** What the test before had left. */
  readonly found: Leftover | undefined;
  readonly clearMs: number;
  /** From the start of clear() until the bills are checked. */
  readonly testMs: number;
  /** What its clear() and waitForIdle() have waited for. */
  readonly waitedFor: readonly string[];
}

interface Life {
  readonly cluster: Cluster;
  readonly service: Service;
  readonly running: ServiceProcess;
}

const AS_LAUNCHERS = { nodes: 1, brokers: { count: 3, strict: true, eager: true } };
const PARTITIONS = 3;
const DEADLINE_MS = 840_000;

async function createTopics(cluster: Cluster, { outsideBaseline }: Service): Promise<void> {
  const create = (name: string): Promise<unknown> =>
    cluster.store().createTopic(name, { partitions: PARTITIONS, replicationFactor: 3 });
  for (const name of ['orders', 'bills']) if (name !== outsideBaseline) await create(name);
  await cluster.setBaseline();
  if (outsideBaseline !== undefined) await create(outsideBaseline);
}

async function clearAfter(cluster: Cluster, found: Leftover | undefined): Promise<void> {
  const { busy } = await (found?.freezes ? cluster.clear() : cluster.clear({ idleTimeoutMs: WAIT.timeoutMs }));
  assert.equal(busy, []);
}

/** Sends an order to each partition, and demands exactly their bills. */
async function assertBilled({ cluster, running }: Life, test: number): Promise<void> {
  const orders = Array.from({ length: PARTITIONS }, (_, partition) => `order ${test}.${partition}`);
  await cluster.topic('orders').send(orders.map((order, partition) => ({ key: order, value: order, partition })));
  running.thaw();
  await cluster.topic('bills').messages({ atLeast: orders.length, ...WAIT });
  await cluster.waitForIdle(WAIT);
  const bills = (await cluster.topic('bills').messages()).map(({ value }) => String(value));
  assert.equal(bills.sort(), orders);
}

function assertUndisturbed({ service, running }: Life, test: number, found: Leftover | undefined): void {
  const followsDeath = found?.killsBroker === true;
  const isUnexpected = (line: string): boolean => {
    if (line.startsWith('assigned')) return test > 0 && !followsDeath;
    return !followsDeath || service.deadBrokerErrors?.test(line) !== true;
  };
  assert.equal(running.takeLines().filter(isUnexpected), []);
}

async function runTest(life: Life, test: number, found: Leftover | undefined): Promise<TestTime> {
  const startedAt = performance.now();
  let clearMs = 0;
  const waitedFor = await recordWaits(life.cluster, async () => {
    if (test > 0) await clearAfter(life.cluster, found);
    clearMs = performance.now() - startedAt;
    await assertBilled(life, test);
  });
  assertUndisturbed(life, test, found);
  return { found, clearMs, testMs: performance.now() - startedAt, waitedFor };
}

async function runTests(life: Life, plan: Plan): Promise<TestTime[]> {
  const { cluster, running } = life;
  const times: TestTime[] = [];
  let found: Leftover | undefined;
  const explain = (error: Error & { details?: unknown }): never => {
    const what = `test ${times.length}, after ${found?.name ?? 'a tidy test'}: ${error.message}`;
    const difference = typeof error.details === 'string' ? error.details : '';
    throw new Error([what, difference, ...running.takeLines(), running.log()].join('\n'), { cause: error });
  };
  for (let test = 0; test < plan.tests; test += 1) {
    times.push(await runTest(life, test, found).catch(explain));
    const turn = test / plan.carelessEvery;
    found = Number.isInteger(turn) ? LEFTOVERS[turn % LEFTOVERS.length] : undefined;
    // Each leftover comes to each partition, and so to each leader.
    const partition = (turn + Math.floor(turn / LEFTOVERS.length)) % PARTITIONS;
    await found?.leave({ cluster, service: running, partition });
  }
  assertNoLastingDelay(life.service, times);
  return times;
}

/** Rejects at the first test with a wrong result, an error or a rebalance. */
export async function liveThrough(words: Words, service: Service, plan: Plan): Promise<TestTime[]> {
  const live = async (cluster: Cluster): Promise<TestTime[]> => {
    await createTopics(cluster, service);
    const running = startService([...words, cluster.bootstrapServers.join()]);
    try {
      await cluster.waitForConsumers('billing', WAIT);
      return await runTests({ cluster, service, running }, plan);
    } finally {
      running.kill();
    }
  };
  return withCluster('a living service', AS_LAUNCHERS, live, DEADLINE_MS);
}
