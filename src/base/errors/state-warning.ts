/** The warnings that a status keeps. Types only. */

/** A difference between the nodes' states that `verify()` has found. */
export interface StateWarning {
  readonly kind: 'snapshotsDiffer';
  /** What was found, and the remedy. */
  readonly message: string;
}
