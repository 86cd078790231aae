/**
 * Seeded histories of one data folder: correct code starts without a warning, and a changed command is refused.
 * Some runs record no hashes. In full, they use the release 1.0.0 until the present code has run, after which that
 * release refuses the folder. Otherwise they have `compareResults: false`.
 * @long Each seed starts five clusters.
 */
import { rejects } from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { restoreSnapshot, type Cluster } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import { createRandom, drawChance, drawInteger, type Random } from '../../../src/base/random/random.ts';
import { newestSnapshotIndexIn, withDataDir } from '../../support/storage/data-dirs.ts';
import { isInFull } from '../../support/in-full.ts';
import ledger, { ledgerAt } from '../../support/machines/ledger-machine.ts';
import { loadReleasedLedger, type StartLedger } from '../../support/machines/released-ledger.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('seeded histories of a folder');
/** `CONCLAVE_TEST_SEEDS` asks for another count. */
const SEEDS = Number(process.env['CONCLAVE_TEST_SEEDS'] ?? (isInFull ? 30 : 3));
/** A call that is under way in an election may not be recorded. */
const OPTIONS = {
  proposalTimeoutMs: 120_000,
  startTimeoutMs: 120_000,
  electionTimeoutMs: 3_000,
  reuseThreads: true,
  durability: 'os',
} as const;

const startPresent: StartLedger = (options, parameters) =>
  startTestCluster({ ...OPTIONS, ...options, stateMachine: ledgerAt(parameters) });

const startWithoutHashes: StartLedger = (options, parameters) =>
  startPresent({ ...options, compareResults: false }, parameters);

async function loadRelease(): Promise<StartLedger> {
  if (!isInFull) return startWithoutHashes;
  const start = await loadReleasedLedger('8f973b3e');
  return (options, parameters) => start({ ...OPTIONS, ...options }, parameters);
}

class History {
  readonly amounts: number[] = [];
  readonly random: Random;
  readonly options: { dataDir: string; nodes: number };
  /** The log index of each amount that the present code has acknowledged. */
  readonly recorded = new Map<number, number>();
  version = 1;

  constructor(seed: number, folder: string) {
    this.random = createRandom(seed);
    this.options = { dataDir: join(folder, 'data'), nodes: seed % 3 === 0 ? 3 : 1 };
  }

  async run(start: StartLedger, end: 'kill' | 'stop' | 'restore'): Promise<void> {
    if (drawChance(this.random, 0.3)) this.version += 1;
    const { dataDir, nodes } = this.options;
    await using cluster = await start(this.options, `version=${this.version}`);
    assert.equal(await cluster.client(ledger).amounts(), this.amounts);
    await this.#write(cluster, start);
    await this.#disturb(cluster);
    await this.#write(cluster, start);
    if (end === 'kill') await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).kill()));
    if (end !== 'restore' || start !== startPresent) return;
    await cluster.saveSnapshot(`${dataDir}.snapshot`);
    // The hashes of these lost commands stay behind, for log indexes that other commands will get.
    for (let count = 0; count < 8; count += 1) await cluster.client(ledger).add(-1);
    await cluster.stop();
    const stale = fs.readFileSync(join(dataDir, 'result-hashes'));
    fs.rmSync(dataDir, { recursive: true });
    await restoreSnapshot(`${dataDir}.snapshot`, dataDir, { nodes, stateMachine: ledger });
    fs.writeFileSync(join(dataDir, 'result-hashes'), stale);
  }

  async #write(cluster: Cluster, start: StartLedger): Promise<void> {
    if (drawChance(this.random, 0.3))
      await cluster
        .client(ledger)
        .fail()
        .catch(() => undefined);
    const add = async (): Promise<void> => {
      const amount = this.amounts.length;
      this.amounts.push(amount);
      const client = cluster.client(ledger, { requestId: `add-${amount}` });
      const { index } = await client.add(amount);
      if (amount % 3 === 0) await client.add(amount);
      if (start === startPresent) this.recorded.set(amount, index);
    };
    await Promise.all(Array.from({ length: drawInteger(this.random, 1, 4) }, add));
  }

  async #disturb(cluster: Cluster): Promise<void> {
    const node = cluster.node(drawInteger(this.random, 1, this.options.nodes));
    const step = (['none', 'takeSnapshot', 'kill', 'stop', 'wipe'] as const)[drawInteger(this.random, 0, 4)] ?? 'none';
    if (step === 'none') return;
    await node[step === 'wipe' ? 'kill' : step]();
    if (step !== 'takeSnapshot')
      await node.restart({ wipe: step === 'wipe' && this.options.nodes > 1, timeoutMs: 120_000 });
    await cluster.waitForHealthy();
  }

  /** Starts with a changed result of one replayed, recorded command. False if a snapshot covers them all. */
  async plantChange(): Promise<boolean> {
    const replayed = [...this.recorded].filter(([, index]) => index > newestSnapshotIndexIn(this.options.dataDir));
    const planted = replayed[drawInteger(this.random, 0, Math.max(0, replayed.length - 1))];
    if (planted === undefined) return false;
    const [amount, index] = planted;
    const parameters = `version=${this.version}&refused=${amount}`;
    await rejects(startPresent(this.options, parameters), new RegExp(`"add" at log index ${index} has another result`));
    return true;
  }
}

test('correct code gets no warning, and each planted change is refused', async () => {
  const startRelease = await loadRelease();
  let planted = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    await withDataDir(async (folder) => {
      const history = new History(seed, folder);
      const { random } = history;
      const runQuietly = async (...given: Parameters<History['run']>) =>
        assert.equal(await warningsOf(() => history.run(...given)), [], `seed ${seed}`);
      let startUnrecorded = startRelease;
      for (let run = 0; run < 2; run += 1) {
        const end = (['kill', 'kill', 'stop', 'restore'] as const)[drawInteger(random, 0, 3)] ?? 'kill';
        const start = drawChance(random, 0.35) ? startUnrecorded : startPresent;
        await runQuietly(start, end);
        if (start === startPresent) startUnrecorded = startWithoutHashes;
      }
      await runQuietly(startPresent, 'kill');
      if (await history.plantChange()) planted += 1;
      await runQuietly(startPresent, 'stop');
    });
  }
  console.log(`${SEEDS} seeds, ${planted} planted changes`);
  assert.ok(planted > 0);
});

test.run();
