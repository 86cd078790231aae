/** The warnings that a status keeps. Types only. */

/** A sign that the state of a definition is not what was acknowledged, or may not stay so. */
export interface StateWarning {
  readonly kind: 'replayDiffers' | 'snapshotsDiffer' | 'moduleEdited' | 'inheritedKey';
  /** The text of the `ConclaveWarning`, with the remedy. */
  readonly message: string;
}
