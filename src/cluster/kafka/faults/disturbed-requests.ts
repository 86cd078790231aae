/** The public types of `disturbRequests` and `recordRequests`. `client-disturbances.ts` implements both. */
import type { HelperCall } from '../report/call-log.ts';
import type { CaughtRequest } from '../../../kafka/broker/faults/fault-messages.ts';
import type { ClientRequest } from '../../../kafka/broker/faults/recorded-requests.ts';
import type { Wait } from '../../../consensus/client/options.ts';

export interface RequestFault {
  /** Kafka's name, such as 'Produce' or 'OffsetCommit', or a list of them. Default: any. */
  api?: string | readonly string[];
  broker?: number;
  clientId?: string;
  /** Only requests for this group. A Fetch names no group. FindCoordinator matches only if `api` lists it. */
  group?: string;
  /**
   * Only requests for this transactional id, which includes Produce. FindCoordinator matches only if `api` lists it.
   */
  transactionalId?: string;
  topic?: string;
  partition?: number;
  /** Only requests that write, ask for or commit the message at this offset, or a later one. */
  offset?: number;
  /** Decides whether the fault applies to a request that the other fields select. The request waits for the result. */
  when?: (request: CaughtRequest) => boolean | Promise<boolean>;
  /** The request waits until this has run, and its promise has settled. */
  hold?: (request: CaughtRequest) => unknown;
  /** The request waits for this time, after `hold`. */
  delayMs?: number;
  /** Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its code. Default: the normal response. */
  error?: string | number;
  /** Closes the connection instead of responding. */
  disconnect?: boolean;
  /**
   * The request takes effect first, and only its response is disturbed. Default: true only for errors that Kafka
   * returns after appending a write, such as NOT_ENOUGH_REPLICAS_AFTER_APPEND.
   */
  afterEffect?: boolean;
  /** Fetches deliver only the messages before this offset. Consumers that are past it are not disturbed. */
  endFetchAt?: number;
  /** How many requests to disturb. Default: 1, or `Infinity` with `durationMs`. `Infinity` means all until `end()`. */
  count?: number;
  /** The fault ends this long after it has first fired. */
  durationMs?: number;
}

export interface DisturbedRequests {
  /** Recorded requests name it as their `fault`. */
  readonly id: number;
  /** The options with which the fault was created. */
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
  /** Like `fired()`, but resolves only once that request has its response, or its connection is closed. */
  answered(options?: Wait): Promise<CaughtRequest>;
  /** Ends the fault. Requests that are already held or delayed keep waiting. */
  end(): void;
}

export interface RequestRecord {
  /**
   * The requests that were answered or lost their connection since the recording began, in the order of their arrival.
   */
  requests(api?: string): Promise<ClientRequest[]>;
  /** The helper calls since the recording began: sends, reads, waits, resets and clears. */
  calls(): HelperCall[];
  /** True once `requests()` has found the recording at its size limit, which means that older requests were dropped. */
  readonly isCut: boolean;
  stop(): Promise<void>;
}
