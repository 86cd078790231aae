/**
 * `conclave up` on a store that a program has created.
 * @long It starts etcd and several processes.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStore } from '../../../src/index.ts';
import { runCommand, startCommand } from '../../support/cli/command.ts';
import { withUp } from '../../support/cli/up.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { onEtcd } from '../../support/etcd/stores-in-etcd.ts';
import { ask } from '../../support/service/service.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { pause } from '../../support/runtime/pause.ts';

const test = suite("up on a program's store");
const withEtcd = onEtcd(test, "up on a program's prefix", { size: 1 });

test('an empty data folder gets no sample topics', () =>
  withDataDir(async (dataDir) => {
    await withCluster('program', { nodes: 1, dataDir }, () => Promise.resolve());
    await withUp(['--data', dataDir, '--brokers=1', '--port=0'], async (up) =>
      assert.equal((await ask(up, 'GET /v1/topics')).body, []),
    );
  }));

withEtcd('an empty prefix gets only what the flags ask for', async ({ endpoints }) => {
  await using store = await connectStore({ engine: 'etcd', endpoints, prefix: '/empty', proposalTimeoutMs: 60_000 });
  const place = ['--engine=etcd', '--endpoints', endpoints.join(), '--prefix=/empty'];
  const counts = async (): Promise<number[]> => [(await store.listBrokers()).length, (await store.listTopics()).length];
  await withUp(place, async () => assert.equal(await counts(), [0, 0]));
  const { stderr } = await runCommand(['up', '--listen=127.0.0.1:0', ...place, '--topic=a']);
  assert.match(stderr, 'Add --brokers');
  await withUp([...place, '--brokers=2'], async () => assert.equal(await counts(), [2, 0]));
});

withEtcd('a topic gets its replicas on brokers that are registered while up waits', async ({ endpoints }) => {
  await using store = await connectStore({ engine: 'etcd', endpoints, prefix: '/late', proposalTimeoutMs: 60_000 });
  const place = ['--engine=etcd', '--endpoints', endpoints.join(), '--prefix=/late'];
  const command = startCommand(['up', '--listen=127.0.0.1:0', ...place, '--topic=orders']);
  try {
    await command.waitForOutput('its remark', (_, stderr) => stderr.includes('has no brokers yet'));
    for (const id of [1, 2, 3]) {
      await store.registerBroker({ id, addr: `127.0.0.1:${9000 + id}` });
      // Nothing shows that `up` has read this count. A slow machine only makes the test weaker.
      await pause(700);
    }
    await command.waitForOutput('its address', (_, stderr) => stderr.includes('Serving'));
    assert.is((await store.getTopic('orders'))?.replicationFactor, 3);
  } finally {
    command.child.kill('SIGKILL');
    await command.ended;
  }
});

withEtcd('topics without brokers are refused: at once in a new prefix, and else within --timeout', async (etcd) => {
  const place = ['--engine=etcd', '--endpoints', etcd.endpoints.join(), '--prefix=/none'];
  const up = ['up', '--listen=127.0.0.1:0', ...place, '--topic=orders'];
  const inNew = await runCommand([...up, '--brokers=0']);
  assert.not.match(inNew.stderr, 'waiting');
  for (const { exitCode, stderr } of [inNew, await runCommand([...up, '--timeout=10s'])]) {
    assert.match(stderr, 'Add --brokers 3');
    assert.is(exitCode, 2);
  }
  await using store = await connectStore({ engine: 'etcd', endpoints: etcd.endpoints, prefix: '/none' });
  assert.equal(await store.listBrokers(), []);
});

withEtcd('with --brokers 0, a silent broker is fenced whatever its address is', async ({ endpoints }) => {
  const options = { endpoints, prefix: '/silent', proposalTimeoutMs: 60_000, brokerSessionTimeoutMs: 3_000 };
  await using store = await connectStore({ engine: 'etcd', ...options });
  const { brokerEpoch } = await store.registerBroker({ id: 1, addr: '127.0.0.1:9092' });
  await withUp(['--engine=etcd', '--endpoints', endpoints.join(), '--prefix=/silent', '--brokers=0'], async () => {
    await store.heartbeat({ brokerId: 1, brokerEpoch });
    await eventually(async () => (await store.getBroker(1))?.status === 'unreachable', 'the fencing');
  });
});

test.run();
