/**
 * What one incarnation of a user's state machine has recently done: a ring buffer of result hashes, and a progress
 * counter. The machine's thread writes it, and the host reads it. It is in shared memory, so that it costs no messages
 * and can be read while the thread is blocked, paused or dead.
 */
import { hashResult } from './result-hash.js';
import type { HostedStateMachine, StateMachine } from './state-machine.js';

/** A power of two, so that the count of results may overflow. */
export const RECORDED_RESULTS = 2 ** 17;

const METHODS = [null, 'apply', 'query', 'snapshot', 'restore'] as const;
const Header = { results: 0, progress: 1, method: 2, length: 3 } as const;
const HASHES_OFFSET = RECORDED_RESULTS * Float64Array.BYTES_PER_ELEMENT;
const HEADER_OFFSET = HASHES_OFFSET + RECORDED_RESULTS * Int32Array.BYTES_PER_ELEMENT;
const RECORD_BYTES = HEADER_OFFSET + Header.length * Int32Array.BYTES_PER_ELEMENT;

export class MachineRecord {
  readonly memory: SharedArrayBuffer;
  readonly #indexes: Float64Array;
  readonly #hashes: Int32Array;
  readonly #header: Int32Array;
  #readCount = 0;

  constructor(memory = new SharedArrayBuffer(RECORD_BYTES)) {
    this.memory = memory;
    this.#indexes = new Float64Array(memory, 0, RECORDED_RESULTS);
    this.#hashes = new Int32Array(memory, HASHES_OFFSET, RECORDED_RESULTS);
    this.#header = new Int32Array(memory, HEADER_OFFSET, Header.length);
  }

  /** Changes as long as the thread is not blocked. 0 until the machine is loaded. */
  get progress(): number {
    return Atomics.load(this.#header, Header.progress);
  }

  get runningMethod(): keyof StateMachine | null {
    return METHODS[Atomics.load(this.#header, Header.method)] ?? null;
  }

  /** The log index of the latest result, or 0. */
  get lastIndex(): number {
    return this.#indexes[slotOf(this.#count() - 1)] ?? 0;
  }

  noteProgress(runningMethod: keyof StateMachine | null): void {
    this.#header[Header.method] = METHODS.indexOf(runningMethod);
    this.#header[Header.progress] = (this.#header[Header.progress] ?? 0) + 1;
  }

  addResult(index: number, hash: number): void {
    const count = this.#header[Header.results] ?? 0;
    this.#indexes[slotOf(count)] = index;
    this.#hashes[slotOf(count)] = hash;
    Atomics.store(this.#header, Header.results, count + 1);
  }

  /** Visits the results that were added since the last call, except those that are already overwritten. */
  readNewResults(visit: (index: number, hash: number) => void): void {
    for (const end = this.#count(); this.#readCount !== end; this.#readCount = (this.#readCount + 1) | 0) {
      const slot = slotOf(this.#readCount);
      const index = this.#indexes[slot] ?? 0;
      const hash = this.#hashes[slot] ?? 0;
      // Checked after the read, since the writer never waits.
      const isIntact = (this.#count() - this.#readCount) >>> 0 < RECORDED_RESULTS;
      if (isIntact && index !== 0) visit(index, hash);
    }
  }

  /** Makes the next read begin at the oldest result. */
  rewind(): void {
    this.#readCount = (this.#count() - RECORDED_RESULTS) | 0;
  }

  #count(): number {
    return Atomics.load(this.#header, Header.results);
  }
}

function slotOf(count: number): number {
  return count & (RECORDED_RESULTS - 1);
}

/** Wraps a user's machine, so that its calls and results are written to `record`. */
export function withRecord(machine: HostedStateMachine, record: MachineRecord): HostedStateMachine {
  function run<Result>(method: keyof StateMachine, call: () => Result): Result {
    record.noteProgress(method);
    try {
      return call();
    } finally {
      record.noteProgress(null);
    }
  }
  return {
    ...machine,
    apply(command, context) {
      const result = run('apply', () => machine.apply(command, context));
      record.addResult(context.index, hashResult(result));
      return result;
    },
    query: (request) => run('query', () => machine.query(request)),
    capture: () => run('snapshot', () => machine.capture()),
    restore: (bytes) => run('restore', () => machine.restore(bytes)),
    dump: () => run('snapshot', () => machine.dump()),
    digest: () => run('snapshot', () => machine.digest()),
  };
}
