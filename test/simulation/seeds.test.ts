/**
 * Simulated clusters of 1 to 7 nodes, as in the swarm: some here, and thousands in `npm run proof`. Every property
 * holds after every event of every seed.
 * @long It simulates whole clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { INVARIANTS } from '../../src/simulation/checks/violation.ts';
import { replayCommand } from '../../src/simulation/command/replay.ts';
import { FAULT_KINDS } from '../../src/simulation/faults.ts';
import { simulateSeed } from '../../src/simulation/seed.ts';
import { counts, type SimulationResult } from '../../src/simulation/simulation.ts';
import { addResult, checksRun, createTotals } from '../../src/simulation/totals.ts';
import { isInFull } from '../support/in-full.ts';

const SEEDS = isInFull ? 30 : 12;
/** Further seeds run only while a kind of fault or an invariant is missing. These have the rarest faults. */
const RARE_SEEDS = [69, 244];
const MOST_SEEDS = 500;
const SAMPLE_STRIDE = isInFull ? 7 : 3;

const test = suite('simulation');
const results: SimulationResult[] = [];
const totals = createTotals();

function run(seed: number): void {
  const result = simulateSeed({ seed });
  assert.is(result.failure, undefined, `${result.failure?.message ?? ''}\nreplay: ${replayCommand(seed)}`);
  assert.ok(counts(result), `seed ${seed}: ${result.committed} commits`);
  results.push(result);
  addResult(totals, result);
}

const isComplete = (): boolean =>
  FAULT_KINDS.every((kind) => totals.faults[kind] > 0) && INVARIANTS.every((name) => totals.checks[name] > 0);

test('all seeds commit entries and violate no property', () => {
  for (const seed of RARE_SEEDS) run(seed);
  for (let seed = 1; seed <= SEEDS || (seed <= MOST_SEEDS && !isComplete()); seed += 1) {
    if (!RARE_SEEDS.includes(seed)) run(seed);
  }
  const { events, commits, faults } = totals;
  console.log(
    `${results.length} seeds, ${events} events, ${commits} commits, ${checksRun(totals)} checks, faults ${JSON.stringify(faults)}`,
  );
});

test('every size of cluster and every kind of fault occurs', () => {
  for (let nodes = 1; nodes <= 7; nodes += 1) {
    assert.ok(
      results.some((result) => result.nodes === nodes),
      `${nodes} nodes`,
    );
  }
  for (const kind of FAULT_KINDS) assert.ok(totals.faults[kind] > 0, kind);
});

test('every invariant is checked', () => {
  for (const invariant of INVARIANTS) assert.ok(totals.checks[invariant] > 0, invariant);
  assert.ok(checksRun(totals) > totals.events, `${checksRun(totals)} checks`);
});

test('in every seed a majority recovers while other nodes stay broken, and commits', () => {
  for (const { seed, majority } of results) assert.ok(majority !== null, `seed ${seed}`);
  const among = results.filter(({ nodes, majority }) => (majority?.size ?? nodes) < nodes);
  assert.ok(among.length > results.length / 3, `${among.length} seeds with nodes that stay broken`);
});

test('the simulation includes reads, membership changes, leadership transfers and snapshot transfers', () => {
  const total = (count: (result: SimulationResult) => number): number =>
    results.reduce((sum, result) => sum + count(result), 0);
  assert.ok(total((result) => result.readsConfirmed) > results.length, 'reads confirmed');
  assert.ok(total((result) => result.changesMade) > results.length / 10, 'membership changes');
  assert.ok(total((result) => result.transfersMade) > results.length / 20, 'leadership transfers');
  assert.ok(total((result) => result.snapshotsInstalled) > results.length / 20, 'snapshots installed');
});

test('the same seed gives the same trace, and another seed another', () => {
  const sample = results.filter((result) => result.seed % SAMPLE_STRIDE === 0);
  assert.ok(sample.length > 3, `a sample of ${sample.length}`);
  for (const result of sample) assert.equal(simulateSeed({ seed: result.seed }), result);
  assert.is(new Set(results.map((result) => result.traceHash)).size, results.length);
});

test.run();
