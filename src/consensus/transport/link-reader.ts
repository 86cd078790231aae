/** One watcher's place among the items of a `LinkRecorder`. It keeps no item, so a slow watcher needs no memory. */
import { isFault, isHeartbeat } from './link-item-numbers.ts';
import type { LinkItem, RecordedItem } from './link-items.ts';
import { KEPT_ITEMS, type LinkRecorder } from './link-recorder.ts';

/** An item that stays incomplete for this long belongs to a thread that has ended. */
const INCOMPLETE_MS = 500;

/** The key of a method of the iterable of `watchLinks()`, after which it yields the faults too. */
export const INCLUDE_FAULTS = Symbol.for('conclave.includeFaults');

export class LinkReader {
  withFaults = false;
  readonly #recorder: LinkRecorder;
  readonly #withHeartbeats: boolean;
  #position: number;
  /** Null until it is closed. */
  #end: number | null = null;
  #lastAt: number;
  #incompleteSince = Number.POSITIVE_INFINITY;

  constructor(recorder: LinkRecorder, withHeartbeats: boolean, unixMs: number) {
    this.#recorder = recorder;
    this.#withHeartbeats = withHeartbeats;
    this.#position = recorder.end;
    this.#lastAt = unixMs;
    recorder.countWatcher(1, withHeartbeats);
  }

  get isClosed(): boolean {
    return this.#end !== null;
  }

  /** The items so far can still be read. */
  close(): void {
    if (this.#end !== null) return;
    this.#end = this.#recorder.end;
    this.#recorder.countWatcher(-1, this.#withHeartbeats);
  }

  /** Null if there is no further item now. */
  next(unixMs: number): RecordedItem | null {
    for (;;) {
      const end = this.#recorder.end;
      const unread = ((this.#end ?? end) - this.#position) | 0;
      const behind = (end - this.#position) | 0;
      if (unread === 0) return null;
      // The oldest items would be overwritten before a slow watcher has read the next one.
      if (behind > KEPT_ITEMS) return this.#skip(Math.min(unread, behind - KEPT_ITEMS / 2));
      const item = this.#recorder.read(this.#position);
      if (item === null) return this.#awaitItem(unixMs);
      this.#advance(1);
      // Two threads may read the clock in another order than they take their positions.
      this.#lastAt = Math.max(this.#lastAt, item.at);
      if (isFault(item) ? this.withFaults : this.#withHeartbeats || !isHeartbeat(item.kind))
        return { ...item, at: this.#lastAt };
    }
  }

  #awaitItem(unixMs: number): LinkItem | null {
    this.#incompleteSince = Math.min(this.#incompleteSince, unixMs);
    return this.isClosed || unixMs >= this.#incompleteSince + INCOMPLETE_MS ? this.#skip(1) : null;
  }

  #skip(count: number): LinkItem {
    this.#advance(count);
    return { at: this.#lastAt, kind: 'skipped', count };
  }

  #advance(count: number): void {
    this.#position = (this.#position + count) | 0;
    this.#incompleteSince = Number.POSITIVE_INFINITY;
  }
}
