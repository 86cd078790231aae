/**
 * Typical mistakes in a user's state machine. Each is reported, or is harmless on threads. The manual has the table.
 * @long It simulates and starts many clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError, startCluster, type Cluster } from '../../src/index.ts';
import { simulate } from '../../src/simulation/testing.ts';
import { equalState, leaderAndFollowers, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { eventually } from '../support/deadline.ts';
import { createMistaken, type Mistake } from '../support/machines/mistaken-machine.ts';

const test = suite("mistakes in a user's state machine");

const moduleWith = (mistake: Mistake): URL =>
  new URL(`../support/machines/mistaken-machine.ts?${mistake}`, import.meta.url);
const add = (value: number): Uint8Array => Uint8Array.of(value, 1);
const NO_BYTES = new Uint8Array(0);
/** No error may wait for this deadline. The runner would end the file first. */
const ENDLESS = { proposalTimeoutMs: 3_600_000 };

/** The simulator's report, or '' if it finds nothing. */
function simulateWith(mistake: Mistake, seeds: number): string {
  try {
    const { failure } = simulate({
      stateMachine: () => createMistaken(mistake),
      operations: (random) => Uint8Array.of(random.integer(0, 12), random.integer(0, 2)),
      seeds,
      // With a given list of actions, a failure is not reduced, which would take most of the time.
      only: '0-9999',
    });
    return failure?.message ?? '';
  } catch (error) {
    return String(error);
  }
}

const FOUND_BY_SIMULATOR: [Mistake, RegExp][] = [
  ['apply throws', /apply\(\) failed on entry \d+: no such account/],
  ['apply is async', /apply\(\) failed on entry \d+: it returned a promise/],
  ['apply returns a Map', /apply\(\) failed on entry \d+: .*plain data/],
  ['apply reads the clock', /^equal answers/],
  ['apply draws random numbers', /^equal answers/],
  ['state is outside the function', /^equal answers/],
  ['query changes the state', /query\(\) has changed the state/],
  ['snapshot is async', /snapshot\(\) is async/],
  ['snapshot returns a promise', /snapshot\(\) failed at log index \d+: it returned a promise/],
  ['snapshot returns a string', /snapshot\(\) failed .* type String/],
  ['snapshot returns an ArrayBuffer', /snapshot\(\) failed .* type ArrayBuffer/],
  ['snapshot returns a number above 255', /snapshot\(\) failed .* element 0 is \d+00/],
  ['snapshot is incomplete', /^equal answers/],
  ['restore merges', /^equal (states|query results)/],
  ['restore throws', /restore\(\) failed at log index \d+: unknown format/],
  ['restore awaits', /restore\(\) failed at log index \d+: it returned a promise/],
];
for (const [mistake, report] of FOUND_BY_SIMULATOR)
  test(`the simulator reports that ${mistake}`, () => assert.match(simulateWith(mistake, 40), report));

async function failureOf(call: Promise<unknown>): Promise<ClusterError> {
  const error = await call.then(
    () => null,
    (thrown: unknown) => thrown,
  );
  assert.instance(error, ClusterError);
  return error as ClusterError;
}

for (const nodes of [1, 3])
  test(`a throw in apply fails the call at once, and later calls too, with ${nodes} nodes`, () =>
    withCluster('throws', { stateMachine: moduleWith('apply throws'), nodes, ...ENDLESS }, async (cluster) => {
      const { code, message, details, cause } = await failureOf(cluster.propose(add(1)));
      assert.equal([code, details['method'], typeof details['requestId']], ['OutcomeUnknown', 'apply', 'string']);
      assert.match(message, `apply() failed on entry ${String(details['index'])}: no such account.`);
      assert.match((cause as Error).stack ?? '', 'mistaken-machine');
      assert.match((await failureOf(cluster.query(NO_BYTES))).message, 'no such account');
    }));

for (const mistake of ['query is async', 'query returns a function'] as const)
  test(`only the query fails if ${mistake}`, () =>
    withCluster(mistake, { stateMachine: moduleWith(mistake), nodes: 1, ...ENDLESS }, async (cluster) => {
      const { code, message } = await failureOf(cluster.query(NO_BYTES));
      assert.is(code, 'InvalidArgument');
      assert.match(message, /query\(\) failed at log index \d+: /);
      assert.is((await cluster.propose(add(1))).result, 1);
    }));

