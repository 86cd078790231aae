/** The public types of `disturbRequests` and `recordRequests`. `client-disturbances.ts` implements both. */
import type { HelperCall } from '../report/call-log.js';
import type { CaughtRequest } from '../../broker/faults/fault-messages.js';
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import type { Wait } from '../../store/options.js';

export interface RequestFault {
  /** Kafka's name, such as 'Produce' or 'OffsetCommit', or a list of them. Default: any. */
  api?: string | readonly string[];
  broker?: number;
  clientId?: string;
  /** Only requests that name this group. A Fetch names none. FindCoordinator counts only if `api` names it. */
  group?: string;
  /** The same for a transactional id, which a Produce names too. */
  transactionalId?: string;
  topic?: string;
  partition?: number;
  /** Only requests that write, ask for or commit the message at this offset, or a later one. */
  offset?: number;
  /** Decides about each request that the other members select. The request waits for it. */
  when?: (request: CaughtRequest) => boolean | Promise<boolean>;
  /** The request waits until this has run, and its promise has settled. */
  hold?: (request: CaughtRequest) => unknown;
  /** The request waits for this time, after `hold`. */
  delayMs?: number;
  /** Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its number. Default: the request is answered. */
  error?: string | number;
  /** Closes the connection instead of answering. */
  disconnect?: boolean;
  /**
   * The request takes effect first, and only its response is disturbed. Default: only for errors with which Kafka
   * answers a write that is in the log, such as NOT_ENOUGH_REPLICAS_AFTER_APPEND.
   */
  afterEffect?: boolean;
  /** Fetches deliver only the messages before this offset. Consumers that are past it are not disturbed. */
  endFetchAt?: number;
  /** How many requests. Default: 1, or `Infinity` with `durationMs`. `Infinity`: all until `end()`. */
  count?: number;
  /** The fault ends this long after it has first fired. */
  durationMs?: number;
}

export interface DisturbedRequests {
  /** Recorded requests name it as their `fault`. */
  readonly id: number;
  /** The members with which it was begun. */
  readonly fault: Readonly<RequestFault>;
  /** How many requests are still to be disturbed. */
  readonly left: number;
  /** How many requests it has disturbed. */
  readonly hits: number;
  /**
   * Resolves with the first request that the fault hits: when it arrives, or with `afterEffect` once it has taken
   * effect. The default timeout is 30 s. Rejects with `Aborted` if the fault ends before, and with what a callback
   * threw.
   */
  fired(options?: Wait): Promise<CaughtRequest>;
  /** The same, but only once that request has been answered, or its connection is closed. */
  answered(options?: Wait): Promise<CaughtRequest>;
  /** The brokers answer as usual again. Requests that are already held or delayed go on waiting. */
  end(): void;
}

export interface RequestRecord {
  /**
   * The requests that were answered or lost their connection since the recording began, in the order of their arrival.
   */
  requests(api?: string): Promise<ClientRequest[]>;
  /** The calls of the helpers since then: sends, reads, waits, resets and clears. */
  calls(): HelperCall[];
  /** True once `requests()` has found the record at its limit, so that it lacks older requests. */
  readonly isCut: boolean;
  stop(): Promise<void>;
}
