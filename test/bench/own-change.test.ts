/**
 * `against`, and the figures that must not mislead: unfinished calls, broken replicas, and syncs in memory.
 * @long Each test starts clusters.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { benchmark, compare, drawTimeline, formatCsv, formatTable, type Load } from '../../bench/index.ts';
import { realClock } from '../../bench/load/clock.ts';
import { programs } from '../../src/cli/programs.ts';
import type { MetadataStore } from '../../src/index.ts';
import { startProgram } from '../support/cli/command.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('a change of your own');

const BRIEF = { nodes: [1], clients: [2], warmUpMs: 0, runMs: 20, repeats: 1 };
const FLAGS = '--nodes 1 --clients 1 --warm-up-ms 0 --run-ms 20 --repeats 1'.split(' ');
const reads: Load = { name: 'reads', operation: ({ store }) => store.listBrokers() };
const messageOf = (work: Promise<unknown>): Promise<string> => work.then(() => 'accepted', String);

/** Saves a definition whose command `run` has this body, and a load that calls it. Returns the path of the load. */
function saveLoad(folder: string, name: string, body: string): string {
  const library = builtFile('library/state-machine.js').href;
  writeFileSync(
    join(folder, `${name}-machine.mjs`),
    `import { currentNodeId, defineStateMachine } from '${library}';
    export default defineStateMachine({ name: 'tally', state: () => ({ n: 0 }), commands: { run(state) { ${body} } } });`,
  );
  writeFileSync(
    join(folder, `${name}.mjs`),
    `import tally from './${name}-machine.mjs';
    export const stateMachine = new URL('./${name}-machine.mjs', import.meta.url);
    export async function setup({ cluster }) {
      await cluster.transferLeadership(1);
      console.log('result', await cluster.client(tally).run());
      await cluster.waitForHealthy({ timeoutMs: 300 }).catch(() => {});
      return cluster.client(tally);
    }
    export const operation = ({ state }) => state.run();`,
  );
  return join(folder, `${name}.mjs`);
}

test('each side of --against runs its own state machine, and two single loads match', () =>
  withDataDir(async (folder) => {
    const words = [saveLoad(folder, 'now', "return 'new';"), '--against', saveLoad(folder, 'then', "return 'old';")];
    const { exitCode, stdout } = await startProgram(programs.bench, [...words, ...FLAGS, '--threshold', '1000000'])
      .ended;
    assert.match(stdout, /^result new\nresult old\n.*\nnow +1 .*\n {2}before +1 .*0 of 1 worse/s);
    assert.is(exitCode, 0);
    for (const flags of [['--checkout', '.'], ['--compare', 'saved.json'], ['--profile']])
      assert.match((await startProgram(programs.bench, [...words, ...flags]).ended).stderr, /Use either .*against/);
  }));

test('the two sides of --against share no variables', () =>
  withDataDir(async (folder) => {
    const path = join(folder, 'load.mjs');
    writeFileSync(join(folder, 'count.mjs'), 'export default { setups: 0 };');
    const source = `import count from './count.mjs';
      export const setup = () => console.log(++count.setups), operation = ({ store }) => store.listBrokers();`;
    writeFileSync(path, source);
    assert.match((await startProgram(programs.bench, [path, '--against', path, ...FLAGS]).ended).stdout, /^1\n1\n/);
  }));

test('a script gets both sides and their verdicts, and loads without a match are named', async () => {
  const slow: Load = { name: 'reads', operation: () => realClock.waitUntil(realClock.now() + 200) };
  const against = [{ ...reads, name: 'removed' }, reads];
  const result = await benchmark([{ ...reads, name: 'added' }, slow], { ...BRIEF, repeats: 3, against });
  assert.equal(
    compare(result).map(({ verdict, reason }) => reason ?? verdict),
    ['the other side has no load of this name', 'worse', 'only the other side has this load'],
  );
  assert.match(formatTable(result), /\n {2}before .* worse\n.*Not compared.*1 of 1 worse/s);
  assert.match(formatCsv(result), 'against.operationsPerSecond');
  assert.throws(() => compare(result, { threshold: -1 }), /threshold must be/);
  assert.match(await messageOf(benchmark(slow, { against: [against[0], against[0]] as Load[] })), 'matched by name');
});

for (const [what, body, problem] of [
  ['a crashed node', 'if (currentNodeId() === 3) process.exit(3);', /Node 3 has crashed/],
  ['different results', 'return currentNodeId();', /have diverged/],
  ['different states', 'state.n = currentNodeId();', /have diverged/],
] as const)
  test(`the row is marked, and the exit code is 1, for ${what}`, () =>
    withDataDir(async (folder) => {
      const words = [saveLoad(folder, 'broken', body), ...FLAGS, '--nodes', '3'];
      const { exitCode, stdout } = await startProgram(programs.bench, words).ended;
      assert.match(stdout, /\nbroken +!3 /);
      assert.match(stdout, problem);
      assert.is(exitCode, 1);
    }));

