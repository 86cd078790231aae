/** The warnings that a status keeps. Types only. */

/** A sign that the replicated state is not what was acknowledged, or may not stay so. */
export interface StateWarning {
  readonly kind: 'replayDiffers' | 'snapshotsDiffer' | 'moduleEdited' | 'inheritedKey';
  /** What was found, and the remedy. */
  readonly message: string;
}
