/** A NestJS microservice on a cluster in the test process, with the Jest configuration of a new NestJS project. */
import type { INestMicroservice } from '@nestjs/common';
import { Transport } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { startCluster, type Cluster } from 'conclave';
import { OrdersController } from './orders.controller';

jest.setTimeout(60_000);

let cluster: Cluster;
let app: INestMicroservice;

beforeAll(async () => {
  cluster = await startCluster({ brokers: { count: 1, strict: true, eager: true } });
  await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1 });
  const module = await Test.createTestingModule({ controllers: [OrdersController] }).compile();
  app = module.createNestMicroservice({
    transport: Transport.KAFKA,
    options: {
      client: { brokers: cluster.bootstrapServers },
      consumer: { groupId: 'billing', maxWaitTimeInMs: 100 },
    },
  });
  await app.listen();
  await cluster.waitForConsumers('billing-server'); // NestJS appends "-server" to the group
});

afterAll(async () => {
  await app.close();
  await cluster.stop();
});

beforeEach(() => cluster.clear({ idleTimeoutMs: 3_000 })); // the microservice stays connected

test.each([5, 7])('an order of %d is billed', async (total) => {
  await cluster.topic('orders').send({ value: { total } });
  await cluster.waitForGroup('billing-server', { timeoutMs: 30_000 });
  expect(await cluster.topic('invoices').messages({ as: 'json' })).toMatchObject([{ value: { due: total } }]);
});
