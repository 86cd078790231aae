/** What a `NodeStore` needs from its driver, which is the actor or the simulator. Types only. */
import type { StoreToEngine, StoreToSharedLog } from '../engine.ts';
import type { Log } from './effects.ts';
import type { Warn } from '../state-machine/state-machine.ts';

export type SnapshotTimer = 'snapshotSlice' | 'snapshotPacer';
export type StoreTimer = 'controller' | 'lateHashes' | SnapshotTimer;

export interface StoreShell {
  /** The thread's monotonic clock, in milliseconds. */
  now(): number;
  unixMs(): number;
  /** The time that the thread has spent in disk calls so far. Absent if the disk takes no time. */
  diskMs?(): number;
  /** Restarts a running timer. The driver delivers the messages that have arrived before it fires a timer. */
  startTimer(timer: StoreTimer, delayMs: number): void;
  stopTimer(timer: StoreTimer): void;
  /** Runs `work` as soon as the messages that have arrived are delivered, which is sooner than any timer can fire. */
  afterMessages(work: () => void): void;
  postNode(message: StoreToEngine | StoreToSharedLog): void;
  readonly log: Log;
  /** Warns the user, once for each cause. */
  readonly warn: Warn;
}
