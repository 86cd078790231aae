/**
 * What does each feature cost through each interface? The main operations of the store and of a definition, one at a
 * time, through the library, HTTP and the command, on a small state and on one that is a hundred times larger.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { builtFile } from '../src/base/platform/built-files.ts';
import { packageVersion } from '../src/base/versions/package-version.ts';
import { startCluster, type Cluster } from '../src/index.ts';
import type { Servable } from '../src/service/served.ts';
import { startService } from '../src/service/service.ts';
import { runClosedLoop } from './load/closed-loop.ts';
import jobs, { jobsMachine } from './load/jobs-machine.ts';
import { leaderChanges, registerBrokers } from './load/leader-changes.ts';
import { median, quantity, type Figure } from './report/figure.ts';

const COMMAND = fileURLToPath(builtFile('src/cli/main.js'));
const INTERFACES = ['library', 'HTTP', 'command'] as const;
const GROWTH = 100;
const SMALL = { topics: 100, partitionsEach: 10, jobs: 1_000 };
const TOPIC = 'interfaces-000000';
const TURN_MS = 40;

/** One operation in the form of each interface. `sequence` makes each write a change. */
interface Operation {
  readonly name: string;
  readonly library: (cluster: Cluster, sequence: number) => Promise<unknown>;
  readonly request: (sequence: number) => readonly [method: string, path: string, body?: object];
  readonly command: (sequence: number) => string;
}

interface Subject {
  readonly sizes: string;
  readonly operations: readonly Operation[];
  readonly start: (factor: number) => Promise<Servable & { readonly handle: Cluster }>;
}

const retention = (sequence: number) => [{ key: 'retention.ms', op: 'set', value: `${60_000 + sequence}` } as const];

const STATUS: Operation = {
  name: 'status',
  library: (cluster) => cluster.status(),
  request: () => ['GET', '/v1/status'],
  command: () => 'status',
};

const STORE: Subject = {
  sizes: '1,000 and 100,000 partitions',
  async start(factor) {
    const handle = await startCluster({ nodes: 3 });
    await registerBrokers(handle.store());
    await leaderChanges(handle.store(), 'interfaces', { ...SMALL, topics: SMALL.topics * factor });
    return { engine: 'embedded', handle };
  },
  operations: [
    {
      name: 'describe a topic',
      library: (cluster) => Promise.all([cluster.store().getTopic(TOPIC), cluster.store().listPartitions(TOPIC)]),
      request: () => ['GET', `/v1/topics/${TOPIC}`],
      command: () => `topic describe ${TOPIC}`,
    },
    {
      name: "list a topic's partitions",
      library: (cluster) => cluster.store().listPartitions(TOPIC),
      request: () => ['GET', `/v1/partitions?topic=${TOPIC}`],
      command: () => `partition list ${TOPIC}`,
    },
    {
      name: 'find under-replicated partitions',
      library: (cluster) => cluster.store().query({ type: 'browse', of: 'partitions', onlyProblems: true }),
      request: () => ['GET', '/v1/partitions?onlyProblems=true'],
      command: () => 'partition list --under-replicated',
    },
    {
      name: 'list the brokers',
      library: (cluster) => cluster.store().listBrokers(),
      request: () => ['GET', '/v1/brokers'],
      command: () => 'broker list',
    },
    {
      name: "change a topic's setting",
      library: (cluster, sequence) => cluster.store().alterTopicConfigs(TOPIC, retention(sequence)),
      request: (sequence) => ['PATCH', `/v1/topics/${TOPIC}/configs`, { changes: retention(sequence) }],
      command: (sequence) => `topic alter ${TOPIC} --config retention.ms=${60_000 + sequence}`,
    },
    { ...STATUS, name: 'status of the store' },
    {
      name: 'list the topics',
      library: (cluster) => cluster.store().listTopics(),
      request: () => ['GET', '/v1/topics'],
      command: () => 'topic list',
    },
    // Last, since it makes the state larger.
    {
      name: 'create a topic',
      library: (cluster, sequence) =>
        cluster.store().createTopic(`new-${sequence}`, { partitions: 1, replicationFactor: 1 }),
      request: (sequence) => ['POST', '/v1/topics', { name: `new-${sequence}` }],
      command: (sequence) => `topic create new-${sequence}`,
    },
  ],
};

