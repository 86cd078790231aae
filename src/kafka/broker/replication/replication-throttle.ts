/**
 * Limits how fast a leader copies partitions that are being moved: `kafka-reassign-partitions --throttle`. Replicas in
 * sync are never held back.
 */
import { settingsKey, type TopicConfig } from '../../../metadata/model.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import { RateLimiter } from '../rate-limiter.ts';
import type { PartitionState } from '../log/partition-state.ts';

export class ReplicationThrottle {
  readonly #brokerId: number;
  readonly #image: () => ViewImage;
  readonly #rateLimiter = new RateLimiter();

  constructor(brokerId: number, image: () => ViewImage) {
    this.#brokerId = brokerId;
    this.#image = image;
  }

  mayCopy(state: PartitionState, follower: number, now: number): boolean {
    const rate = this.#rateFor(state, follower);
    return rate === null || this.#rateLimiter.waitMs(rate, now) === 0;
  }

  count(
    state: PartitionState,
    follower: number,
    { bytes, now }: { readonly bytes: number; readonly now: number },
  ): void {
    const rate = this.#rateFor(state, follower);
    if (rate !== null) this.#rateLimiter.count(bytes, rate, now);
  }

  /** The lower limit of the two brokers, in bytes per second. Null: there is none. */
  #rateFor({ topic, partition, isr }: PartitionState, follower: number): number | null {
    const image = this.#image();
    if (image.settings.size === 0 || isr.includes(follower)) return null;
    const config = image.findTopic(topic)?.info.config;
    if (config === undefined) return null;
    const rateOf = (role: 'leader' | 'follower', id: number): number[] => {
      if (!lists(config, role, `${partition}:${id}`)) return [];
      const valueFor = (name: string): string | undefined =>
        image.settings.get(settingsKey({ kind: 'broker', name }))?.values[`${role}.replication.throttled.rate`];
      const value = valueFor(String(id)) ?? valueFor('');
      return value === undefined ? [] : [Number(value)];
    };
    const rates = [...rateOf('leader', this.#brokerId), ...rateOf('follower', follower)];
    return rates.length === 0 ? null : Math.min(...rates);
  }
}

const ALL = '*';

/** Whether the topic's list of throttled replicas contains this one. */
function lists({ extra }: Readonly<TopicConfig>, role: 'leader' | 'follower', replica: string): boolean {
  const listed = (extra[`${role}.replication.throttled.replicas`] ?? '').split(',');
  return listed.includes(ALL) || listed.includes(replica);
}
