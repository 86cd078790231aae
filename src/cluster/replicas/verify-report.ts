/** The result of `cluster.verify()`. Types only. */
import type { StateDifference } from '../../consensus/state-machine/state-difference.ts';

export interface VerifyReport {
  /** Whether the compared nodes have equal states. Null if fewer than two could be compared. */
  equal: boolean | null;
  /** The log index at which the states were captured. 0 if none was. */
  index: number;
  /** The ids of the nodes whose states were hashed. */
  compared: number[];
  skipped: SkippedNode[];
  difference: StateDifference | null;
}

export interface SkippedNode {
  node: number;
  /**
   * `lagging`: it has not reached the index, or a received snapshot has taken it past the index. `notComparable`: it
   * runs a state machine with bytes, whose snapshots may differ between correct nodes.
   */
  reason: 'stopped' | 'paused' | 'unresponsive' | 'lagging' | 'notComparable';
}
