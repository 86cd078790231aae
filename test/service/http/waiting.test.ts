/**
 * Queries over HTTP that wait for a change, on a real cluster. `waiting/waiting-calls.test.ts` has the races.
 * @long It starts a cluster for each test, and waits for elections.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent } from 'node:http';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import type { ServiceLimits } from '../../../src/service/limits.ts';
import type { Service } from '../../../src/service/service.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import bank from '../../support/machines/bank-machine.ts';
import jobs from '../../support/machines/jobs-machine.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { ask, codeIn, withService, type Answer, type Asked } from '../../support/service/service.ts';

const test = suite('queries that wait');
const stateMachine = new URL('../../support/machines/jobs-machine.ts', import.meta.url);

interface Bench {
  readonly cluster: Cluster;
  readonly service: Service;
  readonly call: (path: string, args?: unknown[], asked?: Asked) => Promise<Answer>;
  /** The path that waits for the first job of any queue. */
  readonly untilJob: string;
  /** Resolves once the limit of waiting calls is reached, or is no longer reached. */
  readonly isFull: (wanted: boolean) => Promise<unknown>;
}

const bodyOf = ({ body }: Answer) => body as { result: unknown; tag: string };

function withJobs(
  name: string,
  limits: Partial<ServiceLimits>,
  body: (bench: Bench) => Promise<void>,
  nodes = 1,
): void {
  test(name, () =>
    withCluster(name, { nodes, stateMachine }, (cluster) =>
      withService({ name: 'jobs', definition: jobs, runner: cluster }, { limits }, async (service) => {
        const call: Bench['call'] = (path, args = [], asked = {}) =>
          ask(service, `POST /v1/calls/${path}`, { body: { args }, ...asked });
        const { tag } = bodyOf(await call('count?waitMs=30000', ['mail']));
        const probe = `echo?waitMs=0&after=${bodyOf(await call('echo?waitMs=0', [1])).tag}`;
        const isFull = (wanted: boolean) =>
          eventually(async () => ((await call(probe, [1])).status === 429) === wanted, `full: ${wanted}`, 20_000);
        await body({ cluster, service, call, untilJob: `count?waitMs=30000&after=${tag}`, isFull });
      }),
    ),
  );
}

/** Repeats a call that has met the probe of `isFull` at the limit. */
async function admitted(call: () => Promise<Answer>): Promise<Answer> {
  const answer = await call();
  return answer.status === 429 ? admitted(call) : answer;
}

withJobs('a tag holds in another service, and an outdated one gets the result at once', {}, async (bench) => {
  const { cluster, call, untilJob } = bench;
  assert.equal((await call('count', ['mail'])).body, { result: 0 });
  await withService({ name: 'jobs', definition: jobs, runner: cluster }, { readOnly: true }, async (other) => {
    const { tag } = bodyOf(await ask(other, 'POST /v1/calls/count?waitMs=0', { body: { args: ['mail'] } }));
    assert.ok(untilJob.endsWith(`=${tag}`));
  });
  await call('add', ['mail']);
  const { result, tag } = bodyOf(await call(untilJob, ['mail']));
  assert.is(result, 1);
  assert.equal(bodyOf(await call(`count?waitMs=20&after=${tag}`, ['mail'])), { result, tag });
});

withJobs('500 equal calls share one watch', { waitingCalls: 500 }, async ({ cluster, call, untilJob, isFull }) => {
  const waiting = Array.from({ length: 500 }, () => admitted(() => call(untilJob, ['mail'])));
  await isFull(true);
  const client = cluster.client(jobs);
  /** Each round trip takes longer than a query that is already under way. */
  const settledRuns = async (): Promise<number> => {
    let last = -1;
    let rounds = 0;
    await eventually(async () => {
      const runs = await client.runs();
      rounds = runs === last ? rounds + 1 : 0;
      last = runs;
      return rounds === 10;
    }, 'no further query');
    return last;
  };
  const before = await settledRuns();
  assert.is((await call('add', ['print'])).status, 200);
  const runs = (await settledRuns()) - before;
  assert.ok(runs >= 1 && runs <= 2, `${runs} runs`);
  await client.add('mail');
  assert.equal(new Set((await Promise.all(waiting)).map((answer) => bodyOf(answer).result)), new Set([1]));
});

withJobs('what cannot wait is refused', {}, async ({ call }) => {
  const rows = [
    ['add?waitMs=1', /"add" is a command/],
    ['count?waitMs=1&consistency=local', /must be linearizable/],
    ['count?waitMs=300001', /at most 300000/],
    ['count?waitMs=-1', /must be an integer/],
    ['count?after=a', /after needs waitMs/],
  ] as const;
  for (const [path, message] of rows) {
    const { status, text } = await call(path, ['mail']);
    assert.is(status, 400, path);
    assert.match(text.replaceAll('\\', ''), message);
  }
  assert.is(bodyOf(await call('count?waitMs=300000', ['mail'])).result, 0);
  assert.is((await call('count?waitMs=1', [JSON.parse('{"__proto__":1}')])).status, 400);
  assert.is(codeIn(await call('count?waitMs=30000&after=a', [''])), 'CallFailed');
});

