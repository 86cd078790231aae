/**
 * Advice of eager brokers: a group has begun with one member, where Apache Kafka would have waited for a second one.
 * The first may then have read messages that the second gets in Kafka.
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import type { Request } from '../../protocol/frames.ts';
import { joinGroup, leaveGroup } from '../../protocol/schemas/groups.ts';
import { setNewest } from '../../../base/collections/recent-map.ts';
import type { Broker } from '../broker.ts';
import type { Connection, ConnectionObserver } from '../connection/observer.ts';
import { nameClient } from '../findings/findings.ts';

/** The default of `group.initial.rebalance.delay.ms`. */
const KAFKA_DELAY_MS = 3_000;
const MAX_GROUPS = 1_000;

export class LoneStarts implements ConnectionObserver {
  readonly #broker: Broker;
  /** The start of each group, by group id. */
  readonly #starts = new Map<string, { readonly at: number; readonly connection: Connection }>();

  constructor(broker: Broker) {
    this.#broker = broker;
  }

  received({ api, header, message }: Request, connection: Connection): void {
    if (api.key === leaveGroup.key) this.#starts.delete((message as RequestOf<typeof leaveGroup>).groupId);
    if (api.key !== joinGroup.key) return;
    const { groupId, memberId } = message as RequestOf<typeof joinGroup>;
    const start = this.#starts.get(groupId);
    if (memberId !== '' || start === undefined || start.connection === connection || start.connection.isClosed) return;
    const laterMs = Math.round(this.#broker.shell.now() - start.at);
    if (laterMs >= KAFKA_DELAY_MS) return;
    const describe = (): string =>
      `${nameClient(header.clientId)} joined group ${groupId} ${laterMs} ms after an eager broker had begun it with one member; ` +
      `by default Apache Kafka waits ${KAFKA_DELAY_MS} ms, so that both share the partitions from the start; ` +
      'if the test depends on that, set group.initial.rebalance.delay.ms';
    this.#broker.findings.add('lone-start', header.clientId, describe, groupId);
  }

  responded({ api, message }: Request, response: object, connection: Connection): void {
    const { options, shell } = this.#broker;
    if (api.key !== joinGroup.key || options.initialRebalanceDelayMs > 0) return;
    const { generationId, members = [] } = response as Partial<ResponseOf<typeof joinGroup>>;
    if (generationId !== 1 || members.length !== 1) return;
    const { groupId } = message as RequestOf<typeof joinGroup>;
    setNewest(this.#starts, groupId, { at: shell.now(), connection }, MAX_GROUPS);
  }
}
