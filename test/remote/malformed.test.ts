/**
 * No malformed batch ends a replica, fails the service, or has an effect without a result.
 * @long It sends thousands of requests.
 */
import { Agent } from 'node:http';
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { servedLogOf } from '../../src/cluster/internals.ts';
import { encodeArguments } from '../../src/definitions/format.ts';
import { STORE_METHODS } from '../../src/remote/store-methods.ts';
import { BATCH_PATH, KINDS, Mark } from '../../src/remote/wire.ts';
import { readArguments, readBatch } from '../../src/service/batches/read-batch.ts';
import { runsOf } from '../support/in-full.ts';
import { ask } from '../support/service/service.ts';
import { journal } from '../support/machines/journal-machine.ts';
import { numbers, withJournal, withStore, type Served } from './served.ts';

const test = suite('malformed batches');

/** Each is short, and stands for a huge, cyclic or unknown value. */
const TRAPS = [
  '[[-7,4000000000]]',
  '[[1],[-7,4000000000,0,2],1]',
  '[[-2,-2]]',
  '[[0]]',
  '[[1,1],[2,2],[3,3],[4,4],[]]',
  '[[1],["Buffer",2],{"buffer":3},{"length":4},2000000000]',
  '[[1],["Uint8Array",2],2000000000]',
  '[[1,2],["Uint8Array",3],["Uint8Array",3],["ArrayBuffer","AAAA"]]',
  '[[1],["Map",2,3,4,3],"a",[],"b"]',
  '[[1],["Leaf",2],[3],"Unknown"]',
  '[[1],{"__proto__":2},{}]',
  `=${'['.repeat(50_000)}${']'.repeat(50_000)}`,
  `=[${Array(1_001).fill(0).join()}]`,
  '={"length":1}',
  '',
];

test('a short text stands for no huge value', () => {
  for (const text of TRAPS) assert.throws(() => readArguments(text), /malformed|at most 1000/, text.slice(0, 80));
});

test('a batch has at most 1,000 calls', () => {
  const read = (count: number) =>
    readBatch({ machine: null, kind: 'read', calls: numbers(count).map(() => ['health', '=[]', 1_000]) });
  assert.is(read(1_000).calls.length, 1_000);
  assert.throws(() => read(1_001), /malformed/);
});

const mostly = <Value>(usual: fc.Arbitrary<Value>): fc.Arbitrary<unknown> =>
  fc.oneof({ weight: 12, arbitrary: usual }, { weight: 1, arbitrary: fc.jsonValue({ maxDepth: 1 }) });

const TYPES = ['create_topic', 'conditional_write', 'validate', 'browse', 'broker_heartbeat', 'await_join', 'other'];
const value = fc.oneof(
  fc.jsonValue({ maxDepth: 2 }),
  fc.constantFrom(1, 'events', 'index', { watch: 'wait', index: 0 }, { timeoutMs: -1, signal: 1, requestId: 2 }),
  fc.record({ type: fc.constantFrom(...TYPES), data: fc.jsonValue({ maxDepth: 2 }) }),
);
const RICH = encodeArguments([new Map([[1n, new Set([Buffer.from('tea')])]]), Temporal.Duration.from({ days: 1 })]);
const args = fc.oneof(
  { weight: 4, arbitrary: fc.array(value, { maxLength: 5 }).map((values) => `=${JSON.stringify(values)}`) },
  fc.constantFrom(...TRAPS),
  fc
    .tuple(fc.nat(RICH.length), fc.string({ maxLength: 2 }))
    .map(([at, text]) => RICH.slice(0, at) + text + RICH.slice(at + 1)),
  fc.string().map((text) => `~${text}`),
);

