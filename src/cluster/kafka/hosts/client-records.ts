/** The host's copy of what each broker knows about its clients, for the time when the broker is paused or has ended. */
import { setNewest } from '../../../base/collections/recent-map.ts';
import {
  keyOfClient,
  MAX_LEFT_CLIENTS,
  mergeClient,
  type ClientError,
  type ClientInfo,
} from '../../../kafka/broker/clients/client-info.ts';
import type { RecordNotice } from '../../../kafka/broker/clients/client-notices.ts';

interface Copy {
  /** By connection. */
  readonly open: Map<string, ClientInfo>;
  /** By `keyOfClient`. */
  readonly left: Map<string, ClientInfo>;
}

const WITHOUT_REQUEST = { api: null, error: null, topic: null, partition: null, group: null };

export class ClientRecords {
  /** By broker, for its present incarnation. */
  readonly #copies = new Map<number, Copy>();
  /** By `keyOfClient`, from all incarnations that have ended. */
  readonly #former = new Map<string, ClientInfo>();

  update(notice: RecordNotice): void {
    if (notice.kind === 'clientsReset') {
      this.#copies.delete(notice.broker);
      return;
    }
    const { broker, connection, client } = notice;
    const copy: Copy = this.#copies.getOrInsertComputed(broker, () => ({ open: new Map(), left: new Map() }));
    if (client.leftAt === null) copy.open.set(connection, client);
    else {
      copy.open.delete(connection);
      setNewest(copy.left, keyOfClient(client), client, MAX_LEFT_CLIENTS);
    }
  }

  loseBroker(broker: number, at: number): void {
    const closed: ClientError = {
      ...WITHOUT_REQUEST,
      at,
      broker,
      kind: 'closed',
      message: 'The broker stopped.',
      count: 1,
    };
    for (const client of this.#copyOf(broker)) {
      const part =
        client.leftAt === null
          ? { ...client, connections: [], roles: [], leftAt: at, errors: [closed, ...client.errors] }
          : client;
      const known = this.#former.get(keyOfClient(part));
      setNewest(
        this.#former,
        keyOfClient(part),
        known === undefined ? part : mergeClient(known, part),
        MAX_LEFT_CLIENTS,
      );
    }
    this.#copies.delete(broker);
  }

  /** The records of ended brokers, and of these brokers, which have not responded. */
  list(silent: readonly number[]): ClientInfo[] {
    return [...this.#former.values(), ...silent.flatMap((broker) => this.#copyOf(broker))];
  }

  forgetFormer(): void {
    this.#former.clear();
  }

  #copyOf(broker: number): ClientInfo[] {
    const copy = this.#copies.get(broker);
    return copy === undefined ? [] : [...copy.left.values(), ...copy.open.values()];
  }
}
