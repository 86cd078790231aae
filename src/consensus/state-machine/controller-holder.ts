/**
 * Holds a node's controller, which acts only while the node leads. Each proposal carries `admission`, the number of
 * the period in which the leader takes proposals. So none from an earlier leadership enters the log during a later one.
 */
import { packPayloads, type PackedPayloads } from '../raft/entries.ts';
import type { Leadership } from '../raft/messages.ts';
import { sealRules, sealUnaddressed } from './envelope.ts';
import type { HostedController, Moment } from './hosted-controller.ts';

/** An input of the consensus core. */
export interface ControllerProposal {
  readonly kind: 'propose';
  readonly admission: number;
  readonly payloads: PackedPayloads;
}

export class ControllerHolder {
  readonly #controller: HostedController;
  /** The term in which this node leads, or null if it does not. */
  #term: number | null = null;
  #admission: number | null = null;
  readonly #pendingRules: () => number | null;
  /** The admission under which new rules were last proposed. If a proposal is dropped, that admission closes. */
  #rulesProposedUnder: number | null = null;

  /** `pendingRules` is the rules version that a new leader must activate, or null if there is none. */
  constructor(controller: HostedController, pendingRules: () => number | null = () => null) {
    this.#controller = controller;
    this.#pendingRules = pendingRules;
  }

  /**
   * Applies the node's current role, in order with the node's other messages. Returns true if the node has started or
   * stopped leading.
   */
  update({ role, term, admission, committedInTerm }: Leadership, moment: Moment): boolean {
    const leads = role === 'leader' && committedInTerm;
    const leaderTerm = this.#term;
    this.#term = leads ? term : null;
    this.#admission = leads ? admission : null;
    if (this.#term === leaderTerm) return false;
    if (leads) this.#controller.lead(moment);
    else this.#controller.resign();
    return true;
  }

  onRequests(requests: readonly unknown[], moment: Moment): void {
    this.#controller.onRequests(requests, moment);
  }

  answer(request: unknown, moment: Moment): unknown {
    return this.#controller.answer(request, moment);
  }

  /** False while rules are pending. */
  areRulesInForce(): boolean {
    return this.#pendingRules() === null;
  }

  /**
   * `appliedTerm` is the term of the last applied entry. In an earlier term, the state may lack the entry that
   * activated the pending rules.
   */
  takeProposal(moment: Moment, appliedTerm: number): ControllerProposal | null {
    if (this.#admission === null) return null;
    const payloads = this.#controller.takeProposals(moment).map(sealUnaddressed);
    const mayPropose = appliedTerm === this.#term && this.#rulesProposedUnder !== this.#admission;
    const rules = mayPropose ? this.#pendingRules() : null;
    if (rules !== null) {
      this.#rulesProposedUnder = this.#admission;
      payloads.unshift(sealRules(rules));
    }
    if (payloads.length === 0) return null;
    return { kind: 'propose', admission: this.#admission, payloads: packPayloads(payloads) };
  }

  /** When to ask for proposals again if nothing happens before. Infinity: never. */
  nextWakeUp(moment: Moment): number {
    return this.#admission === null ? Number.POSITIVE_INFINITY : this.#controller.nextWakeUp(moment);
  }
}
