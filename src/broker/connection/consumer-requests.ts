/**
 * The latest Fetch and SyncGroup of each connection. A consumer that fetches a partition after it has received its
 * assignment has taken its position there.
 */
import type { RequestOf } from '../../kafka/protocol/api.js';
import { syncGroup } from '../../kafka/protocol/schemas/groups.js';
import { fetch } from '../../kafka/protocol/schemas/records.js';
import type { Request } from '../../kafka/protocol/frames.js';
import { partitionId } from '../../metadata/model.js';
import type { Broker } from '../broker.js';
import { isIncremental, wantedIn } from '../fetch-sessions.js';
import type { ConsumerActivity } from '../host-messages.js';
import { findLed } from '../apis/shared/topics.js';
import type { Connection, ConnectionObserver } from './observer.js';

export class ConsumerRequests implements ConnectionObserver {
  readonly #broker: Broker;
  readonly #fetches = new Map<object, { readonly request: Request; readonly at: number }>();
  readonly #syncs = new Map<object, ConsumerActivity['syncs'][number]>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  received(request: Request, connection: Pick<Connection, 'isClosed'>): void {
    if (request.api.key !== fetch.key || connection.isClosed) return;
    this.#fetches.set(connection, { request, at: this.#broker.shell.unixMs() });
  }

  responded({ api, message }: Request, _: object, connection: Connection): void {
    if (api.key !== syncGroup.key || connection.isClosed) return;
    const { memberId, generationId: generation } = message as RequestOf<typeof syncGroup>;
    this.#syncs.set(connection, { memberId, generation, at: this.#broker.shell.unixMs() });
  }

  closed(connection: Connection): void {
    this.#fetches.delete(connection);
    this.#syncs.delete(connection);
  }

  /** The generations of groups begin again after a reset, and no fetch session outlives it. */
  reset(): void {
    this.#syncs.clear();
    this.#broker.fetchSessions.reset();
  }

  describe(): ConsumerActivity {
    const fetches = Array.from(this.#fetches.values(), ({ request: { header, message }, at }) => {
      const partitions = [...this.#validPartitions(message as RequestOf<typeof fetch>)];
      return { clientId: header.clientId ?? '', partitions, at };
    });
    return { syncs: [...this.#syncs.values()], fetches };
  }

  /** A consumer whose offset is out of range will take another position. */
  *#validPartitions(request: RequestOf<typeof fetch>): Generator<string, void, void> {
    const session = isIncremental(request) ? this.#broker.fetchSessions.find(request.sessionId) : undefined;
    for (const { topic, request: wanted } of session?.partitions.values() ?? wantedIn(request)) {
      const { partition, currentLeaderEpoch, fetchOffset } = wanted;
      const led = findLed(this.#broker, topic, partition, currentLeaderEpoch);
      if (typeof led === 'number') continue;
      const { log, state } = led.replica;
      if (fetchOffset >= log.startOffset && fetchOffset <= log.endOffset) yield partitionId(state.topic, partition);
    }
  }
}
