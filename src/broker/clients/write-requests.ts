/** The outcome of each connection's last Produce. A producer that waits or backs off still has messages to write. */
import type { ResponseOf } from '../../kafka/protocol/api.js';
import { ErrorCode, errorName } from '../../kafka/protocol/error-codes.js';
import type { Request } from '../../kafka/protocol/frames.js';
import { produce } from '../../kafka/protocol/schemas/records.js';
import type { Broker } from '../broker.js';
import type { LastWrite } from './activity.js';
import type { Connection, ConnectionObserver } from '../connection/observer.js';

/** The errors after which a producer sends the same messages again. */
const REPEATED: readonly number[] = [
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.KAFKA_STORAGE_ERROR,
];

export class WriteRequests implements ConnectionObserver {
  readonly #broker: Broker;
  readonly #last = new Map<Connection, LastWrite>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  received(request: Request, connection: Connection): void {
    if (request.api.key === produce.key) this.#note(connection, request, 'open');
  }

  responded(request: Request, response: object, connection: Connection): void {
    if (request.api.key !== produce.key) return;
    for (const { partitionResponses } of (response as ResponseOf<typeof produce>).responses) {
      const refused = partitionResponses.find(({ errorCode }) => REPEATED.includes(errorCode));
      if (refused === undefined) continue;
      this.#note(connection, request, errorName(refused.errorCode));
      return;
    }
    this.#note(connection, request, 'done');
  }

  closed(connection: Connection): void {
    this.#last.delete(connection);
  }

  describe(): LastWrite[] {
    return [...this.#last.values()];
  }

  #note(connection: Connection, { header }: Request, outcome: string): void {
    if (connection.isClosed) return;
    this.#last.set(connection, { clientId: header.clientId ?? '', outcome, at: this.#broker.shell.unixMs() });
  }
}