test('an async snapshot fails the start', async () => {
  const error = await failureOf(startCluster({ stateMachine: moduleWith('snapshot is async'), nodes: 1 }));
  assert.match(error.message, 'snapshot() is async');
});

test('a wrong snapshot never replaces the log, so the corrected machine has every write', () =>
  withDataDir(async (dataDir) => {
    const options = { nodes: 1, dataDir, snapshotEntries: 10, trailingEntries: 1, ...ENDLESS };
    const written: number[] = [];
    await withCluster(
      'wrong',
      { ...options, stateMachine: moduleWith('snapshot returns a string') },
      async (cluster) => {
        assert.match((await failureOf(cluster.node(1).takeSnapshot())).message, /snapshot\(\) failed at log index \d+/);
        const writeOn = async (): Promise<void> => {
          for (let value = 0; value < 50; value += 1) await cluster.propose(add(value)).then(() => written.push(value));
        };
        assert.match((await failureOf(writeOn())).message, /snapshot\(\) failed at log index \d+/);
      },
    );
    await withCluster('corrected', { ...options, stateMachine: moduleWith('none') }, async (cluster) => {
      assert.ok(written.length > 0);
      assert.equal(((await cluster.query(NO_BYTES)) as number[]).slice(0, written.length), written);
      // The next start must have a snapshot to restore.
      await cluster.node(1).takeSnapshot();
    });
    const error = await failureOf(startCluster({ ...options, stateMachine: moduleWith('restore awaits') }));
    assert.match(error.message, /restore\(\) failed at log index \d+: it returned a promise/);
    assert.equal([error.code, error.details['method']], ['InvalidArgument', 'restore']);
    assert.match(error.message, 'is intact');
  }));

/** Makes a follower that has applied some entries receive a snapshot. Returns its id. */
async function sendSnapshot(cluster: Cluster): Promise<number> {
  const { leader, followers } = await leaderAndFollowers(cluster);
  const [behind = 0] = followers;
  const first = await Promise.all([1, 2, 3].map((value) => cluster.propose(add(value))));
  assert.equal(
    first.flatMap(({ result }) => result),
    [1, 2, 3],
  );
  await cluster.node(behind).kill();
  await Promise.all(Array.from({ length: 3_000 }, (_, value) => cluster.propose(add(value % 7))));
  await cluster.propose(Uint8Array.of(2, 0));
  // After the snapshot, the node would take it at its start instead of over its link.
  await cluster.partition([[behind], cluster.nodeIds.filter((id) => id !== behind)]);
  await cluster.node(behind).restart();
  await cluster.node(leader).takeSnapshot();
  await eventually(async () => (await cluster.node(leader).status()).firstLogIndex > 100, 'the log is truncated');
  await cluster.heal();
  return behind;
}

test('a follower whose restore throws ends, and names the reason', () =>
  withCluster('restore', { stateMachine: moduleWith('restore throws'), trailingEntries: 1 }, async (cluster) => {
    await sendSnapshot(cluster);
    const isNamed = async (): Promise<boolean> =>
      /restore\(\) failed .*unknown format/.test((await cluster.status()).problems.join());
    await eventually(isNamed, 'the problem');
    assert.equal(await cluster.query(NO_BYTES), [0, 1, 3, 4, 5, 6]);
  }));

const HARMLESS: Mistake[] = [
  'apply returns its live state',
  'apply keeps the entry',
  'apply overwrites the entry',
  'snapshot returns a plain array',
  'snapshot reuses its buffer',
  'restore is async without awaiting',
];
for (const mistake of HARMLESS)
  test(`it is harmless that ${mistake}`, async () => {
    assert.is(simulateWith(mistake, 3), '');
    await withCluster(mistake, { stateMachine: moduleWith(mistake), trailingEntries: 1 }, async (cluster) => {
      const behind = await sendSnapshot(cluster);
      await equalState(cluster);
      assert.equal((await cluster.node(behind).dump()).state, [[0, 1, 3, 4, 5, 6], 3_004]);
    });
  });

test.run();
