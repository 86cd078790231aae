/** Tries each mutant against the tests that reach it, the cheapest first, until one fails. */
import type { Trial } from './mutant-thread.ts';
import type { MutatedCopy } from './mutants.ts';
import { TestThread, type TimedResult } from './test-thread.ts';

/** A trial counts as endless beyond these multiples of what the unchanged code needs, plus a margin. */
const HITS = { factor: 100, margin: 100_000 };
const COST_MS = { factor: 10, margin: 10_000 };
const UNCHANGED_LIMIT_MS = 400_000;

/** A test and its run on the unchanged code. */
interface MeasuredTest extends TimedResult {
  readonly position: number;
  readonly name: string;
}

export class MutantTrials {
  readonly #copy: MutatedCopy;
  readonly #tests: MeasuredTest[] = [];
  #hitsWhileLoading: TimedResult['hits'] = {};
  #loadLimitMs = UNCHANGED_LIMIT_MS;
  #thread: { readonly running: TestThread; readonly loadedWith: string | undefined } | null = null;

  constructor(copy: MutatedCopy) {
    this.#copy = copy;
  }

  /**
   * Runs every test on the unchanged code, to learn its cost and which mutants it reaches. It runs them backwards, and
   * leaves out those that need an earlier test: they would compare a mutant with the unchanged code.
   */
  async measure(progress: (line: string) => void): Promise<void> {
    const loaded = await this.#load(undefined);
    if (loaded.failure !== null) throw new Error(`The tests fail to load without any mutation: ${loaded.failure}`);
    this.#hitsWhileLoading = loaded.hits;
    this.#loadLimitMs = COST_MS.factor * loaded.costMs + COST_MS.margin;
    const failed: [position: number, name: string][] = [];
    for (const [position, name] of [...loaded.names.entries()].reverse()) {
      progress(`${this.#tests.length} of ${loaded.names.length} tests measured`);
      const result = await this.#perform({ work: position }, UNCHANGED_LIMIT_MS);
      if (result.failure === null) this.#tests.push({ ...result, position, name });
      else failed.unshift([position, name]);
    }
    for (const [position, name] of failed) {
      const { failure } = await this.#perform({ work: position }, UNCHANGED_LIMIT_MS);
      if (failure !== null) throw new Error(`"${name}" fails without any mutation: ${failure}`);
    }
    this.#tests.sort((a, b) => a.costMs - b.costMs);
  }

  /**
   * The name of a test that notices the mutant, or null. It must fail with the mutant, pass without it, and fail with
   * it again, so that neither a missed deadline nor what an earlier trial has left behind counts.
   */
  async findNoticingTest(mutant: string): Promise<string | null> {
    const isStatic = mutant in this.#hitsWhileLoading;
    for (const test of this.#tests.filter(({ hits }) => isStatic || mutant in hits)) {
      if (!(await this.#fails(test, mutant))) continue;
      if (await this.#fails(test, undefined)) {
        await this.end();
        if (await this.#fails(test, undefined)) continue;
      }
      if (await this.#fails(test, mutant)) return test.name;
    }
    return null;
  }

  async end(): Promise<void> {
    await this.#thread?.running.end();
    this.#thread = null;
  }

  async #fails({ position, hits, costMs }: MeasuredTest, mutant: string | undefined): Promise<boolean> {
    const hitLimit = HITS.factor * (hits[mutant ?? ''] ?? 0) + HITS.margin;
    const limitMs = COST_MS.factor * costMs + COST_MS.margin;
    return (await this.#perform({ work: position, mutant, hitLimit }, limitMs)).failure !== null;
  }

  async #perform(trial: Trial, limitMs: number): Promise<TimedResult> {
    const loadedWith = (trial.mutant ?? '') in this.#hitsWhileLoading ? trial.mutant : undefined;
    const thread = this.#thread;
    if (thread !== null && !thread.running.hasEnded && thread.loadedWith === loadedWith)
      return thread.running.perform(trial, limitMs);
    const loaded = await this.#load(loadedWith);
    return loaded.failure === null ? this.#perform(trial, limitMs) : loaded;
  }

  async #load(mutant: string | undefined): Promise<TimedResult> {
    await this.end();
    this.#thread = { running: new TestThread(this.#copy.folder), loadedWith: mutant };
    const loaded = await this.#thread.running.perform({ work: this.#copy.testFiles, mutant }, this.#loadLimitMs);
    if (loaded.failure !== null) await this.end();
    return loaded;
  }
}
