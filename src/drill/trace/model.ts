/** What a trace file has for its viewer. Types only. Times are milliseconds since the first request of their run. */

export type EventKind = 'delivery' | 'write' | 'commit' | 'rebalance' | 'test' | 'error' | 'other';

/** One request, or something that the test itself did. */
export interface TraceEvent {
  /** Its arrival. For a delivery it is the response, since a fetch waits for messages. */
  readonly at: number;
  /** From the arrival to the response. */
  readonly ms: number;
  /** An index into the lanes. */
  readonly lane: number;
  readonly kind: EventKind;
  readonly api: string;
  /** Only a request has these two. */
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
  /** Its listener and its cluster, where the trace has several. The listener of `--service` is `service`. */
  readonly place: string;
  readonly isQuiet: boolean;
  /** Its first request and its last response. */
  readonly from: number;
  readonly to: number;
  /** The empty fetches and heartbeats, which are no events. */
  readonly idle: number;
}

export interface Mark {
  readonly kind: 'fault' | 'difference';
  readonly text: string;
  readonly from: number;
  readonly to: number;
  /** Null: it is about no single client. */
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
  /** A record has lost requests. */
  readonly isCut: boolean;
  /** The lane of a client in the quiet run follows its other one. */
  readonly lanes: readonly Lane[];
  /** Those of both runs, sorted by time. */
  readonly events: readonly TraceEvent[];
  readonly marks: readonly Mark[];
  /** Null: there is no quiet run. `event` is the index of the one that shows it, or -1. */
  readonly difference: { readonly text: string; readonly event: number } | null;
}
