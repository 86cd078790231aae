/**
 * The compiled command on a real etcd: two processes on one prefix, members of etcd killed in the meantime, and states
 * moved between engines.
 * @proof Each command starts a process that connects to a real etcd.
 * @quick
 */
import { writeFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import type { BrokerInfo, EtcdStatus, MigrateReport, TopicInfo } from '../../../src/index.ts';
import { runCommand, startCommand, type CommandResult, type RunningCommand } from '../../support/cli/command.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';
import type { EtcdCluster } from '../../support/etcd/etcd-cluster.ts';
import { MANY_TOPICS as TOPICS_FILE } from '../../support/kafka/many-topics.ts';
import { ask, type Answer } from '../../support/service/service.ts';
import { onEtcd } from '../../support/etcd/stores-in-etcd.ts';
import { smallCluster } from '../command-runs.ts';

const test = suite('conclave on etcd');
const withEtcd = onEtcd(test, 'the command on etcd', { size: 1 });

const wordsFor = ({ endpoints }: EtcdCluster, prefix: string): string[] => {
  return ['--endpoints', endpoints.join(), '--prefix', prefix];
};

interface Up {
  readonly command: RunningCommand;
  readonly url: string;
}

function start(etcd: EtcdCluster, prefix: string, ...more: string[]): RunningCommand {
  return startCommand(['up', '--engine', 'etcd', ...wordsFor(etcd, prefix), '--listen', '127.0.0.1:0', ...more]);
}

async function urlOf(command: RunningCommand): Promise<string> {
  let url = '';
  await command.waitForOutput('its address, its state and its health', (stdout, stderr) => {
    url = /^Serving (\S+)$/m.exec(stderr)?.[1] ?? '';
    return url !== '' && stdout !== '' && /health +healthy/.test(stderr);
  });
  return url;
}

/** Starts two processes at the same moment, both with `words`, and stops them whatever happens. */
async function withTwo(
  etcd: EtcdCluster,
  prefix: string,
  body: (one: Up, other: Up) => Promise<void>,
  words: readonly string[] = [],
): Promise<void> {
  const commands = [start(etcd, prefix, ...words), start(etcd, prefix, ...words)];
  try {
    const urls = await Promise.all(commands.map(urlOf));
    const ups = commands.map((command, place) => ({ command, url: must(urls[place], 'an address') }));
    await body(must(ups[0], 'one'), must(ups[1], 'another'));
  } finally {
    for (const { child } of commands) child.kill('SIGINT');
    // The error of the body says more than how the commands end.
    await Promise.allSettled(commands.map(({ ended }) => ended));
  }
}

const withTwoSmall = (etcd: EtcdCluster, prefix: string, body: (one: Up, other: Up) => Promise<void>): Promise<void> =>
  withDataDir(async (folder) => withTwo(etcd, prefix, body, await smallCluster(folder)));

const on = ({ url }: Up, words: string): Promise<CommandResult> => runCommand([...words.split(' '), '--url', url]);

async function statusOf(up: Up): Promise<EtcdStatus> {
  const { body } = await ask(up, 'GET /v1/status');
  return (body as { status: EtcdStatus }).status;
}

withEtcd("two processes that start together on an empty prefix share it, and show each other's changes", (etcd) =>
  withTwo(etcd, '/two', async (one, other) => {
    const created = await on(one, 'topic create mine --partitions 2 --replication-factor 2');
    assert.equal([created.exitCode, created.stdout], [0, 'topic mine created: 2 partitions, replication 2\n']);
    const seen = await on(other, 'topic describe mine');
    assert.match(seen.stdout, /^topic +mine$/m);
    assert.match((await on(other, 'broker list')).stdout, /^6 .* alive/m);
    assert.match((await on(other, 'partition list mine')).stdout, /^mine +1 /m);
    assert.equal([(await on(other, 'group list')).exitCode, (await on(other, 'health')).exitCode], [0, 0]);
    assert.is((await on(other, 'topic delete mine')).exitCode, 0);
    assert.match((await on(one, 'topic describe mine')).stderr, /^conclave: TopicNotFound/);
    await one.command.waitForOutput('a line of it', (_, stderr) => stderr.includes('topic mine created'));
    await other.command.waitForOutput('a line of it', (_, stderr) => stderr.includes('topic mine created'));
    const counts = must((await statusOf(one)).metadata, 'it tells');
    assert.equal([counts.brokers, counts.topics], [6, 12]);
  }),
);

const topicFile = (name: string, partitions: number): string => `
kind: KafkaTopic
apiVersion: kafka.strimzi.io/v1
metadata: { name: ${name} }
spec: { partitions: ${partitions}, replicas: 2 }
`;

/**
 * Enough topics that the second process begins long before the first is done, and each finds topics that the other
 * created first.
 */
const MANY_TOPICS = 500;

withEtcd('two processes fill a prefix at the same time without an error', (etcd) =>
  withDataDir(async (folder) => {
    const file = `${folder}/topics.yaml`;
    writeFileSync(file, Array.from({ length: MANY_TOPICS }, (_, topic) => topicFile(`t-${topic}`, 1)).join('---'));
    const isFilled = async (one: Up, other: Up): Promise<void> => {
      for (const up of [one, other]) {
        const counts = must((await statusOf(up)).metadata, 'it tells');
        assert.equal([counts.brokers, counts.topics], [6, MANY_TOPICS]);
      }
    };
    await withTwo(etcd, '/race', isFilled, ['--topics', file]);
  }),
);

withEtcd('status, health, metrics and readiness; nodes and links are absent', (etcd) =>
  withTwo(etcd, '/looks', async (one, other) => {
    const status = await statusOf(one);
    assert.equal([status.engine, status.endpoints, status.prefix], ['etcd', etcd.endpoints, '/looks/']);
    assert.equal([status.problem, 'alarms' in status.etcd && status.etcd.alarms], [null, []]);
    assert.ok(status.joined && status.head.index > 0);
    const { controller } = await statusOf(other);
    assert.is(controller, status.controller, 'both know the same controller');
    const told = (await on(one, 'status')).stdout;
    assert.match(told, /^engine +etcd 3[.\d]+ at http:\S+, prefix \/looks\//m);
    assert.match(told, /^leader +process [0-9a-f]{8}( \(here\))?, term 1$/m);
    assert.match((await on(one, 'health')).stdout, /^healthy, process [0-9a-f]{8}( \(here\))? leads$/m);
    assert.match((await ask(one, 'GET /metrics')).text, /^conclave_controller_brokers 6$/m);
    assert.equal((await ask(one, 'GET /readyz')).text, 'ok');
    assert.is((await ask(one, 'GET /v1/browse/topics?limit=1')).status, 200);
    for (const call of ['GET /v1/nodes', 'POST /v1/nodes/1/kill', 'POST /v1/links/1/2/cut', 'POST /v1/heal']) {
      assert.is((await ask(one, call)).status, 409, call);
    }
    const refused = await on(one, 'node list');
    const line = 'OtherEngine: This store keeps its log in etcd. Manage the members with etcdctl.';
    assert.equal([refused.exitCode, refused.stderr], [1, `conclave: ${line}\n`]);
  }),
);

withEtcd('when the leading process is stopped, the other leads and the brokers stay alive', (etcd) =>
  withTwoSmall(etcd, '/stopped', async (one, other) => {
    const { writer, controller } = await statusOf(one);
    const [first, second] = writer === controller ? [one, other] : [other, one];
    first.command.child.kill('SIGINT');
    const { exitCode, stderr } = await first.command.ended;
    assert.is(exitCode, 130);
    assert.not.match(stderr, /Error| at /);
    await eventually(async () => {
      const status = await statusOf(second);
      return status.controller === status.writer && status.healthy;
    }, 'the other leads');
    assert.is((await on(second, 'topic create later')).exitCode, 0);
    assert.match((await on(second, 'broker list')).stdout, /^1 .* alive/m);
    // A new controller gives each broker a full session. Only their last heartbeats show that they are heard.
    const lastBeat = async (): Promise<number> => {
      const brokers = JSON.parse((await on(second, 'broker list -o json')).stdout) as BrokerInfo[];
      return Math.min(...brokers.map(({ lastHeartbeat }) => lastHeartbeat));
    };
    const before = await lastBeat();
    await eventually(async () => (await lastBeat()) > before, 'heartbeats of all brokers by the other');
  }),
);

withEtcd('a killed etcd is reported, and the report ends once etcd runs again', (etcd) =>
  withTwoSmall(etcd, '/killed', async (one, other) => {
    const ready = (): Promise<Answer> => ask(one, 'GET /readyz');
    await must(etcd.members[0], 'the only one').kill();
    await eventually(async () => (await ready()).status === 503, 'it is not ready');
    assert.match((await ready()).text, /^etcd does not respond: /);
    const health = await on(one, 'health');
    assert.is(health.exitCode, 10);
    assert.match(health.stdout, /^! etcd does not respond: /m);
    await one.command.waitForOutput('a line of it', (_, stderr) => /unhealthy; etcd does not respond/.test(stderr));
    await must(etcd.members[0], 'the only one').start();
    await eventually(async () => (await ready()).status === 200, 'it is ready again', 30_000);
    await eventually(async () => (await on(other, 'topic create again')).exitCode === 0, 'a write', 30_000);
    const topics = JSON.parse((await on(one, 'topic list -o json')).stdout) as TopicInfo[];
    assert.ok(topics.some(({ name }) => name === 'again'));
  }),
);

/** Numbers of brokers and topics once the command is up. */
async function countsAfter(etcd: EtcdCluster, ...words: string[]): Promise<number[]> {
  const command = start(etcd, '/stays', ...words);
  try {
    const { metadata } = await statusOf({ command, url: await urlOf(command) });
    const { brokers, topics } = must(metadata, 'it tells');
    return [brokers, topics];
  } finally {
    command.child.kill('SIGINT');
    await command.ended;
  }
}

withEtcd('existing brokers and topics are kept, and others are added only on request', (etcd) =>
  withDataDir(async (folder) => {
    const file = `${folder}/topics.yaml`;
    const another = `${folder}/more.yaml`;
    writeFileSync(file, topicFile('orders', 2));
    writeFileSync(another, topicFile('payments', 2));
    assert.equal(await countsAfter(etcd, '--brokers', '3', '--topics', file), [3, 1]);
    assert.equal(await countsAfter(etcd), [3, 1]);
    assert.equal(await countsAfter(etcd, '--brokers', '4', '--topics', another), [4, 2]);
  }),
);

withEtcd('without an etcd there is one line of error and exit code 1', async () => {
  const { exitCode, stdout, stderr } = await runCommand(
    'up --engine etcd --endpoints 127.0.0.1:1 --timeout 10s'.split(' '),
  );
  assert.equal([exitCode, stdout], [1, '']);
  assert.match(stderr, /^conclave: NoLeader: etcd does not respond: [^\n]*\. Tried http:\/\/127\.0\.0\.1:1\.\n$/);
});

async function moved(words: readonly string[]): Promise<MigrateReport> {
  const { exitCode, stdout, stderr } = await runCommand(['migrate', ...words, '-o', 'json']);
  assert.equal([exitCode, stderr], [0, '']);
  return JSON.parse(stdout) as MigrateReport;
}

async function thereAndBack(etcd: EtcdCluster, path: string, from: string, to: string): Promise<void> {
  // Its brokers change the state until they end, so the printed state may be older than the one in the folder.
  const filling = await runCommand(['up', '--check', '--brokers', '3', '--topics', path, '--data', from, '-o', 'json']);
  assert.is(filling.exitCode, 0, filling.stderr);
  const there = await moved(['--data', from, '--to', 'etcd', ...wordsFor(etcd, '/real')]);
  const back = await moved(['--from', 'etcd', '--data', to, ...wordsFor(etcd, '/real')]);
  const { stateHash } = there.source;
  const sides = [there.source, there.target, back.source, back.target];
  assert.equal(
    sides.map((side) => [side.topics, side.stateHash]),
    sides.map(() => [118, stateHash]),
  );
  const words = ['migrate', '--data', to, '--to', 'etcd', ...wordsFor(etcd, '/again')];
  const told = await runCommand(words);
  assert.match(told.stdout, new RegExp(`^to +etcd /again +${back.target.index} +${stateHash}$`, 'm'));
  const again = await runCommand(words);
  assert.equal([again.exitCode, again.stdout], [1, '']);
  assert.match(again.stderr, /^conclave: InvalidArgument: The prefix \/again\/ is not empty[^\n]*\n$/);
  const checked = await runCommand(['up', '--check', '--data', to, '-o', 'json']);
  assert.is(checked.exitCode, 0, checked.stderr);
}

withEtcd('the 118 topics to etcd and back, with one hash', (etcd) =>
  withDataDir((parent) => thereAndBack(etcd, TOPICS_FILE, `${parent}/from`, `${parent}/to`)),
);

test.run();
