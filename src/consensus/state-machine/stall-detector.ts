/** Tells from samples of its record whether the thread of a user's state machine is blocked, and in which method. */
import type { MachineRecord, RecordedMethod } from './machine-record.ts';

/** A method that has not returned. For `apply`, `index` is the log index of its entry. */
export interface Stall {
  readonly method: RecordedMethod;
  readonly index: number;
}

export class StallDetector {
  readonly record: MachineRecord;
  #progress = 0;
  #stalledMs = 0;

  constructor(record: MachineRecord) {
    this.record = record;
  }

  /** The method that has been running since the last sample or longer. Null if there is none. */
  get method(): RecordedMethod | null {
    const { runningMethod, progress } = this.record;
    return progress === this.#progress ? runningMethod : null;
  }

  get stall(): Stall | null {
    const { method } = this;
    return method && { method, index: this.record.runningIndex };
  }

  isStalledFor(ms: number): boolean {
    return this.#stalledMs >= ms && this.record.progress === this.#progress;
  }

  /** `intervalMs`: the planned time since the last sample, so that a stall of the whole process adds only that. */
  sample(intervalMs: number): void {
    const { progress } = this.record;
    if (progress !== this.#progress) this.#stalledMs = 0;
    else if (progress !== 0) this.#stalledMs += intervalMs;
    this.#progress = progress;
  }
}