test('diverged replicas of the other side give exit code 1 too', () =>
  withDataDir(async (folder) => {
    const words = [saveLoad(folder, 'now', ''), '--against', saveLoad(folder, 'then', 'state.n = currentNodeId();')];
    const flags = [...FLAGS, '--nodes', '3', '--threshold', '1000000'];
    const { exitCode, stdout } = await startProgram(programs.bench, [...words, ...flags]).ended;
    assert.match(stdout, /\n {2}before +!3 /);
    assert.is(exitCode, 1);
  }));

test('a deliberate kill is no problem, and is marked in the timeline with the new leader', async () => {
  const load: Load = {
    name: 'failover',
    maxOperations: 1,
    async operation({ cluster, store }) {
      await (await cluster.waitForLeader()).kill();
      await Promise.all([store.listBrokers(), cluster.waitForLeader()]);
    },
  };
  const result = await benchmark(load, { ...BRIEF, nodes: [3], runMs: 10_000 });
  assert.is(result.measurements[0]?.problems, undefined);
  // The election can end before the last thread of the killed node has.
  for (const mark of [/node \d killed/, /node \d leads/]) assert.match(drawTimeline(result), mark);
});

const write = (store: MetadataStore): Promise<unknown> => store.registerBroker({ id: 1, addr: 'a:1' }).catch(String);

for (const [what, operation] of Object.entries<Load['operation']>({
  'at once': ({ store }) => Promise.resolve(void write(store)),
  'after another call': async ({ store }) => void (await store.listBrokers(), write(store)),
  'except when it hits a cache': ({ store }, sequence) => Promise.resolve(sequence % 3 === 2 && void write(store)),
  'on a store of its own': ({ cluster }) => Promise.resolve(void cluster.store().groups.list().catch(String)),
  'on the cluster itself': ({ cluster }) => Promise.resolve(void cluster.status().catch(String)),
}))
  test(`an operation that leaves a call behind ${what} is refused`, async () => {
    const message = await messageOf(benchmark({ name: 'hasty', operation }, BRIEF));
    assert.match(message, '"hasty" resolves before its call');
  });

test('an operation that leaves a write to a topic behind is refused', async () => {
  const operation: Load['operation'] = async ({ cluster, store }) => {
    await store.listBrokers();
    cluster.topic('orders').send('a').catch(String);
  };
  const message = await messageOf(benchmark({ name: 'hasty', clusterOptions: { brokers: 1 }, operation }, BRIEF));
  assert.match(message, '"hasty" resolves before its call');
});

test('an operation may leave calls running in the way that the refusal names', async () => {
  const hedged: Load['operation'] = ({ store }) => Promise.any([store.listBrokers(), write(store)]);
  assert.match(await messageOf(benchmark({ name: 'hedged', operation: hedged }, BRIEF)), 'setImmediate()');
  const operation: Load['operation'] = (context, sequence) =>
    new Promise((resolve) => void setImmediate(() => resolve(hedged(context, sequence))));
  assert.is(await messageOf(benchmark({ name: 'hedged', operation }, BRIEF)), 'accepted');
});

test('operations that wait for each other, as in a batch, are measured', async () => {
  const batch: ((result: Promise<unknown>) => void)[] = [];
  const load: Load = {
    name: 'batched',
    maxOperations: 4,
    operation: ({ store }) =>
      new Promise((resolve) => {
        if (batch.push(resolve) < 4) return;
        const result = store.listBrokers();
        for (const each of batch.splice(0)) each(result);
      }),
  };
  const options = { nodes: [1], clients: [4], runMs: 1_000, repeats: 1, timeoutMs: 10_000 };
  assert.is(await messageOf(benchmark(load, options)), 'accepted');
});

test('the refusal names the line of a typed call', () =>
  withDataDir(async (folder) => {
    const path = saveLoad(folder, 'hasty', '');
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replace('({ state }) => state.run()', 'async ({ state }) => void state.run()'),
    );
    const { exitCode, stderr } = await startProgram(programs.bench, [path, ...FLAGS]).ended;
    assert.match(stderr, /its call at .*hasty\.mjs:9:\d+\)? has ended.*Await or return/);
    assert.is(exitCode, 2);
  }));

