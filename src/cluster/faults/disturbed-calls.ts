/** The public types of `disturbCalls()` and `chaos()`. */
import type { Wait } from '../../consensus/client/options.ts';

export type CallError = 'Timeout' | 'NoLeader' | 'Overloaded' | 'OutcomeUnknown' | 'SlowConsumer' | 'Compacted';

/** A call, or an item of the store's `watch`, as `when` sees it. */
export interface SelectableCall {
  readonly name: string;
  /** Without the options. */
  readonly args: readonly unknown[];
  /** Undefined unless the caller has passed one. */
  readonly requestId: string | undefined;
}

export interface CallFault {
  /** Names of methods, such as `createTopic`, `groups.join`, `watch` or a command of your definition. Default: all. */
  calls?: string | readonly string[];
  /**
   * Only calls that can really give this error are hit: writes by `OutcomeUnknown`, and the store's `watch` by
   * `SlowConsumer` and `Compacted`. Default: each hit draws one, from the cluster's `seed`; with `delayMs`, none.
   */
  error?: CallError;
  /**
   * True: the write is applied, and then rejects with `OutcomeUnknown`. False: nothing is sent. 'late': it rejects
   * first, and is sent after an election timeout, or just before its session's next write. Default: drawn.
   */
  afterEffect?: boolean | 'late';
  /**
   * The call waits this long before its error, but at most until its timeout or signal. Without an error, it then runs,
   * and later writes of its session wait behind it.
   */
  delayMs?: number;
  /** Selects among the calls. It must be synchronous. */
  when?: (call: SelectableCall) => boolean;
  /** How many matching calls, or items of a watch, pass first. Default: 0. */
  skip?: number;
  /** How many calls to hit. Default: 1, or `Infinity` with `rate`. */
  count?: number;
  /** The share of the calls to hit, above 0 and up to 1. Default: 1. */
  rate?: number;
}

export interface DisturbedCalls {
  readonly id: number;
  /** The options with which the fault was created. */
  readonly fault: Readonly<CallFault>;
  /** How many calls it may still hit. */
  readonly left: number;
  /** How many calls it has hit. */
  readonly hits: number;
  end(): void;
}

export type ChaosFault = 'kill' | 'pause' | 'partition' | 'delay' | 'calls';

export interface ChaosOptions {
  /** One seed gives one order of faults. Default: the cluster's `seed`. */
  seed?: number;
  /** Default: all. */
  faults?: readonly ChaosFault[];
}

/** One fault of nodes or links. */
export interface ChaosStep {
  /** Unix ms. */
  readonly at: number;
  readonly fault: Exclude<ChaosFault, 'calls'>;
  readonly nodes: readonly number[];
}

export interface Chaos extends AsyncDisposable {
  readonly seed: number;
  readonly faults: readonly ChaosFault[];
  /** The faults of nodes and links so far, the oldest first. */
  readonly history: readonly ChaosStep[];
  /** Ends the faults, and waits for slow calls, late writes and a healthy cluster. May be called more than once. */
  stop(options?: Wait): Promise<void>;
}

/** A chaos as the service sees it. */
export interface NumberedChaos extends Chaos {
  /** Random, so that a client of an earlier process cannot end this chaos by the id of its own. */
  readonly id: number;
  /** Its own fault of calls, if it has one. */
  readonly calls: DisturbedCalls | null;
  readonly hasEnded: boolean;
  /** Since when its next fault has waited for a healthy cluster, in Unix ms. Null: it does not wait. */
  readonly waitsSince: number | null;
  /** The error that has ended it early, if any. */
  readonly failure: { readonly error: unknown } | null;
  /** Undoes the faults, without waiting for a healthy cluster. Never rejects. */
  end(): Promise<void>;
}
