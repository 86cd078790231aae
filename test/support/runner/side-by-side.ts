/**
 * Runs jobs side by side so that no core idles: one for each core, and more while those mostly wait. A busy machine
 * gets no additional job, since the jobs would only slow each other down and miss their deadlines.
 */
import { availableParallelism, cpus } from 'node:os';
import { within } from '../runtime/pause.ts';

export interface Machine {
  readonly cores: number;
  /** How many cores have worked since the last call, on average. */
  busyCores(): number;
}

const SAMPLE_MS = 200;
/** Jobs that wait may all wake at once. */
const MOST_JOBS_PER_CORE = 3;
const SPARE_CORES = 0.3;

/** Starts the jobs in their order. */
export async function runSideBySide(jobs: readonly (() => Promise<void>)[], machine = thisMachine()): Promise<void> {
  const running = new Set<Promise<void>>();
  const hasRoom = (): boolean =>
    machine.busyCores() < machine.cores - SPARE_CORES && running.size < machine.cores * MOST_JOBS_PER_CORE;
  for (const job of jobs) {
    while (running.size >= machine.cores) {
      machine.busyCores(); // The sample begins here.
      if ((await within(Promise.race(running), SAMPLE_MS, 'sampled')) === 'sampled' && hasRoom()) break;
    }
    const started: Promise<void> = job().finally(() => running.delete(started));
    running.add(started);
  }
  await Promise.all(running);
}

function thisMachine(): Machine {
  let before = { at: 0, idleMs: 0 };
  return {
    cores: availableParallelism(),
    busyCores() {
      const all = cpus();
      const now = { at: performance.now(), idleMs: all.reduce((sum, { times }) => sum + times.idle, 0) };
      const idleCores = (now.idleMs - before.idleMs) / (now.at - before.at);
      before = now;
      // Some systems do not show their processors.
      return all.length === 0 ? Infinity : all.length - idleCores;
    },
  };
}
