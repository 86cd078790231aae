/**
 * What the host passes to a thread when it starts an actor. Types only. One task is one run of an actor.
 */
import type { MessagePort } from 'node:worker_threads';
import type { ErrorValue, ThrownError } from '../base/errors/errors.ts';
import type { OutputChannel } from './thread-output.ts';

/** A row in a table of actors. Each host has its own table, by the actors' file names. */
export interface ActorType {
  readonly config: unknown;
  /** The names of its ports. */
  readonly ports: string;
  readonly control: object;
}

export type ActorPorts<Type extends ActorType> = Readonly<Record<Type['ports'], MessagePort>>;

export interface ActorTask<Type extends ActorType = ActorType> {
  /** The actor's file name in `actors/`. */
  readonly kind: string;
  /** Identifies this run of the actor. Unique within the host process, and growing. */
  readonly instanceId: number;
  readonly config: Type['config'];
  readonly controlPort: MessagePort;
  readonly ports: ActorPorts<Type>;
  /** Absent: nothing is logged. */
  readonly logPort?: MessagePort;
  readonly isTracing: boolean;
}

/** Adds where the thread finds the actor's code. */
export interface ThreadTask extends ActorTask {
  readonly bundle: string;
  /** Null: no compiled code is kept. */
  readonly codeCacheRoot: string | null;
  /** Another actor may follow in this thread. */
  readonly isReusable: boolean;
  /** Only for a thread that runs a user's module. */
  readonly output: OutputChannel | undefined;
}

/** The result of an actor: the error that it reported, or null if it was stopped. Bugs make the promise reject. */
export type ActorOutcome = ErrorValue | null;

/** The result of an actor's thread, which also covers what the actor threw. */
export type ThreadOutcome = ActorOutcome | { readonly crash: ThrownError };

/** The only message from a thread to its host that does not go through the actor's ports. */
export interface ThreadEnd {
  readonly kind: 'conclave:threadEnd';
  readonly outcome: ThreadOutcome;
  /** The thread is reusable, and its actor has stopped and released everything. */
  readonly isClean: boolean;
}

/** An actor's warning for the user, on its control port. comlink ignores a message without an id. */
export interface ActorWarning {
  readonly kind: 'warning';
  /** The actors of one system warn only once for each cause. */
  readonly cause: string;
  readonly message: string;
}

/** Why an actor ended: it was stopped, killed like kill -9, reported an error, or crashed because of a bug. */
export type ActorEnd =
  | { readonly kind: 'stopped' }
  | { readonly kind: 'killed' }
  | { readonly kind: 'failed'; readonly error: ErrorValue }
  | { readonly kind: 'crashed'; readonly message: string; readonly cause: Error };

/** The control plane that `serve.ts` exposes for every actor. */
export interface ActorControl {
  /** The actor's own methods. */
  readonly control: object;
  /** Stops the actor cleanly. Its ports close. */
  stop(): void;
  /** Blocks the thread until `gate[0]` is no longer 0, like a long garbage collection. Reports on `port` first. */
  pause(gate: Int32Array, port: MessagePort): void;
}
