/** What a test of the contract needs from an engine: ways to start it, join it and isolate it. Types only. */
import type { MessagePort } from 'node:worker_threads';
import type { ActorLifecycle } from '../../../src/runtime/actor-system.ts';

export interface RunningEngine {
  readonly actor: ActorLifecycle;
  /** The neighbours' ends of its ports. */
  readonly host: MessagePort;
  readonly store: MessagePort;
}

/** One log, and all engines on it. */
export interface Ground extends AsyncDisposable {
  /** Starts the engine that will lead. It keeps `TRAILING_ENTRIES` entries from before a snapshot. */
  first(): Promise<RunningEngine>;
  /** Starts another engine on the same log, without any earlier state. */
  another(): Promise<RunningEngine>;
  /** The end of the log, from the first engine's status. */
  lastIndex(): Promise<number>;
  /** Whether the log has lost its first entry by now. */
  trimmed(): Promise<boolean>;
  /** Keeps the first engine from confirming anything from now on. */
  isolate(): Promise<void>;
}

export const TRAILING_ENTRIES = 5;
