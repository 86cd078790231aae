/** The edits that the previous release's examples and recipes need. Empty this list when `PREVIOUS_RELEASE` moves. */

export interface IntendedChange {
  /** The test file that fails without it, relative to `test`. */
  readonly failing: string;
  /** Words of the changelog's row for this break. */
  readonly row: string;
  /** Relative to the repository. */
  readonly file: string;
  readonly before: string;
  readonly after: string;
}

export const INTENDED_CHANGES: readonly IntendedChange[] = [];
