/**
 * Tries a large number of mutated inputs in two threads. If a thread hangs or exceeds its heap limit, its current input
 * has failed.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { GROUP, TARGETS, type Failure } from './inputs.ts';
import type { InputThreadData, Job, JobResult } from './input-thread.ts';

const threadFile = new URL('./input-thread.ts', import.meta.url);
const THREADS = 2;
const GROUPS_PER_JOB = 16;
/** The limit for one input. No input that ends takes this long. */
const STANDSTILL_MS = 60_000;
/** A thread holds about 40 MiB before the first input. The rest is the limit of an input. */
const HEAP_LIMIT_MIB = 40 + 64;
const MAX_FAILURES = 20;

export interface CampaignResult {
  readonly inputs: number;
  readonly refused: number;
  /** The largest growth of memory over its size before the first input, after a garbage collection. */
  readonly extraBytes: number;
  readonly kinds: number;
  readonly failures: readonly Failure[];
}

export async function tryInputs(
  { inputs, seed }: { readonly inputs: number; readonly seed: number },
  progress: (line: string) => void,
): Promise<CampaignResult> {
  const waiting = jobsFor(inputs).reverse();
  const total = waiting.length;
  const failures: Failure[] = [];
  const result = { inputs: 0, refused: 0, extraBytes: 0 };
  await Promise.all(
    Array.from({ length: THREADS }, async () => {
      let thread = new InputThread(seed);
      for (let job = waiting.pop(); job !== undefined && failures.length < MAX_FAILURES; job = waiting.pop()) {
        const { tally, failures: found } = await thread.perform(job);
        if (thread.ended) thread = new InputThread(seed);
        failures.push(...found);
        result.inputs += tally.accepted + tally.refused;
        result.refused += tally.refused;
        result.extraBytes = Math.max(result.extraBytes, tally.extraBytes);
        progress(`${total - waiting.length} of ${total} parts, ${result.inputs} inputs, ${failures.length} failures`);
      }
      await thread.end();
    }),
  );
  return { ...result, kinds: TARGETS.length, failures };
}

/** The kinds take turns, so that an interrupted run has tried some inputs of each. */
function jobsFor(inputs: number): Job[] {
  const shares = TARGETS.reduce((sum, { share }) => sum + share, 0);
  const jobs = TARGETS.flatMap(({ kind, share }) => {
    const groups = Math.ceil((inputs * share) / shares / GROUP);
    return Array.from({ length: Math.ceil(groups / GROUPS_PER_JOB) }, (_, part): Job => {
      const firstGroup = part * GROUPS_PER_JOB;
      return { kind, firstGroup, groups: Math.min(GROUPS_PER_JOB, groups - firstGroup) };
    });
  });
  return jobs.sort((a, b) => a.firstGroup - b.firstGroup);
}

class InputThread {
  ended = false;
  readonly #seed: number;
  readonly #place = new Float64Array(new SharedArrayBuffer(8));
  readonly #worker: Worker;

  constructor(seed: number) {
    this.#seed = seed;
    const workerData: InputThreadData = { seed, place: this.#place };
    this.#worker = new Worker(threadFile, {
      workerData,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_LIMIT_MIB },
    });
    this.#worker.on('error', () => undefined); // callers that wait for an answer receive the error
  }

  async perform(job: Job): Promise<JobResult> {
    const standstill = new AbortController();
    let before = -1;
    // oxlint-disable-next-line no-restricted-globals -- a watchdog: nothing waits for it
    const watchdog = setInterval(() => {
      if (this.#place[0] === before) standstill.abort();
      before = this.#place[0] ?? 0;
    }, STANDSTILL_MS);
    this.#worker.postMessage(job);
    try {
      const [result] = (await once(this.#worker, 'message', { signal: standstill.signal })) as [JobResult];
      return result;
    } catch (error) {
      await this.end();
      const cause = standstill.signal.aborted ? 'it never ends' : String(error);
      const failure = { kind: job.kind, seed: this.#seed, number: this.#place[0] ?? 0, problem: cause };
      return { tally: { accepted: 0, refused: 0, extraBytes: 0 }, failures: [failure] };
    } finally {
      clearInterval(watchdog);
    }
  }

  async end(): Promise<void> {
    this.ended = true;
    await this.#worker.terminate();
  }
}
