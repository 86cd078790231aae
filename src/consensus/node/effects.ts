/** What a `RaftNode` asks of its driver, which is the actor or the simulator. Types only. */
import type { TimerName } from '../raft/messages.ts';
import type { TurnEffect } from '../raft/turn.ts';
import type { NodeToHost, StoreInput } from '../ports/messages.ts';

/** The timers that limit how long the node's policies delay something. */
export type PolicyTimer = 'heldMessages' | 'deferredProposals' | 'collectedCommits';
export type NodeTimer = TimerName | PolicyTimer;

/** The incarnation of an attached client's thread, or null for the host. */
export type ClientId = number | null;

export type LogFields = Readonly<Record<string, unknown>>;
export type Log = (level: 'info' | 'debug' | 'trace', message: string, fields: LogFields) => void;

export type NodeEffect =
  | Extract<TurnEffect, { kind: 'send' | 'persist' | 'answers' }>
  /** The stored log no longer needs the entries before `firstIndex`. */
  | { readonly kind: 'compact'; readonly firstIndex: number }
  | { readonly kind: 'toStore'; readonly message: StoreInput }
  | { readonly kind: 'toClient'; readonly client: ClientId; readonly message: NodeToHost }
  /** Starts or restarts the timer. A null delay stops it. */
  | { readonly kind: 'timer'; readonly timer: NodeTimer; readonly delayMs: number | null }
  | { readonly kind: 'log'; readonly line: Parameters<Log> };
