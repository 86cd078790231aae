/** Tries mutants against the core's suites, two at once, and finds those that no suite notices. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { must } from '../../src/errors/assert.js';
import type { Coverage, ThreadData, Trial, TrialResult } from './mutant-thread.js';
import type { CoreMutant, MutatedCore } from './mutants.js';

const threadFile = new URL('./mutant-thread.js', import.meta.url);
const THREADS = 2;
/** The limit of hits, as a multiple of the hits in the unchanged code. */
const HIT_FACTOR = 100;
/** For a loop that never reaches its mutated place again. No trial that ends takes this long. */
const TRIAL_TIMEOUT_MS = 40_000;
/** All suites on the unchanged code. On a slow machine, they take longer than any trial. */
const COVER_TIMEOUT_MS = 400_000;

/** `core`: each mutant that is reached while modules are loaded gets a fresh thread. */
export async function findSurvivors(
  core: MutatedCore,
  mutants: readonly CoreMutant[],
  tried: (count: number) => void,
): Promise<CoreMutant[]> {
  const coverage = await cover(core);
  const waiting = [...mutants].reverse();
  const survivors: CoreMutant[] = [];
  let count = 0;
  await Promise.all(
    Array.from({ length: THREADS }, async () => {
      const thread = new MutantThread(core.testFiles);
      for (let mutant = waiting.pop(); mutant !== undefined; mutant = waiting.pop()) {
        if (!(await isKilled(core, mutant, coverage, thread))) survivors.push(mutant);
        tried((count += 1));
      }
      await thread.end();
    }),
  );
  return survivors.sort((a, b) => Number(a.id) - Number(b.id));
}

async function cover({ testFiles }: MutatedCore): Promise<Coverage> {
  const thread = new MutantThread(testFiles, undefined, COVER_TIMEOUT_MS);
  const count = await thread.suites();
  const suites = Array.from({ length: count }, (_, position) => position);
  const result = await thread.perform({ mutant: null, suites });
  await thread.end();
  if (result.failedSuite !== null) throw new Error(`suite ${result.failedSuite} fails without any mutation`);
  return must(result.coverage, 'the trial of no mutant tells what is reached');
}

async function isKilled(
  { testFiles }: MutatedCore,
  { id }: CoreMutant,
  coverage: Coverage,
  shared: MutantThread,
): Promise<boolean> {
  const quickestFirst = coverage.suiteMs.map((ms, position) => ({ ms, position })).sort((a, b) => a.ms - b.ms);
  const all = quickestFirst.map(({ position }) => position);
  if (id in coverage.static) {
    const thread = new MutantThread(testFiles, id);
    const killed = await wasNoticed(thread, { mutant: id, suites: all });
    await thread.end();
    return killed;
  }
  const hits = (position: number): number => coverage.perTest[position]?.[id] ?? 0;
  const suites = all.filter((position) => hits(position) > 0);
  const hitLimit = HIT_FACTOR * suites.reduce((sum, position) => sum + hits(position), 0);
  return suites.length > 0 && wasNoticed(shared, { mutant: id, suites, hitLimit });
}

/** If the thread fails to load or never answers, the mutation was noticed too. */
async function wasNoticed(thread: MutantThread, trial: Trial): Promise<boolean> {
  const result = await thread.perform(trial).catch(() => null);
  return result === null || result.failedSuite !== null;
}

/** A thread that can be ended in the middle of a loop. The next request starts it again. */
class MutantThread {
  readonly #data: ThreadData;
  readonly #timeoutMs: number;
  #running: { readonly worker: Worker; readonly suites: Promise<number> } | null = null;

  constructor(testFiles: readonly string[], activeMutant?: string, timeoutMs = TRIAL_TIMEOUT_MS) {
    this.#data = { testFiles, ...(activeMutant === undefined ? {} : { activeMutant }) };
    this.#timeoutMs = timeoutMs;
  }

  suites(): Promise<number> {
    return this.#begin().suites;
  }

  async perform(trial: Trial): Promise<TrialResult> {
    const { worker, suites } = this.#begin();
    try {
      await suites;
      const answer = this.#nextMessage<TrialResult>(worker);
      worker.postMessage(trial);
      return await answer;
    } catch (error) {
      await this.end();
      throw error;
    }
  }

  async end(): Promise<void> {
    const running = this.#running;
    this.#running = null;
    await running?.worker.terminate();
  }

  #begin(): { readonly worker: Worker; readonly suites: Promise<number> } {
    if (this.#running !== null) return this.#running;
    const worker = new Worker(threadFile, { workerData: this.#data });
    worker.on('error', () => undefined); // callers that wait for an answer receive the error
    const suites = this.#nextMessage<{ suites: number }>(worker).then((loaded) => loaded.suites);
    return (this.#running = { worker, suites });
  }

  async #nextMessage<T>(worker: Worker): Promise<T> {
    const [message] = (await once(worker, 'message', { signal: AbortSignal.timeout(this.#timeoutMs) })) as [T];
    return message;
  }
}
