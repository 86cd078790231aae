/**
 * `conclave up --brokers 0`.
 * @long Each case starts processes with clusters.
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { startCommand, type CommandResult } from '../../support/cli/command.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { registerBrokers, withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { ask, codeIn } from '../../support/service/service.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('up --brokers 0');

async function whileUp(flags: readonly string[], use: (url: string) => Promise<void>): Promise<CommandResult> {
  const up = startCommand(['up', '--nodes=1', '--listen=127.0.0.1:0', ...flags]);
  try {
    let url = '';
    await up.waitForOutput('the nodes', (stdout, stderr) => {
      url = /http:\S+/.exec(stderr)?.[0] ?? '';
      return url !== '' && stdout.includes('NODE');
    });
    await use(url);
  } finally {
    up.child.kill();
  }
  return up.ended;
}

test('only nodes run, and commands that need a broker say how to get one', async () => {
  const { stdout } = await whileUp(['--brokers=0'], async (url) => {
    assert.match(await printedInProcess('status', '--url', url), '0 brokers, 0 topics');
    for (const verb of ['create', 'consume'])
      assert.match((await runInProcess(['topic', verb, 'orders', '--url', url])).stderr, 'conclave broker add');
  });
  assert.match(stdout, /^Only Raft nodes run/);
});

test('commands set every part of a partition, until a broker runs', async () => {
  await whileUp(['--brokers=0'], async (url) => {
    const run = (line: string): Promise<string> => printedInProcess(...line.split(' '), '--url', url);
    for (const id of [1, 2, 3]) await ask({ url }, 'POST /v1/brokers', { body: { id, addr: `broker-${id}:9092` } });
    assert.match(
      await run('broker update 3 --rack west --resource cpuCores=8 --resource diskUsedBytes=5 -o json'),
      /"diskUsedBytes":5,.*"cpuCores":8,.*"rack":"west"/,
    );
    await run('topic create events --replication-factor 2 --unassigned');
    assert.match(await run('partition create events:0 1,2'), /events +0 +1 +1,2 +1,2/);
    assert.is(await run('partition move-leader events:0'), 'broker 2 leads events:0\n');
    assert.match(await run('partition reassign events:0 2,3'), /pending.*conclave partition set-isr events:0 2,3\n/);
    assert.match(await run('partition set-isr events:0 2,3'), /events +0 +2 +2,3 +2,3/);
    assert.match(await run('partition set-replicas events:0 2,3,1'), /events +0 +2 +2,3,1 +2,3/);
    assert.match(await run('partition update events:0 --leader 1 --isr 1'), /events +0 +1 +2,3,1 +1 /);
    const move = { topic: 'events', partition: 0, broker: 2 };
    assert.is(codeIn(await ask({ url }, 'POST /v1/leaders', { body: move })), 'InvalidArgument');
    await ask({ url }, 'POST /v1/brokers/add');
    for (const route of ['PATCH @', 'POST @/isr', 'POST @/replicas'])
      assert.is(codeIn(await ask({ url }, route.replace('@', '/v1/topics/events/partitions/0'))), 'BrokersRunning');
  });
});

test('after its first heartbeat, a silent broker is fenced until its next one', () =>
  withDataDir(async (dataDir) => {
    // The address is one that `up` gives its own brokers.
    await withCluster('program', { nodes: 1, dataDir }, async (cluster) => {
      await cluster.store().registerBroker({ id: 1, addr: '127.0.0.1:9092' });
    });
    await whileUp(['--brokers=0', '--data', dataDir], async (url) => {
      const beat = (...words: string[]) => runInProcess(['broker', 'heartbeat', ...words, '--url', url]);
      assert.match((await beat('1', '--epoch=999')).stderr, 'not 999');
      await beat('1');
      await eventually(
        async () => (await (await fetch(`${url}/v1/brokers/1`)).text()).includes('unreachable'),
        'fencing',
      );
      assert.is((await beat('1')).stdout, 'broker 1 sent a heartbeat\n');
      assert.is(codeIn(await ask({ url }, 'POST /v1/brokers/2/heartbeat')), 'BrokerNotFound');
      await ask({ url }, 'POST /v1/brokers/add', { body: { id: 2 } });
      assert.is(codeIn(await ask({ url }, 'POST /v1/brokers/2/heartbeat')), 'BrokersRunning');
    });
  }));

test('status shows a network partition once', async () => {
  await whileUp(['--brokers=0', '--nodes=3'], async (url) => {
    await printedInProcess('link', 'partition', '1', '2,3', '--url', url);
    const status = await printedInProcess('status', '--url', url);
    assert.match(status, /2 links are not connected.*\nfaults +the network is partitioned: 1 \| 2, 3\nleader/, status);
  });
});

test('node resume leader names the paused node once another one leads', async () => {
  await whileUp(['--brokers=0', '--nodes=3'], async (url) => {
    const paused = /\d/.exec(await printedInProcess('node', 'pause', 'leader', '--url', url))?.[0];
    const isReplaced = async (): Promise<boolean> =>
      ![null, Number(paused)].includes(((await ask({ url }, 'GET /v1/health')).body as { leader: number }).leader);
    await eventually(isReplaced, 'another leader');
    const { exitCode, stderr } = await runInProcess(['node', 'resume', 'leader', '--url', url]);
    assert.is(exitCode, 1);
    assert.match(stderr, `conclave node resume ${paused}`);
  });
});

test('the library moves a leader among registered brokers, as the command does', () =>
  withCluster('only nodes', { nodes: 1 }, async (cluster) => {
    await registerBrokers(cluster.store(), 3);
    await cluster.store().createTopic('events', { partitions: 1, replicationFactor: 3, assignment: [[1, 2, 3]] });
    const partition = { topic: 'events', partition: 0 };
    assert.equal([await cluster.moveLeader(partition), await cluster.moveLeader(partition, 1)], [2, 1]);
  }));

test('the check passes, and leaves no broker behind', async () => {
  assert.match(await printedInProcess('up', '--brokers=0', '--check'), /state +0 brokers[^]*equal +yes/);
});

test('the brokers of a data folder do not run, and keep their messages', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-nodes-'));
  const data = temporary.path;
  const withBroker = ['--brokers=1', '--port=0', '--topic=orders', '--data', data];
  const messagesAt = (url: string): string => `${url}/v1/topics/orders/messages`;

  await whileUp(withBroker, async (url) => {
    const body = JSON.stringify({ messages: [{ value: 'tea' }] });
    const response = await fetch(messagesAt(url), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    assert.ok(response.ok, await response.text());
  });
  const { stderr } = await whileUp(['--brokers=0', '--data', data], async (url) =>
    assert.match(await (await fetch(messagesAt(url))).text(), 'has no brokers'),
  );
  assert.match(stderr, 'the metadata has 1 broker, but none runs');
  await whileUp(withBroker, async (url) => assert.match(await (await fetch(messagesAt(url))).text(), '"tea"'));
});

test('options that need brokers are refused', async () => {
  for (const flag of ['--schema-registry', '--strict', '--topic=orders']) {
    const { exitCode, stderr } = await runInProcess(['up', '--brokers=0', '--nodes=1', flag]);
    assert.is(exitCode, 2, stderr);
    assert.match(stderr, '--brokers 0');
  }
});

test.run();
