/**
 * A cluster beside the fake timers of Vitest, which Jest and Sinon have too: time stops only for the code under test.
 * `npx vitest run --pool=threads` runs it, since that pool allows `nextTick` to be faked.
 */
import { afterEach, expect, test, vi } from 'vitest';

const toFake = ['setTimeout', 'setInterval', 'setImmediate', 'nextTick', 'queueMicrotask', 'performance', 'Date'];

afterEach(() => vi.useRealTimers());

/** The package is loaded late here, after the timers were faked. */
async function createTopics() {
  const { startCluster } = await import('conclave');
  const cluster = await startCluster({ nodes: 1 });
  const store = cluster.store();
  await store.registerBroker({ id: 1, addr: '127.0.0.1:9092' });
  await Promise.all(['a', 'b'].map((name) => store.createTopic(name, { partitions: 1, replicationFactor: 1 })));
  const topics = await store.listTopics();
  await cluster.stop();
  return topics;
}

test('the cluster keeps real time while the test is in 1970', async () => {
  vi.useFakeTimers({ toFake, now: 0 });
  const [{ createdAt }] = await createTopics();
  expect(Date.now()).toBe(0);
  expect(createdAt).toBeGreaterThan(Date.parse('2020'));
});

test('an hour of the code under test passes in a moment', async () => {
  vi.useFakeTimers();
  const expired = vi.fn();
  setTimeout(expired, 3_600_000);
  expect(await createTopics()).toHaveLength(2);
  vi.advanceTimersByTime(3_600_000);
  expect(expired).toHaveBeenCalledOnce();
});
