/** Lets logs forget the producers that were silent for `producer.id.expiration.ms`, if someone has set it. */
import { checkIntervalMs } from '../metadata/settings/cluster-settings.js';
import type { Replica } from './replication/replica.js';
import type { SettingsInForce } from './settings/in-force.js';

export class ProducerExpiry {
  #checkedAt: number | undefined;

  /** As in Kafka, the silence begins at the timestamp of the last message. */
  check(replicas: Iterable<Replica>, settings: SettingsInForce, unixMs: number): void {
    if (!settings.isSet('producer.id.expiration.ms')) return;
    const lifetimeMs = settings.number('producer.id.expiration.ms');
    const intervalMs = checkIntervalMs(settings.number('producer.id.expiration.check.interval.ms'), lifetimeMs);
    this.#checkedAt ??= unixMs;
    if (unixMs - this.#checkedAt < intervalMs) return;
    this.#checkedAt = unixMs;
    for (const { log } of replicas) {
      for (const { producerId, lastTimestamp } of log.producers.describe()) {
        if (unixMs - lastTimestamp >= lifetimeMs && !log.transactions.isOpen(producerId))
          log.producers.forget(producerId);
      }
    }
  }
}