const DEFINITION: Subject = {
  sizes: '1,000 and 100,000 records',
  async start(factor) {
    const handle = await startCluster({ nodes: 3, stateMachine: jobsMachine });
    for (let step = 0; step < factor; step += 1) await handle.client(jobs).add(SMALL.jobs);
    return { engine: 'embedded', handle, machine: { name: jobs.name, definition: jobs } };
  },
  operations: [
    {
      name: 'command of a definition',
      library: (cluster) => cluster.client(jobs).retry(1),
      request: () => ['POST', '/v1/calls/retry', { args: [1] }],
      command: () => 'call retry 1',
    },
    {
      name: 'query of a definition',
      library: (cluster) => cluster.client(jobs).count(),
      request: () => ['POST', '/v1/calls/count', { args: [] }],
      command: () => 'call count',
    },
    { ...STATUS, name: 'status of a definition' },
  ],
};

interface Served extends AsyncDisposable {
  call(operation: Operation, through: (typeof INTERFACES)[number]): Promise<unknown>;
}

export async function measureInterfaces({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const rounds = quick ? 3 : 7;
  return [...(await measureSubject(STORE, rounds)), ...(await measureSubject(DEFINITION, rounds))];
}

async function measureSubject(subject: Subject, rounds: number): Promise<Figure[]> {
  await using small = await startServed(subject, 1);
  await using large = await startServed(subject, GROWTH);
  const figures: Figure[] = [];
  for (const operation of subject.operations)
    for (const through of INTERFACES) {
      const turnMs = async (served: Served): Promise<number> =>
        (await runClosedLoop(1, TURN_MS, () => served.call(operation, through))).medianUs / 1000;
      const turns: { smallMs: number; largeMs: number }[] = [];
      for (let round = 0; round <= rounds; round += 1)
        turns.push({ smallMs: await turnMs(small), largeMs: await turnMs(large) });
      // The first round is the warm-up.
      figures.push(...figuresOf(`${operation.name}, ${through}`, subject, turns.slice(1)));
    }
  return figures;
}

function figuresOf(
  name: string,
  { sizes }: Subject,
  turns: readonly Record<'smallMs' | 'largeMs', number>[],
): Figure[] {
  const small = turns.map(({ smallMs }) => smallMs);
  const large = turns.map(({ largeMs }) => largeMs);
  const note = `${quantity(median(large) / median(small), 'x')} the time on the small state; ${sizes}`;
  return [
    { name: `${name}, small state`, value: median(small), unit: 'ms', repeats: small, note: '' },
    { name: `${name}, large state`, value: median(large), unit: 'ms', repeats: large, note },
  ];
}

async function startServed(subject: Subject, factor: number): Promise<Served> {
  const servable = await subject.start(factor);
  const serving = { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: packageVersion() };
  const service = await startService(servable, serving);
  let sequence = 0;
  return {
    call(operation, through) {
      sequence += 1;
      if (through === 'library') return operation.library(servable.handle, sequence);
      if (through === 'HTTP') return request(service.url, operation.request(sequence));
      const words = [COMMAND, ...operation.command(sequence).split(' '), '--url', service.url];
      return promisify(execFile)(process.execPath, words, { maxBuffer: Number.POSITIVE_INFINITY });
    },
    async [Symbol.asyncDispose]() {
      await service.close();
      await servable.handle.stop();
    },
  };
}

async function request(url: string, [method, path, body]: ReturnType<Operation['request']>): Promise<void> {
  const content = body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(url + path, { method, ...content });
  const result: unknown = await response.json();
  if (!response.ok) throw new Error(`${method} ${path} failed: ${JSON.stringify(result)}`);
}
