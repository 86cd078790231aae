/** A NestJS microservice on a cluster in the test process. */
import type { INestMicroservice } from '@nestjs/common';
import { Transport } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { testCluster } from 'conclave/jest';
import { OrdersController } from './orders.controller';

jest.setTimeout(60_000);

const cluster = testCluster({ brokers: 1, topics: ['orders'] });
let app: INestMicroservice;

beforeAll(async () => {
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

afterAll(() => app.close());

test.each([5, 7])('an order of %d is billed', async (total) => {
  await cluster.topic('orders').send({ value: { total } });
  await cluster.waitForGroup('billing-server', { timeoutMs: 30_000 });
  expect(await cluster.topic('invoices').messages({ as: 'json' })).toMatchObject([{ value: { due: total } }]);
});
