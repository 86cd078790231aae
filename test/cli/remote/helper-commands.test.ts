/** The test helpers as commands: each one has its effect on a real cluster. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { printedInProcess, runInProcess } from '../../support/cli/in-process.ts';
import { ask, metadata } from '../../support/kafka/kafka-client.ts';
import { packageVersion } from '../../../src/base/versions/package-version.ts';

const test = suite('helpers on the command line');

let cluster: Cluster;
let service: Service;
test.before(async () => {
  cluster = await startTestCluster({ nodes: 1, proposalTimeoutMs: 60_000, brokers: 2 });
  service = await startService(
    { engine: 'embedded', handle: cluster },
    { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: packageVersion() },
  );
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

const wordsOf = (line: string): string[] => [...line.split(' '), '--url', service.url, '-o', 'json'];
const conclave = async (line: string): Promise<unknown> =>
  JSON.parse(await printedInProcess(...wordsOf(line))) as unknown;
const exitCodeOf = async (line: string): Promise<number> => (await runInProcess(wordsOf(line))).exitCode;

test('offsets are reset, a group is waited for, and a reset empties the cluster', async () => {
  await cluster.topic('orders').send(['a', 'b', 'c']);
  const moved = (previous: number | null, offset: number) => [{ topic: 'orders', partition: 0, previous, offset }];
  assert.equal(await conclave('group reset-offsets billing --to end --topic orders'), moved(null, 3));
  assert.equal(await conclave('group reset-offsets billing --to start --dry-run'), moved(3, 0));
  assert.is(await exitCodeOf('group wait billing'), 0);
  assert.is(await exitCodeOf('group wait-for-consumers billing --timeout 1s'), 124);
  assert.equal(await conclave('group reset-offsets billing --shift-by -2'), moved(3, 1));
  assert.is(await exitCodeOf('group wait billing --timeout 1s'), 124);
  await conclave('reset');
  assert.equal(await cluster.store().listTopics(), []);
});

test('age takes days, and topic compact keeps the last message of a key', async () => {
  const config = { extra: { 'cleanup.policy': 'compact,delete' } };
  await cluster.store().createTopic('prices', { partitions: 1, replicationFactor: 1, config });
  await cluster.topic('prices').send(['1', '2'].map((value) => ({ key: 'tea', value })));
  const values = async (): Promise<unknown> => (await cluster.topic('prices').messages()).map(({ value }) => value);
  assert.equal([await conclave('topic compact prices'), await values()], [{ compacted: 'prices' }, ['2']]);
  assert.equal([await conclave('age 8d'), await values()], [{ agedMs: 691_200_000 }, []]);
  assert.is(await exitCodeOf('age soon'), 2);
});

test('clear empties a topic of the baseline in place, and wait-for-idle ends when nobody writes', async () => {
  await cluster.topic('cleared').send('a');
  await cluster.setBaseline();
  assert.equal(await conclave('wait-for-idle --quiet-for 20ms'), { idle: true });
  await conclave('clear --kept-topic other --kept-topic clear*');
  assert.is((await cluster.topic('cleared').messages()).length, 1);
  const cleared = await conclave('clear --idle-timeout 30s').finally(() => cluster.setBaseline(null));
  assert.equal(cleared, { cleared: true, busy: [] });
  await cluster.topic('cleared').send('b');
  assert.equal(
    (await cluster.topic('cleared').messages()).map(({ offset }) => offset),
    [1],
  );
  assert.equal(await conclave('reset --rejoin-timeout 30s'), { reset: true });
});

test('after baseline, a reset keeps the topics of that moment', async () => {
  await cluster.topic('kept').send('a');
  assert.equal(await conclave('baseline'), { baseline: true });
  await cluster.topic('later').send('a');
  await cluster.reset().finally(() => cluster.setBaseline(null));
  assert.equal(await cluster.countMessages(['kept', 'later']), [0, null]);
});

test('the status names the faults in force, also those of a drill, and stays healthy', async () => {
  const held = await cluster.disturbRequests({ group: 'g', when: () => true, hold: () => undefined, durationMs: 50 });
  await cluster.brokerLink(1, 2).delay(5);
  const lines = [
    'health     healthy',
    'faults     all requests for group "g" wait for a callback (if a callback selects them, for 50 ms from the first hit)',
    '           the link between brokers 1 and 2 is slowed by 5 ms',
  ];
  assert.equal((await printedInProcess('status', '--url', service.url)).split('\n').slice(1, 4), lines);
  assert.match(
    await printedInProcess('health', '--url', service.url),
    /^healthy, .*\n! fault: all requests .*\n! fault: the link/,
  );
  await fetch(`${service.url}/v1/disturbances/${held.id}`, { method: 'DELETE' });
  await cluster.heal();
  assert.equal(await (await fetch(`${service.url}/v1/faults`)).json(), []);
});

test('requests are recorded until the record is stopped', async () => {
  await conclave('request record');
  await ask(cluster.bootstrapServers[0], metadata, { topics: [] });
  const requests = (await conclave('request list --api Metadata')) as { api: string }[];
  assert.equal(
    requests.map(({ api }) => api),
    ['Metadata'],
  );
  await conclave('request stop');
  assert.is.not(await exitCodeOf('request list'), 0);
});

test('links between brokers are cut, delayed and healed', async () => {
  await conclave('broker cut 1 2');
  await conclave('broker delay 1 2 20ms');
  assert.equal(await conclave('broker links'), [{ ends: [1, 2], isCut: true, delayMs: 20 }]);
  await conclave('broker heal');
  assert.equal(cluster.brokerLink(1, 2).status(), { ends: [1, 2], isCut: false, delayMs: 0 });
});

test.run();
