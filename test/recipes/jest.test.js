/** One cluster for all tests of a file, in Jest. `NODE_OPTIONS=--experimental-vm-modules npx jest` runs it. */
import { testCluster } from 'conclave/jest';

const cluster = testCluster({ brokers: 1 });

test('an order is written and read back', async () => {
  await cluster.topic('orders').send({ key: 'a', value: { total: 5 } });
  const [order] = await cluster.topic('orders').messages({ as: 'json' });
  expect(order).toMatchObject({ key: 'a', value: { total: 5 } });
});

test('the next test does not see it', async () => {
  await expect(cluster.topic('orders').messages()).rejects.toMatchObject({ code: 'TopicNotFound' });
});
