/**
 * What a user sees of a faulty state machine: its lines in errors and warnings, its output, and its breakpoints.
 * @long It opens the inspector, and each test starts a cluster.
 */
import { rejects } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../../src/base/platform/built-files.ts';
import { startCluster, type Cluster, type ClusterOptions } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';
import { withDebugger } from '../../support/runtime/debugger.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('debugging a state machine');
const ENTRY = Uint8Array.of(1);
const urlOf = (entry: string) => builtFile(`library/${entry}.js`).href;

/** `methods` is line 3 of the module. */
function withModule(methods: string, body: (stateMachine: URL) => Promise<unknown>, footer = '') {
  return withDataDir(async (folder) => {
    const source = `import { currentNodeId } from '${urlOf('state-machine')}';
      export default () => ({ apply() { this.hasApplied = true; }, snapshot: () => [], restore() {},
      ${methods}
      });\n${footer}`;
    writeFileSync(join(folder, 'machine.mjs'), source);
    await body(pathToFileURL(join(folder, 'machine.mjs')));
  });
}

const withMachine = (methods: string, body: (cluster: Cluster) => Promise<unknown>, options: ClusterOptions = {}) =>
  withModule(methods, (stateMachine) =>
    withCluster('debugging', { nodes: 1, proposalTimeoutMs: 60_000, stateMachine, ...options }, body),
  );

/** The machine's line comes first, and this file follows. */
const BOTH_LINES = { stack: /^.*\n +at .*machine\.mjs:3:.*\n +at .*debugging\.test/ };
const FAILING_SNAPSHOT = 'snapshot() { return this.hasApplied ? null.x : []; }';

for (const [name, methods, call] of [
  ['apply', 'apply: () => null.x', (cluster) => cluster.propose(ENTRY)],
  ['apply on a named node', 'apply: () => null.x', (cluster) => cluster.propose(ENTRY, { node: 1 })],
  ['query', 'query: () => null.x', (cluster) => cluster.query(ENTRY)],
  [
    'snapshot',
    FAILING_SNAPSHOT,
    async (cluster) => {
      await cluster.propose(ENTRY);
      await cluster.node(1).takeSnapshot();
    },
  ],
  [
    'snapshot for a dump',
    FAILING_SNAPSHOT,
    async (cluster) => {
      await cluster.propose(ENTRY);
      await cluster.node(1).dump();
    },
  ],
  [
    'restore',
    'restore: () => null.x',
    async (cluster) => {
      await cluster.propose(ENTRY);
      await cluster.node(1).takeSnapshot();
      await cluster.node(1).kill();
      await cluster.node(1).restart();
    },
  ],
] satisfies [string, string, (cluster: Cluster) => Promise<unknown>][])
  test(`an error in ${name} shows its line and the call`, () =>
    withMachine(methods, (cluster) => rejects(call(cluster), BOTH_LINES)));

test('a wait that times out after a crash shows its line', () =>
  withMachine('apply: () => null.x', async (cluster) => {
    await rejects(cluster.propose(ENTRY), BOTH_LINES);
    await rejects(cluster.waitForLeader({ timeoutMs: 1 }), { code: 'Timeout', ...BOTH_LINES });
    await rejects(cluster.waitForHealthy({ timeoutMs: 1 }), { code: 'Timeout', ...BOTH_LINES });
  }));

test("a query's error that cannot be cloned fails only that query", () =>
  withMachine('query() { throw Object.assign(new Error(), { name: Error }); }', async (cluster) => {
    await rejects(cluster.query(ENTRY), { code: 'InvalidArgument' });
    await cluster.propose(ENTRY);
  }));

test('an error of the factory and a syntax error show their line', async () => {
  for (const methods of ['x: null.x', 'x: = 1'])
    await withModule(
      methods,
      async (stateMachine) => await rejects(startCluster({ nodes: 1, stateMachine }), BOTH_LINES),
    );
});

