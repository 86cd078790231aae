/**
 * Generated pairs of tests under `testStore()`. The first test makes every write of the store and leaves faults behind.
 * The second must get the same results as when it runs alone.
 * @long Each pair starts three clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { createRandom, drawInteger, type Random } from '../../src/base/random/random.ts';
import { runAsTest, withTestStore, type StoreFixture } from '../support/fixtures.ts';
import { isInFull } from '../support/in-full.ts';
import { FAULTS, setUp, WRITES, type Draw } from './store-steps.ts';

const test = suite('pairs of tests of the store');
const PAIRS = isInFull ? 100 : 4;
/** Ids and times differ between any two runs. So may log indexes, such as a broker's epoch, after an election. */
const VARYING = /"[\da-f-]{36}"|"[\w-]{22}"|\b\d{13}\b|(?<=(brokerEpoch|Index)":)\d+/g;

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const rest = [...items];
  return items.flatMap(() => rest.splice(drawInteger(random, 0, rest.length), 1));
}

/** The writes that have succeeded in any test. */
const succeeded = new Set<string>();

/** Both tests use the same request ids, for other operations. */
async function writeAll(cluster: Cluster, random: Random): Promise<string[]> {
  const store = cluster.store();
  const draw: Draw = (lowest, highest) => drawInteger(random, lowest, highest + 1);
  const results: unknown[] = [await store.listBrokers(), await store.listTopics(), cluster.nodeIds];
  await setUp(store);
  for (const [position, [name, write]] of shuffled(Object.entries(WRITES), random).entries()) {
    const written = write(store, draw, { requestId: `write-${position}` }).then(
      (value) => (succeeded.add(name), value),
    );
    results.push([name, await written.catch(String)]);
  }
  for (const { name } of await store.listTopics()) results.push(await store.listPartitions(name));
  results.push(await store.listBrokers(), await store.groups.list(), await store.groups.fetchOffsets('simple'));
  return results.map((result) => JSON.stringify(result).replace(VARYING, '_'));
}

function runFirst(fixture: StoreFixture, seed: number): Promise<void> {
  return runAsTest(fixture, async () => {
    const random = createRandom(seed + PAIRS);
    await writeAll(fixture.cluster, random);
    await FAULTS[seed % FAULTS.length]?.(fixture.cluster);
  });
}

function runSecond(fixture: StoreFixture, seed: number): Promise<string[]> {
  return runAsTest(fixture, () => writeAll(fixture.cluster, createRandom(seed)));
}

for (let seed = 1; seed <= PAIRS; seed += 1)
  test(`pair ${seed}`, async () => {
    const options = { seed, brokerSessionTimeoutMs: 600_000 };
    const alone = await withTestStore(options, (fixture) => runSecond(fixture, seed));
    const second = await withTestStore(options, (fixture) =>
      runFirst(fixture, seed).then(() => runSecond(fixture, seed)),
    );
    assert.equal(second, alone);
  });

test('every write has taken effect in some test', () => {
  assert.equal(
    Object.keys(WRITES).filter((name) => !succeeded.has(name)),
    [],
  );
});

test.run();
