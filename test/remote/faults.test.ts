/**
 * Seeded clients write through proxies that lose, delay and cut requests and responses, while their services are
 * killed. Each write has one effect, in its client's order, and the history is linearizable.
 * @long The services are processes, which are killed and started again.
 */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { createRandom, drawChance, drawInteger } from '../../src/base/random/random.ts';
import { connect, type RemoteCluster } from '../../src/index.ts';
import type { HistoryOperation, SequentialModel } from '../linearizability/history.ts';
import { checkBySearch } from '../linearizability/wing-gong-lowe.ts';
import { startUp } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { isInFull } from '../support/in-full.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { FAULTS, startProxy } from './faulty-proxy.ts';
import { journal, journalMachine } from '../support/machines/journal-machine.ts';
import { numbers } from './served.ts';

const test = suite('connect() under faults');
const withEtcd = onEtcd(test, 'connect() under faults on etcd', { size: 1 });

const SEEDS = numbers(isInFull ? 5 : 1);
const CLIENTS = 3;
const KILLS = 3;
const CALLS_BETWEEN_KILLS = 150;

/** The line that it appends, or null for a read of the count. */
type Call = string | null;

const COUNT: SequentialModel<Call, number> = {
  keyOf: () => 'count',
  isWrite: (call) => call !== null,
  initial: () => 0,
  step: (count, call) => ({ state: count + Number(call !== null), answer: { value: count + Number(call !== null) } }),
  survey: () => ({ code: 'none' }),
  sameAnswer: (one, other) => JSON.stringify(one) === JSON.stringify(other),
};

interface Run {
  readonly history: HistoryOperation<Call>[];
  readonly seed: number;
  isOver: boolean;
}

async function callUntilOver(remote: RemoteCluster, client: number, run: Run): Promise<string[]> {
  const random = createRandom(run.seed * 100 + client);
  const written: string[] = [];
  const record = async (call: Call): Promise<void> => {
    const invokedNs = performance.now();
    const typed = remote.client(journal, call !== null && drawChance(random, 0.2) ? { requestId: call } : {});
    const value = await (call === null ? typed.count() : typed.append(call));
    run.history.push({ client, call, invokedNs, returnedNs: performance.now(), answer: { value }, index: null });
  };
  const nextCall = (): Call => {
    if (drawChance(random, 0.3)) return null;
    const line = `${client} ${written.length + 1}`;
    written.push(line);
    return line;
  };
  // Two loops, so that one adds calls while those of the other are being repeated.
  const loop = async (): Promise<void> => {
    while (!run.isOver) await Promise.all(numbers(drawInteger(random, 1, 3)).map(() => record(nextCall())));
  };
  await Promise.all([loop(), loop()]);
  return written;
}

async function watchUntil(remote: RemoteCluster, last: Promise<number>): Promise<number[]> {
  const seen: number[] = [];
  const watching = (async () => {
    for await (const count of remote.watch(journal).count()) seen.push(count);
  })();
  const count = await Promise.race([last, watching]);
  await eventually(() => seen.at(-1) === count, 'the watch to see the last write');
  return seen;
}

async function runSeed(seed: number, processes: number, flags: string[]): Promise<void> {
  const random = createRandom(seed);
  const start = () => startUp('--state-machine', fileURLToPath(journalMachine), ...flags);
  await using stack = new AsyncDisposableStack();
  const services = await Promise.all(numbers(processes).map(start));
  const kill = async ({ child, ended }: (typeof services)[number]) => {
    child.kill('SIGKILL');
    await ended;
  };
  stack.defer(async () => {
    await Promise.all(services.map(kill));
  });
  const proxies = await Promise.all(services.map(async ({ url }) => stack.use(await startProxy(url))));
  for (const proxy of proxies)
    proxy.choose = () =>
      drawChance(random, 0.2) ? must(FAULTS[drawInteger(random, 0, FAULTS.length)], 'a fault') : null;
  const open = async () =>
    stack.use(
      await connect(
        proxies.map(({ url }) => url),
        { timeoutMs: 100_000 },
      ),
    );
  const run: Run = { history: [], seed, isOver: false };
  const remotes = await Promise.all(numbers(CLIENTS).map(open));
  const reader = await open();
  const calling = Promise.all(remotes.map((remote, client) => callUntilOver(remote, client, run)));
  const watching = watchUntil(
    reader,
    calling.then((written) => written.flat().length),
  );
  const killing = async (): Promise<void> => {
    for (let kills = 0; kills <= KILLS; kills += 1) {
      const calls = run.history.length + CALLS_BETWEEN_KILLS;
      await eventually(() => run.isOver || run.history.length >= calls, 'further calls');
      if (kills === KILLS || run.isOver) break;
      const at = drawInteger(random, 0, processes);
      await kill(must(services[at], 'a service'));
      must(proxies[at], 'a proxy').target = (services[at] = await start()).url;
    }
  };
  const killed = killing().finally(() => (run.isOver = true));
  const [written, seen] = await Promise.all([calling, watching, killed]).finally(() => {
    run.isOver = true;
    return killed;
  });

  const lines = await reader.client(journal).lines();
  for (const [client, own] of written.entries())
    assert.equal(
      lines.filter((line) => line.startsWith(`${client} `)),
      own,
      `seed ${seed}`,
    );
  for (const { call, answer } of run.history)
    if (call !== null) assert.equal(answer, { value: lines.indexOf(call) + 1 }, `seed ${seed}`);
  assert.equal(checkBySearch(run.history, COUNT, 0), { kind: 'legal' }, `seed ${seed}`);
  assert.equal(
    seen,
    [...new Set(seen)].sort((one, other) => one - other),
    `seed ${seed}`,
  );
  assert.ok(proxies.some(({ hits }) => hits > 0));
}

for (const seed of SEEDS) {
  test(`on Raft, with seed ${seed}`, () => withDataDir((folder) => runSeed(seed, 1, ['--data', folder, '--nodes=1'])));
  withEtcd(`on etcd, with seed ${seed}`, ({ endpoints }) =>
    runSeed(seed, 2, ['--engine=etcd', '--endpoints', endpoints.join(), `--prefix=/seed-${seed}`]),
  );
}

test.run();
