/** `cluster.rebalances()` with real clients, and the route and the commands that show rebalances and clients. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { startCluster, type Cluster } from '../../../src/index.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { printed } from '../../support/cli/command.ts';
import { ask, joinGroup, leaveGroup } from '../../support/kafka/kafka-client.ts';
import { ask as askService } from '../../support/service/service.ts';

const test = suite('rebalances');

let cluster: Cluster;
let service: Service;
test.before(async () => {
  cluster = await startCluster({ nodes: 3, proposalTimeoutMs: 60_000, brokers: 2, reuseThreads: true });
  service = await startService(
    { engine: 'embedded', handle: cluster },
    {
      host: '127.0.0.1',
      port: 0,
      token: null,
      readOnly: false,
      version: packageVersion(),
    },
  );
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

test('the faults of a test are named as causes, and the commands show them and the client', async () => {
  await cluster.topic('orders').send('x');
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, clientId: 'shop', logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50, heartbeatInterval: 50 });
  try {
    await consumer.subscribe({ topic: 'orders' });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    await cluster.waitForConsumers('billing');
    await cluster.rebalanceGroup('billing');
    await cluster.evictMember('billing');
    await cluster.waitForConsumers('billing');
  } finally {
    await consumer.disconnect();
  }
  const rebalances = await cluster.rebalances('billing');
  const kinds = rebalances.map(({ causes }) => causes[0].kind).reverse();
  assert.match(kinds.join(' '), /^joined (forced )+evicted joined left$/);
  assert.equal((await askService(service, 'GET /v1/groups/billing/rebalances')).body, rebalances);
  const print = (...words: string[]): Promise<string> => printed(...words, '--url', service.url);
  assert.match(await print('group', 'describe', 'billing'), /Member shop-member\w+ was evicted by a test\./);
  const clients = await print('clients');
  assert.match(clients, /^shop +127\.0\.0\.1 .* orders +billing/m);
  assert.match(clients, /shop +\d+ +\w+ +UNKNOWN_MEMBER_ID +group billing/, clients);
});

test('the reasons of a client outlast its broker and the Raft leader, until a reset', async () => {
  const [address] = cluster.bootstrapServers;
  const protocols = [{ name: 'range', metadata: new Uint8Array(0) }];
  const times = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
  const join = { groupId: 'g', groupInstanceId: 'one', protocolType: 'consumer', protocols, ...times };
  const { memberId } = await ask(address, joinGroup, { ...join, memberId: '', reason: 'starting' });
  const others = [{ name: 'range', metadata: new Uint8Array(1) }];
  await ask(address, joinGroup, { ...join, memberId, protocols: others, reason: null });
  await ask(address, leaveGroup, {
    groupId: 'g',
    memberId: '',
    members: [{ memberId, groupInstanceId: null, reason: 'closing' }],
  });
  await cluster.broker(1).kill();
  await (await cluster.waitForLeader()).kill();
  const causes = (await cluster.rebalances('g')).map(({ causes: [{ kind, clientReason }] }) => [kind, clientReason]);
  assert.equal(causes, [
    ['left', 'closing'],
    ['leader-rejoined', null],
    ['joined', 'starting'],
  ]);
  await cluster.reset();
  assert.is((await askService(service, 'GET /v1/groups/g/rebalances')).status, 404);
});

test.run();
