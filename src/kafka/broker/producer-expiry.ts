/** Expires producers that have been inactive for `producer.id.expiration.ms`, if that is configured. */
import { checkIntervalMs } from '../../metadata/settings/cluster-settings.ts';
import type { Replica } from './replication/replica.ts';
import type { EffectiveSettings } from './settings/effective-settings.ts';

export class ProducerExpiry {
  #checkedAt: number | undefined;

  /** As in Kafka, inactivity is measured from the timestamp of the producer's last message. */
  check(replicas: Iterable<Replica>, settings: EffectiveSettings, unixMs: number): void {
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
