/** Remembers a difference that `verify()` has found, until a later comparison of all nodes finds none. Pure. */
import { describeStateDifference, RECOVER_FROM_NODE } from '../../consensus/state-machine/state-difference.js';
import type { StateWarning } from '../../base/errors/state-warning.js';
import type { VerifyReport } from './verify-report.js';

export class VerifiedState {
  #difference: VerifyReport['difference'] = null;

  record({ equal, index, skipped, difference }: VerifyReport): void {
    if (difference !== null) this.#difference = difference;
    // Comparisons can overlap, and end in any order.
    else if (equal === true && skipped.length === 0 && index >= (this.#difference?.index ?? 0)) this.#difference = null;
  }

  /** The field of the status, which is absent without a difference. */
  describe(): { stateWarnings?: StateWarning[] } {
    if (this.#difference === null) return {};
    const message = `The nodes' states were compared: ${describeStateDifference(this.#difference)}. ${RECOVER_FROM_NODE}`;
    return { stateWarnings: [{ kind: 'snapshotsDiffer', message }] };
  }
}
