/**
 * Seeds that once failed. A change of timing can turn such a seed into an ordinary run, so each must still fail in a
 * copy of the code without its fix.
 * @long It simulates whole clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Check } from '../../src/simulation/checks/violation.ts';
import { simulateSeed } from '../../src/simulation/seed.ts';
import { searchDefect } from './defective-core.ts';
import type { SeededDefect } from './seeded-defect.ts';

/** `file`, `text` and `replacement` undo the fix. */
interface Regression extends Pick<SeededDefect, 'name' | 'file' | 'text' | 'replacement'> {
  readonly seed: number;
  /** The check that fails without the fix. */
  readonly check: Check;
}

/** After its restart, the only follower replays 675 entries, one for each credit of its store. */
const SLOW_STORE_SEED = 429_000_187;

const REGRESSIONS: readonly Regression[] = [
  {
    name: "the metadata's snapshots count as equal although a restore has reordered the fields of a result",
    seed: 4101,
    check: 'equal states',
    file: 'simulation/machine',
    text: 'digestBytes(machinePartOf(bytes))',
    replacement: 'digestBytes(bytes)',
  },
  {
    name: 'a share group loses nothing when a leader hears of its settings late',
    seed: 4050,
    check: 'shared message is not lost',
    file: 'simulation/replication/share-group',
    text: 'if (leadsWithoutSettings(instance, member.target))',
    replacement: 'if (false)',
  },
  {
    name: 'followers that catch up are progress, although the commit index of their new leader is still 0',
    seed: 1_253_429,
    check: 'liveness of a majority',
    file: 'simulation/liveness',
    text: 'sum += matched.get(member.id) ?? 0;',
    replacement: '',
  },
  {
    name: 'a store that catches up is progress, while its follower takes no entries',
    seed: SLOW_STORE_SEED,
    check: 'liveness of a majority',
    file: 'simulation/liveness',
    text: '|| isApplying',
    replacement: '',
  },
  {
    name: 'a commit counts although its leader is killed later in the same turn',
    seed: 7_103_100,
    check: 'committed message stays',
    file: 'simulation/replication/nemesis',
    text: 'recordCommit(world, instance, replica);',
    replacement: ';',
  },
  {
    name: 'a node that joined later may send a snapshot from before the first membership change',
    seed: 7_105_435,
    check: 'configuration of the log',
    file: 'simulation/checks/log-checks',
    text: 'configuration.voters.length === 0 ?',
    replacement: 'false ?',
  },
  {
    name: 'the late proposal of an EndTxn does not commit the next transaction of an older client',
    seed: 2_056_000_160,
    check: 'transactions are whole',
    file: 'kafka/broker/apis/end-txn',
    text: 'if (raisesEpoch)',
    replacement: 'if (true)',
  },
  {
    name: 'a leader whose running sum differs still sends the snapshot from before its first missed hash',
    seed: 4633,
    check: 'liveness',
    file: 'consensus/node/store-checks',
    text: 'if (this.#isFoundByVerify) return;',
    replacement: "if (this.difference?.kind === 'state') return;",
  },
];

const test = suite('regression seeds');

for (const { seed, check, ...unfixed } of REGRESSIONS) {
  test(unfixed.name, async () => {
    assert.is(simulateSeed({ seed }).failure?.message, undefined);
    const found = await searchDefect({ ...unfixed, row: 0, detector: 'swarm' }, seed, 0);
    assert.is(found?.check, check, `Seed ${seed} no longer reaches its scenario. Find one that fails without the fix.`);
  });
}

test('a store that stops while it catches up fails the liveness of a majority', async () => {
  const stoppedStore: SeededDefect = {
    row: 0,
    name: 'a store stops',
    detector: 'swarm',
    file: 'simulation/store',
    text: '#receive(message: StoreInput): void {',
    replacement:
      "#receive(message: StoreInput): void { if (this.#world.phase === 'majority' && this.#node.machine.appliedIndex > 300) return;",
  };
  assert.is((await searchDefect(stoppedStore, SLOW_STORE_SEED, 0))?.check, 'liveness of a majority');
});

test.run();
