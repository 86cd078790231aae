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

  /** Adds nothing if the start has found a difference already, whose warning stays. */
  addTo(warnings: readonly StateWarning[]): StateWarning[] {
    const difference = this.#difference;
    if (difference === null || warnings.some(({ kind }) => kind === 'snapshotsDiffer')) return [...warnings];
    const message = `The nodes' states were compared: ${describeStateDifference(difference)}. ${RECOVER_FROM_NODE}`;
    return [...warnings, { kind: 'snapshotsDiffer', message }];
  }
}