withJobs('the limit closes connections, and a closed one frees its slots', { waitingCalls: 2 }, async (bench) => {
  const { service, call, untilJob, isFull } = bench;
  const socket = connect(Number(new URL(service.url).port), '127.0.0.1');
  await once(socket, 'connect');
  const request = `POST /v1/calls/${untilJob} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 17\r\n\r\n{"args":["mail"]}`;
  socket.write(request + request);
  await call('now');
  await isFull(true);
  const agent = new Agent({ keepAlive: true });
  const outdated = await admitted(() => call('echo?waitMs=30000&after=old', ['new'], { agent }));
  assert.equal([bodyOf(outdated).result, outdated.headers.connection], ['new', 'close']);
  const { status, headers } = await call(untilJob, ['mail'], { agent }).finally(() => agent.destroy());
  assert.equal([status, headers.connection, headers['retry-after']], [429, 'close', '1']);
  assert.is((await call('add', ['print'])).status, 200);
  assert.is((await ask(service, 'GET /readyz')).status, 200);
  socket.destroy();
  await isFull(false);
  const waiting = admitted(() => call(untilJob, ['mail']));
  const other = await call(untilJob.replace('30000', '100'), ['mail']);
  assert.is(other.status, 200, 'the pipelined call has ended too');
  await call('add', ['mail']);
  assert.is(bodyOf(await waiting).result, 1);
  const { text } = await ask(service, 'GET /metrics');
  assert.match(text, 'conclave_http_calls_total{name="count",outcome="ok"} 3\n');
  assert.match(text, 'conclave_http_calls_total{name="count",outcome="unavailable"} 1\n');
  assert.match(text, 'conclave_http_call_duration_seconds_count{name="count",outcome="ok"} 1\n');
});

withJobs('a shared result is encoded once', { waitingCalls: 20 }, async ({ call, untilJob, isFull }) => {
  const waiting = Array.from({ length: 20 }, () => admitted(() => call(untilJob, ['mail'])));
  await isFull(true);
  const { stringify } = JSON;
  let encodings = 0;
  JSON.stringify = (value: unknown, ...more: []) => {
    if (typeof value === 'object' && value !== null && 'tag' in value) encodings += 1;
    return stringify(value, ...more);
  };
  try {
    await call('add', ['mail']);
    for (const answer of await Promise.all(waiting)) assert.is(bodyOf(answer).result, 1);
  } finally {
    JSON.stringify = stringify;
  }
  assert.is(encodings, 0, 'the bytes of the tag serve every response');
});

withJobs('a stop ends the wait with 503', { waitingCalls: 1, lastCallsMs: 60_000 }, async (bench) => {
  const waiting = admitted(() => bench.call(bench.untilJob, ['mail']));
  await bench.isFull(true);
  await bench.service.close();
  assert.equal([(await waiting).status, codeIn(await waiting)], [503, 'Stopped']);
});

withJobs(
  'a wait outlasts an election, and its deadline reveals an outage',
  { waitingCalls: 1 },
  async ({ cluster, call, untilJob, isFull }) => {
    const waiting = admitted(() => call(untilJob, ['mail']));
    await isFull(true);
    await (await cluster.waitForLeader()).kill();
    await cluster.client(jobs).add('mail');
    const { result, tag } = bodyOf(await waiting);
    assert.is(result, 1);

    const headers = { 'Conclave-Timeout-Ms': '300' };
    const inOutage = admitted(() => call(`count?waitMs=1000&after=${tag}`, ['mail'], { headers }));
    await isFull(true);
    await (await cluster.waitForLeader()).kill();
    assert.match(String(codeIn(await inOutage)), /^(NoLeader|Timeout)$/);
  },
  3,
);

test("the guide's Python worker prints each balance once, also across a restart of the service", () =>
  withCluster('worker', { nodes: 1, stateMachine: new URL('bank-machine.ts', stateMachine) }, async (cluster) => {
    const served = { name: bank.name, definition: bank, runner: cluster };
    const script = fileURLToPath(new URL('test/recipes/manual/balances.py', repositoryRoot));
    await cluster.client(bank).deposit('ann', 5);
    await withService(served, {}, async (service) => {
      const python = spawn('python3', [script], {
        env: { ...process.env, CONCLAVE_URL: service.url },
        timeout: 60_000,
      });
      const lines = createInterface(python.stdout)[Symbol.asyncIterator]();
      try {
        assert.is((await lines.next()).value, '5');
        await service.close();
        await withService(served, { port: Number(new URL(service.url).port) }, async () => {
          for (const balance of ['10', '15']) {
            await cluster.client(bank).deposit('ann', 5);
            assert.is((await lines.next()).value, balance);
          }
        });
      } finally {
        python.kill();
      }
    });
  }));

test.run();
