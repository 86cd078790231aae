/**
 * Tells clients that write or read more than they may how long to pause. Each broker counts for itself, as in Kafka.
 */
import type { ViewImage } from '../metadata/watching/view-image.js';
import { rateOf, type READ_RATE, type WRITE_RATE } from './changing-settings.js';
import { Pace } from './pace.js';

/** The protocol has 32 bits for a time. */
const MAX_WAIT_MS = 2 ** 31 - 1;

export class ClientQuotas {
  /** By setting and client id, for clients with a limit. */
  readonly #paces = new Map<string, Pace>();

  reset(): void {
    this.#paces.clear();
  }

  /** Counts the bytes, and returns the client's pause in ms. */
  charge(
    image: ViewImage,
    setting: typeof READ_RATE | typeof WRITE_RATE,
    { clientId, bytes, now }: { readonly clientId: string | null; readonly bytes: number; readonly now: number },
  ): number {
    if (image.settings.size === 0) return 0;
    const rate = rateOf(image, 'client', clientId ?? '', setting);
    const key = `${setting}:${clientId ?? ''}`;
    if (rate === null) {
      this.#paces.delete(key);
      return 0;
    }
    const pace = this.#paces.get(key) ?? new Pace();
    this.#paces.set(key, pace);
    pace.count(bytes, rate, now);
    return Math.min(MAX_WAIT_MS, pace.waitMs(rate, now));
  }
}
