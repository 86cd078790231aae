/** The delayed and late writes of one session, and the writes behind them. It sends all in the order of their calls. */

export interface QueuedWrite {
  /** A late write becomes ready as soon as another write is queued. */
  readonly isLate: boolean;
  isReady: boolean;
  readonly send: () => void;
}

export class WriteQueue {
  readonly #writes = new Set<QueuedWrite>();
  /** Only the newest write can be late and not ready. */
  #late: QueuedWrite | null = null;

  get isEmpty(): boolean {
    return this.#writes.size === 0;
  }

  add(write: QueuedWrite): void {
    this.releaseLate();
    this.#writes.add(write);
    if (write.isLate) this.#late = write;
    this.#sendReady();
  }

  release(write: QueuedWrite): void {
    write.isReady = true;
    this.#sendReady();
  }

  releaseLate(): void {
    const late = this.#late;
    this.#late = null;
    if (late !== null) this.release(late);
  }

  /** Returns false if the write was already sent. */
  remove(write: QueuedWrite): boolean {
    const wasQueued = this.#writes.delete(write);
    this.#sendReady();
    return wasQueued;
  }

  #sendReady(): void {
    for (const write of this.#writes) {
      if (!write.isReady) return;
      this.#writes.delete(write);
      write.send();
    }
  }
}
