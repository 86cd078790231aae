/** One cluster for all tests of a file, in Jest. `NODE_OPTIONS=--experimental-vm-modules npx jest` runs it. */
import { startCluster } from 'conclave';

let cluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: { count: 1, strict: true, eager: true } });
}, 60_000);
afterEach(() => cluster.clear());
afterAll(() => cluster.stop());

test('an order is written and read back', async () => {
  await cluster.topic('orders').send({ key: 'a', value: { total: 5 } });
  const [order] = await cluster.topic('orders').messages({ as: 'json' });
  expect(order).toMatchObject({ key: 'a', value: { total: 5 } });
});

test('the next test does not see it', async () => {
  await expect(cluster.topic('orders').messages()).rejects.toMatchObject({ code: 'TopicNotFound' });
});
