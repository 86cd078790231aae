/**
 * The data that a trace file holds for its viewer. Types only. Times are milliseconds since the run's first request.
 */

export type EventKind = 'delivery' | 'write' | 'commit' | 'rebalance' | 'test' | 'error' | 'other';

/** One request, or something that the test itself did. */
export interface TraceEvent {
  /** When the request arrived. For a delivery it is the time of the response, since a fetch waits for messages. */
  readonly at: number;
  /** From the arrival to the response. */
  readonly ms: number;
  /** An index into the lanes. */
  readonly lane: number;
  readonly kind: EventKind;
  readonly api: string;
  /** This field and the next are set only for requests. */
  readonly broker?: number;
  readonly connection?: string;
  readonly text: string;
  /** A fault has disturbed it. */
  readonly isHit?: true;
  /** The request and the response as JSON. A large trace has only some. */
  readonly bodies?: readonly [string, string];
}

/** One client in one run, or the test itself. */
export interface Lane {
  readonly client: string;
  /** The client's listener and cluster, if the trace has several. The listener of `--service` is `service`. */
  readonly place: string;
  readonly isQuiet: boolean;
  /** `from` and `to` are the times of the client's first request and last response. */
  readonly from: number;
  readonly to: number;
  /** The number of empty fetches and heartbeats, which are not shown as events. */
  readonly idle: number;
}

export interface Mark {
  readonly kind: 'fault' | 'difference';
  readonly text: string;
  readonly from: number;
  readonly to: number;
  /** Null if no single client is concerned. */
  readonly lane: number | null;
}

export interface Heading {
  readonly title: string;
  readonly outcome: string;
  readonly fault: string | null;
  readonly evidence: readonly string[];
  readonly remedy: string | null;
  readonly replay: string | null;
  readonly output: string | null;
}

export interface Trace extends Heading {
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  readonly durationMs: number;
  /** Whether a recording has dropped requests. */
  readonly isCut: boolean;
  /** A client's lane in the quiet run follows its lane in the run with the fault. */
  readonly lanes: readonly Lane[];
  /** The events of both runs, sorted by time. */
  readonly events: readonly TraceEvent[];
  readonly marks: readonly Mark[];
  /**
   * The first difference from the quiet run, or null without one to compare. `event` is its index in `events`, or -1.
   */
  readonly difference: { readonly text: string; readonly event: number } | null;
}
