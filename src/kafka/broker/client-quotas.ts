/**
 * Quotas for users, client ids and IP addresses. A client that exceeds its byte rate gets a throttle time. As in Kafka,
 * each broker measures independently.
 */
import { settingsKey, type ResourceSettings } from '../../metadata/model.ts';
import type { ViewImage } from '../../metadata/watching/view-image.ts';
import { RateLimiter } from './rate-limiter.ts';

export const WRITE_RATE = 'producer_byte_rate';
export const READ_RATE = 'consumer_byte_rate';
export const ENTITY_TYPES = ['user', 'client-id', 'ip'] as const;

/** The entity to which quotas apply: a name for each entity type. Null stands for the default entity of that type. */
export type QuotaEntity = Readonly<Partial<Record<string, string | null>>>;

/** The settings resource under which the metadata stores the entity's quotas. */
export function resourceOf(entity: QuotaEntity): Pick<ResourceSettings, 'kind' | 'name'> {
  if (entity['user'] === undefined && entity['ip'] === undefined)
    return { kind: 'client', name: entity['client-id'] ?? '' };
  return { kind: 'quota', name: JSON.stringify(entity, [...ENTITY_TYPES]) };
}

/** The reverse of `resourceOf`. Null: the settings are not quotas. */
export function entityOf({ kind, name }: ResourceSettings): QuotaEntity | null {
  if (kind === 'client') return { 'client-id': name === '' ? null : name };
  try {
    return kind === 'quota' ? (JSON.parse(name) as QuotaEntity) : null;
  } catch {
    return null;
  }
}

/** The protocol has 32 bits for a time. */
const MAX_WAIT_MS = 2 ** 31 - 1;
/** The limit on tracked rates, since clients can invent ids. Beyond it, the oldest rate is dropped. */
const MAX_PACES = 10_000;

interface Usage {
  readonly user?: string;
  readonly clientId: string | null;
  readonly bytes: number;
  readonly now: number;
}

type Rate = typeof READ_RATE | typeof WRITE_RATE;

interface Limit {
  /** Clients with the same key share the rate. */
  readonly key: string;
  readonly rate: number;
}

export class ClientQuotas {
  readonly #paces = new Map<string, RateLimiter>();
  /** Caches the limits for the current settings, since a lookup tries eight entities. */
  readonly #limits = new Map<string, Limit | null>();
  #settings: ViewImage['settings'] | null = null;

  reset(): void {
    this.#paces.clear();
  }

  /** Counts the bytes, and returns the client's pause in ms. */
  charge({ settings }: ViewImage, setting: Rate, { user = 'ANONYMOUS', clientId, bytes, now }: Usage): number {
    if (settings.size === 0) return 0;
    if (settings !== this.#settings || this.#limits.size >= MAX_PACES) this.#limits.clear();
    this.#settings = settings;
    const sender = `${setting}\0${user}\0${clientId ?? ''}`;
    const limit = this.#limits.getOrInsertComputed(sender, () => findLimit(settings, setting, user, clientId ?? ''));
    if (limit === null) return 0;
    const rateLimiter = this.#paces.get(limit.key) ?? new RateLimiter();
    const [oldest = ''] = this.#paces.set(limit.key, rateLimiter).keys();
    if (this.#paces.size > MAX_PACES) this.#paces.delete(oldest);
    rateLimiter.count(bytes, limit.rate, now);
    return Math.min(MAX_WAIT_MS, rateLimiter.waitMs(limit.rate, now));
  }
}

/**
 * Follows Kafka's precedence: user before client id, a name before the default, and the default before an absent
 * component.
 */
function findLimit(settings: ViewImage['settings'], setting: Rate, user: string, clientId: string): Limit | null {
  for (const ofUser of [user, null, undefined]) {
    for (const ofClient of ofUser === undefined ? [clientId, null] : [clientId, null, undefined]) {
      const rate = settings.get(settingsKey(resourceOf({ user: ofUser, 'client-id': ofClient })))?.values[setting];
      if (rate === undefined) continue;
      const key = JSON.stringify([
        setting,
        ofUser === undefined ? null : user,
        ofClient === undefined ? null : clientId,
      ]);
      return { key, rate: Number(rate) };
    }
  }
  return null;
}
