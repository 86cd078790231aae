/** The Fetch requests of one connection to a minimal broker. They check only partitions that may have new data. */
import type { RequestOf, ResponseOf } from '../../../src/kafka/protocol/api.js';
import type { fetch } from '../../../src/kafka/protocol/schemas/records.js';
import type { Log, Logs } from './logs.js';

const SESSION_ID = 1;

type Request = RequestOf<typeof fetch>;
type Wanted = Request['topics'][number]['partitions'][number];
type Respond = (response: ResponseOf<typeof fetch>) => void;

export class FetchSession {
  readonly #logs: Logs;
  readonly #wanted = new Map<Log, Wanted>();
  readonly #awake = new Set<Log>();
  #waiting: { readonly respond: Respond; readonly timer: NodeJS.Timeout } | null = null;

  constructor(logs: Logs) {
    this.#logs = logs;
  }

  fetch({ topics, forgottenTopicsData, sessionEpoch, maxWaitMs }: Request, respond: Respond): void {
    const isFull = sessionEpoch <= 0;
    this.#stopWaiting();
    if (isFull) this.#wanted.clear();
    for (const { topicId, partitions } of forgottenTopicsData)
      for (const partition of partitions) this.#wanted.delete(this.#logs.of(topicId, partition));
    for (const { topicId, partitions } of topics) {
      for (const wanted of partitions) {
        const log = this.#logs.of(topicId, wanted.partition);
        this.#wanted.set(log, wanted);
        if (isFull || wanted.fetchOffset < log.highWatermark) this.#awake.add(log);
      }
    }
    if (isFull || this.#awake.size > 0) respond(this.#takeChanges(sessionEpoch < 0 ? 0 : SESSION_ID));
    else this.#waiting = { respond, timer: setTimeout(() => this.#stopWaiting(), maxWaitMs) };
  }

  /** Called when this log's high watermark has risen. */
  wake(log: Log): void {
    if (!this.#wanted.has(log)) return;
    this.#awake.add(log);
    this.#stopWaiting();
  }

  #stopWaiting(): void {
    if (this.#waiting === null) return;
    const { respond, timer } = this.#waiting;
    this.#waiting = null;
    respond(this.#takeChanges(SESSION_ID));
    clearTimeout(timer);
  }

  /** The loads read one topic. */
  #takeChanges(sessionId: number): ResponseOf<typeof fetch> {
    const logs = [...this.#awake];
    this.#awake.clear();
    const partitions = logs.flatMap((log) => {
      const wanted = this.#wanted.get(log);
      if (wanted === undefined) return [];
      const records = log.read(wanted.fetchOffset, wanted.partitionMaxBytes);
      return { partitionIndex: log.partition, errorCode: 0, highWatermark: log.highWatermark, records };
    });
    const topicId = logs[0]?.topicId;
    return { sessionId, responses: topicId === undefined ? [] : [{ topic: '', topicId, partitions }] };
  }
}
