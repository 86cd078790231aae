/**
 * Announces the leadership to the host and the metadata-store. For the host, every process that can append counts as
 * leading. For the store, only the controller does. Each time that appending becomes possible again, a new admission
 * opens, and waiting clients send their writes again.
 */
import type { Leadership } from '../../consensus/raft/messages.ts';
import type { Outbox } from './outbox.ts';
import type { StoreDelivery } from './store-delivery.ts';

export class LeadershipEvents {
  readonly #outbox: Outbox;
  readonly #delivery: StoreDelivery;
  #admission = 0;
  #open = false;
  /** Also changes with each term that this process leads, since the store's decisions from an earlier term are void. */
  #controllerAdmission = 0;
  #ledUnder = '';
  #sentToHost = '';
  #sentToStore = '';

  constructor(outbox: Outbox, delivery: StoreDelivery) {
    this.#outbox = outbox;
    this.#delivery = delivery;
  }

  isOpen(admission: number): boolean {
    return this.#open && admission === this.#admission;
  }

  /** Checks the admission of a proposal that the store makes as the controller. */
  isOpenToController(admission: number): boolean {
    return this.#open && admission === this.#controllerAdmission;
  }

  /** Opens a new admission. Returns false if one was open already. */
  open(): boolean {
    if (this.#open) return false;
    this.#open = true;
    this.#admission += 1;
    return true;
  }

  close(): void {
    this.#open = false;
  }

  /** `answers` says whether reads can be confirmed, and `leads` whether this process is the controller in `term`. */
  send({ answers, leads, term }: { answers: boolean; leads: boolean; term: number }): void {
    // The host need not learn of a new term, since its writes stay in flight.
    const forHost = this.#leadership(answers, { admission: this.#admission, term: this.#admission });
    const toHost = JSON.stringify(forHost);
    if (toHost !== this.#sentToHost) this.#outbox.toHost({ kind: 'leadership', leadership: forHost });
    this.#sentToHost = toHost;
    const leadsUnder = `${this.#admission} ${term}`;
    if (leads && this.#open && leadsUnder !== this.#ledUnder) {
      this.#ledUnder = leadsUnder;
      this.#controllerAdmission += 1;
    }
    const forStore = this.#leadership(leads, { admission: this.#controllerAdmission, term });
    const toStore = JSON.stringify(forStore);
    if (toStore !== this.#sentToStore) this.#delivery.addLeadership(forStore);
    this.#sentToStore = toStore;
  }

  #leadership(leads: boolean, { admission, term }: { admission: number; term: number }): Leadership {
    return {
      role: leads ? 'leader' : 'follower',
      term,
      leader: null,
      admission: leads && this.#open ? admission : null,
      committedInTerm: leads,
    };
  }
}