test('background calls, and an operation that only reads a view, are not refused', async () => {
  const stop = new AbortController();
  const callForever = async (store: MetadataStore): Promise<void> => {
    while (!stop.signal.aborted) await write(store);
  };
  const load: Load<{ background: Promise<void>; read: () => unknown }> = {
    name: 'patient',
    async setup({ store }) {
      const view = await store.view();
      return { background: callForever(store), read: () => view.getBroker(1) };
    },
    operation: ({ store, state }, sequence) => (sequence % 2 === 0 ? write(store) : Promise.resolve(state.read())),
    teardown: ({ state }) => (stop.abort(), state.background),
  };
  assert.is(await messageOf(benchmark(load, BRIEF)), 'accepted');
});

test('--compare - reads the saved run from stdin', () => {
  const input = JSON.stringify({ figures: [{ name: 'getPartition, 1 node, 1 client, memory', value: 0.001 }] });
  const words = [programs.bench, 'ops', '--only', 'getPartition', ...FLAGS, '--compare', '-'];
  assert.match(spawnSync(process.execPath, words, { input, encoding: 'utf8' }).stdout, '0 of 1 worse');
});

if (existsSync('/dev/shm'))
  test('fsync is refused on a file system in memory', async () => {
    const words = ['ops', '--only', 'mix', '--durability', 'fsync'];
    const { exitCode, stderr } = await startProgram(programs.bench, words, { TMPDIR: '/dev/shm' }).ended;
    assert.match(stderr, /in memory.*Set TMPDIR/);
    assert.is(exitCode, 2);
    const contenders = new URL('../../bench/kafka/contenders.ts', import.meta.url).href;
    const script = `import('${contenders}').then((each) => each.withContenders(['Conclave on disk'], null, () => {}))`;
    const options = { env: { ...process.env, TMPDIR: '/dev/shm' }, encoding: 'utf8' } as const;
    assert.match(spawnSync(process.execPath, ['-e', script], options).stderr, 'Set TMPDIR');
  });

test('--against refuses a workspace package that both sides would share, unless the other tree has no copy', () =>
  withDataDir(async (folder) => {
    const library = builtFile('library/state-machine.js').href;
    const save = (path: string, text: string): void => {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    };
    const link = (root: string): void => {
      mkdirSync(join(folder, root, 'node_modules'));
      symlinkSync(join(folder, root, 'packages/rules'), join(folder, root, 'node_modules/rules'), 'junction');
    };
    const machineOf = (first: string): string => `${first}; import { defineStateMachine } from '${library}';
      export default defineStateMachine({ name: 'm', state: () => ({}), commands: { run: () => age } });`;
    const loadOf = (url: string): string => `export const stateMachine = new URL(${url});
      export const setup = async ({ cluster }) => console.log(await cluster.client((await import(stateMachine)).default).run());
      export const operation = ({ cluster }) => cluster.status();`;
    for (const [root, age] of Object.entries({ '.': 'new', before: 'old' })) {
      save(`${root}/packages/rules/package.json`, '{ "name": "rules", "type": "module" }');
      save(`${root}/packages/rules/age.js`, `export const age = '${age}';`);
      save(`${root}/packages/rules/machine.js`, machineOf("import { age } from './age.js'"));
      save(`${root}/bench/machine.mjs`, machineOf("import { age } from 'rules/age.js'"));
      save(`${root}/bench/package.mjs`, loadOf("import.meta.resolve('rules/machine.js')"));
      save(`${root}/bench/import.mjs`, loadOf("'./machine.mjs', import.meta.url"));
    }
    link('.');
    const run = async (name: string): Promise<string> => {
      const [own = '', other = ''] = ['.', 'before'].map((root) => join(folder, root, 'bench', name));
      const words = [own, '--against', other, ...FLAGS, '--threshold', '1000000'];
      const { exitCode, stdout, stderr } = await startProgram(programs.bench, words).ended;
      return `${exitCode} ${stdout}${stderr}`;
    };
    assert.match(await run('package.mjs'), /^2 .*Both sides would run \S+rules.machine\.js, although .*before/);
    assert.match(await run('import.mjs'), /^2 .*Both sides would run \S+rules.age\.js, although .*before/);
    save('before/packages/rules/age.js', "export const age = 'new';");
    assert.match(await run('import.mjs'), /^0 new\nnew\n/);
    save('before/packages/rules/age.js', "export const age = 'old';");
    link('before');
    assert.match(await run('package.mjs'), /^0 new\nold\n/);
    for (const path of ['before/node_modules', 'before/packages']) rmSync(join(folder, path), { recursive: true });
    assert.match(await run('package.mjs'), /^0 new\nnew\n/);
  }));

test.run();
