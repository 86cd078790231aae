/** Where a replica, or a replay, first differs from the acknowledged run. */

export interface ResultDifference {
  /**
   * `entry`: the result or the writes of the entry at `index` differ. `state`: `verify()` or the running sum of the
   * hashes has shown that the whole state differs at `index`, which may have begun earlier.
   */
  readonly kind: 'entry' | 'state';
  readonly index: number;
  /** Null for a state machine with bytes, for a difference of whole states, and if the entry is no longer known. */
  readonly command: string | null;
  /** The place in the state that differs, such as `state.codes.ann`, if `verify()` has found one. */
  readonly path?: string;
}

export function describeDifference({ kind, index, command, path = 'the state' }: ResultDifference): string {
  if (kind === 'state') return `${path} differs from the leader's at log index ${index}`;
  const name = command === 'migrate' ? 'migrate()' : `the command "${command}"`;
  return `${command === null ? 'the entry' : name} at log index ${index} has another result or other writes than where it was acknowledged`;
}