test('source maps apply without a flag, and process.exit() loses no output', () => {
  const map = { version: 3, sources: ['machine.ts'], names: [], mappings: ';;AAUA' };
  const run = async (stateMachine: URL) => {
    const program = `import('${urlOf('index')}').then(async ({ startCluster }) => {
      const cluster = await startCluster({ nodes: 1, stateMachine: new URL('${stateMachine.href}') });
      await cluster.query(new Uint8Array(), { timeoutMs: 60_000 }).catch(({ stack }) => console.error(stack));
      process.exit();
    })`;
    const { stdout, stderr } = spawnSync(process.execPath, ['-e', program], { encoding: 'utf8', env: {} });
    assert.match(stderr, /machine\.ts:11:/);
    assert.is(stdout, 'a\nb\nc\n');
  };
  const footer = `//# sourceMappingURL=data:application/json;base64,${btoa(JSON.stringify(map))}`;
  return withModule("query() { for (const line of 'abc') console.log(line); null.x; }", run, footer);
});

test('every refused call of a burst shows the line that awaits it', () =>
  withCluster('burst', { nodes: 1, proposalTimeoutMs: 60_000 }, async (cluster) => {
    const store = cluster.store();
    const deleteMissing = async () => await store.deleteTopic('missing');
    await Promise.all(Array.from({ length: 500 }, () => rejects(deleteMissing(), { stack: /^.*\n.*deleteMissing/ })));
  }));

test('a crash that the majority hides gets one warning, and a log line, with its line', async () => {
  let log = '';
  const logger = { level: 'error' as const, write: (line: string) => void (log += line) };
  const warnings = await warningsOf(() =>
    withMachine(
      'apply: () => (currentNodeId() === 2 ? null.x : 0)',
      (cluster) => cluster.propose(ENTRY).then(() => eventually(() => log !== '', 'the crash')),
      { nodes: 3, logger },
    ),
  );
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), /^Node 2 has crashed.*\n.*machine\.mjs:3:/);
  const { msg, message, err } = JSON.parse(log) as { msg: string; message: string; err: { stack: string } };
  assert.equal([msg, message], ['actor crashed', 'actor crashed']);
  assert.match(err.stack, 'machine.mjs:3:');
});

test('all lines before an endless loop are printed', async () => {
  const write = Reflect.get(process.stdout, 'write');
  let printed = '';
  process.stdout.write = (bytes: Buffer) => ((printed += bytes.toString()), true);
  await withMachine(
    'apply() { for (let line = 0; line < 2500; line += 1) console.log(line); for (;;); }',
    async (cluster) => {
      cluster.propose(ENTRY).catch(() => undefined);
      await eventually(() => printed.endsWith('2499\n'), 'the last line');
    },
  ).finally(() => (process.stdout.write = write));
  assert.is(printed, Array.from({ length: 2_500 }, (_, line) => `${line}\n`).join(''));
});

test('a call outlasts a breakpoint, but not an endless loop', () =>
  withMachine('apply([loops]) { if (loops) for (;;); debugger; return 7; }', (cluster) =>
    withDebugger('metadata-store (node 1)', async (resume) => {
      const timeoutMs = 3_000;
      const overdueAt = Date.now() + timeoutMs + 500;
      let isSettled = false;
      const written = cluster.propose(Uint8Array.of(0), { timeoutMs }).finally(() => (isSettled = true));
      await eventually(() => Date.now() > overdueAt, 'the timeout has passed');
      assert.not(isSettled);
      await resume();
      assert.is((await written).result, 7);
      await rejects(cluster.propose(ENTRY, { timeoutMs: 500 }), { code: 'OutcomeUnknown' });
    }),
  ));

test('trace follows a write from the host and back', async () => {
  const lines: Record<string, unknown>[] = [];
  const logger = { level: 'trace' as const, write: (line: string) => void lines.push(JSON.parse(line) as never) };
  await withMachine(
    '',
    async (cluster) => {
      const { index } = await cluster.propose(ENTRY);
      const { session, sequence } =
        lines.find((line) => line['msg'] === 'result received' && line['index'] === index) ?? {};
      const stages = () =>
        lines.filter((line) => line['session'] === session && line['sequence'] === sequence).map(({ msg }) => msg);
      await eventually(
        () => ['proposal sent', 'entry appended', 'entry applied'].every((stage) => stages().includes(stage)),
        'all stages',
      );
    },
    { logger },
  );
});

test.run();
