/**
 * A thread that runs single tests against one mutant after another. The tests are loaded once. A mutation in code that
 * runs while a module loads needs a new thread, which gets the mutant before it loads anything.
 */
import { parentPort } from 'node:worker_threads';
import { configureGlobal } from 'fast-check';
import { must } from '../../src/base/errors/assert.ts';
import { collectedTests } from './collected-tests.ts';

export interface Trial {
  /** The URLs of the test files to load, or the position of the test to run. */
  readonly work: readonly string[] | number;
  readonly mutant?: string | undefined;
  /** A mutant that is reached more often than this counts as an endless loop. */
  readonly hitLimit?: number;
}

export interface TrialResult {
  readonly failure: string | null;
  /** How often the place of each mutant was reached. */
  readonly hits: Readonly<Record<string, number>>;
  /** The names of the tests that the trial has loaded. */
  readonly names: readonly string[];
}

const port = must(parentPort, 'this is a thread');
/** The global state that the instrumented code reads and writes. */
const switches = { hitCount: 0, mutantCoverage: { static: {}, perTest: {} } };
Object.assign(globalThis, { __stryker__: switches });
configureGlobal({ seed: 1 });

port.on('message', (trial: Trial) => {
  // If a test waits for something that can no longer happen, the thread ends, as the process of a test file would.
  port.unref();
  void perform(trial).then((result) => {
    port.ref();
    port.postMessage(result);
  });
});

async function perform({ work, mutant, hitLimit = Infinity }: Trial): Promise<TrialResult> {
  const hits = {};
  switches.mutantCoverage.static = hits;
  Object.assign(switches, { activeMutant: mutant, hitCount: 0, hitLimit });
  const known = collectedTests.length;
  try {
    if (typeof work === 'number') await must(collectedTests[work], 'a test at each position').run();
    else for (const file of work) await import(file);
    // The code under test may have caught the error that has ended its loop.
    if (switches.hitCount > hitLimit) throw new Error('it does not end');
    return { failure: null, hits, names: collectedTests.slice(known).map(({ name }) => name) };
  } catch (error) {
    return { failure: String(error), hits, names: [] };
  }
}