async function sendBatches({ cluster, url }: Served, machine: string | null, names: string[]): Promise<string[]> {
  const log = servedLogOf(cluster);
  const session = await log.router.openRemoteSession({ deadline: Infinity, signal: new AbortController().signal });
  const id = fc.oneof(fc.integer({ min: 1, max: 5_000 }), fc.string(), fc.constantFrom(2 ** 32 - 1, 2 ** 32));
  const name = mostly(fc.constantFrom(...names, '__proto__', 'constructor', 'view', 'close', '', '\ud800'));
  const batches = fc.constantFrom(...KINDS, 'write', 'write').chain((kind) => {
    const isWrite = kind === 'write' || kind === 'other';
    const start = [name, mostly(args), mostly(fc.constantFrom(0.5, 200, 200, 200))] as const;
    const fields = {
      // A valid watch would wait.
      calls: mostly(
        fc.array<unknown[]>(isWrite ? fc.tuple(...start, mostly(id)) : fc.tuple(...start), {
          minLength: kind === 'watch' ? 2 : 0,
          maxLength: 3,
        }),
      ),
      machine: mostly(fc.constant(machine)),
      kind: mostly(fc.constant(kind)),
      session: mostly(fc.constant(isWrite ? session : undefined)),
      acknowledged: mostly(
        isWrite ? fc.constantFrom(undefined, undefined, undefined, 1, 2, 9) : fc.constant(undefined),
      ),
    };
    return fc.record(fields);
  });
  const agent = new Agent({ keepAlive: true });
  const logId = await log.readId();
  const lines: string[] = [];
  const property = fc.property(batches, async (batch) => {
    const { status, text } = await ask({ url }, `POST ${BATCH_PATH}`, { body: { ...batch, log: logId }, agent });
    assert.ok(status === 200 || status === 400, `${status} ${text}`);
    if (status !== 200) return;
    const own = text.split('\n').filter((line) => line !== '');
    assert.not.ok(
      own.some((line) => /^\d+\?/.test(line)),
      text,
    );
    if ((batch.calls as unknown[]).length > 0) assert.is(own.length, (batch.calls as unknown[]).length);
    lines.push(...own);
  });
  await fc.assert(property, { numRuns: runsOf(3_000), seed: 1 }).finally(() => agent.destroy());
  assert.equal(
    (await cluster.status()).nodes.map(({ role }) => role),
    ['leader'],
  );
  const marks = new Set(lines.map((line) => /\D/.exec(line)?.[0]));
  assert.equal(marks, new Set([Mark.result, Mark.loggedError, Mark.error]));
  return lines;
}

test('of a definition', () =>
  withJournal({}, async (served) => {
    await sendBatches(served, 'journal', ['append', 'tag', 'keep', 'refuse', 'count', 'kept']);
    assert.type(await served.remote.client(journal).append('last'), 'number');
  }));

test('of the store', () =>
  withStore({}, async (served) => {
    await sendBatches(served, null, [...Object.keys(STORE_METHODS), 'propose', 'propose', 'query', 'query', 'watch']);
    assert.is((await served.remote.store().registerBroker({ id: 99, addr: 'last:9092' })).id, 99);
  }));

test("no batch can acknowledge the service's own session, or write without an id", () =>
  withJournal({}, async ({ cluster, url }) => {
    const log = await servedLogOf(cluster).readId();
    const batch = { log, machine: 'journal', kind: 'write', calls: [] };
    const own = '00000000-0000-4000-8000-0000c0c1a7e5';
    const remote = own.replace('-4', '-8');
    const statusOf = async (fields: object): Promise<number> =>
      (await ask({ url }, `POST ${BATCH_PATH}`, { body: { ...batch, ...fields } })).status;
    assert.is(await statusOf({ session: remote, acknowledged: 2 }), 200);
    assert.is(await statusOf({ session: own, acknowledged: 2 }), 400);
    assert.is(await statusOf({ session: remote, acknowledged: 1 }), 400);
    assert.is(await statusOf({ calls: [['append', '=["line"]', 1_000]] }), 400);
  }));

test('a long name is not repeated in the line of each call', async () => {
  const check = async ({ cluster, url }: Served): Promise<void> => {
    const log = await servedLogOf(cluster).readId();
    const calls = numbers(100).map(() => ['count', '=[]', 1_000]);
    const body = { log, machine: 'x'.repeat(100_000), kind: 'read', calls };
    const { text } = await ask({ url }, `POST ${BATCH_PATH}`, { body });
    assert.ok(text.length < 100 * 500, `${text.length} characters`);
    assert.match(text, 'This client is for the state machine');
  };
  await withJournal({}, check);
  await withStore({}, check);
});

test.run();
