/** Looks for expired transactional ids from time to time. */
import type { Moment } from '../../consensus/state-machine/hosted-controller.ts';
import { has } from '../../base/versions/rules.ts';
import type { Image } from '../image.ts';
import type { Operation } from '../model.ts';
import { checkIntervalMs, clusterSetting } from '../settings/cluster-settings.ts';
import { expiredIds } from '../transactions/expiry.ts';
import type { ControllerPart } from './controller-part.ts';
import type { CoordinatorStates } from './coordinator-states.ts';

export class TransactionExpiry implements ControllerPart {
  readonly #coordinators: CoordinatorStates | null;
  #checkedAt = 0;
  #intervalMs = Number.POSITIVE_INFINITY;

  constructor(coordinators: CoordinatorStates | null = null) {
    this.#coordinators = coordinators;
  }

  lead({ now }: Moment): void {
    this.#checkedAt = now;
  }

  operations(image: Image, { now, unixMs }: Moment): Operation[] {
    this.#intervalMs = checkIntervalMs(
      clusterSetting(image, 'transaction.remove.expired.transaction.cleanup.interval.ms'),
      clusterSetting(image, 'transactional.id.expiration.ms'),
    );
    if (this.#coordinators?.areAllDown(image) === true) this.#checkedAt = now;
    if (now < this.nextDueAt()) return [];
    this.#checkedAt = now;
    const isDue = has(image.rules, 'brokerSettings') && expiredIds(image, unixMs).length > 0;
    return isDue ? [{ type: 'expire_transactional_ids', data: {} }] : [];
  }

  nextDueAt(): number {
    return this.#checkedAt + this.#intervalMs;
  }
}
