/**
 * The disk calls of one thread. It is in shared memory, so that the host can read it while the thread is inside a
 * system call.
 */

/** `steps` grows when a call begins and when it ends, so it is odd during a call. */
const Field = { steps: 0, lastSyncMs: 1, length: 2 } as const;

export class DiskRecord {
  readonly memory: SharedArrayBuffer;
  readonly #fields: Int32Array;

  constructor(memory = new SharedArrayBuffer(Field.length * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#fields = new Int32Array(memory);
  }

  /** A number that identifies the running call. Null if there is none. */
  get runningCall(): number | null {
    const steps = Atomics.load(this.#fields, Field.steps);
    return steps % 2 === 0 ? null : steps;
  }

  get lastSyncMs(): number {
    return Atomics.load(this.#fields, Field.lastSyncMs);
  }

  set lastSyncMs(tookMs: number) {
    Atomics.store(this.#fields, Field.lastSyncMs, tookMs);
  }

  /** Call it before and after each disk call. */
  noteStep(): void {
    Atomics.add(this.#fields, Field.steps, 1);
  }
}
