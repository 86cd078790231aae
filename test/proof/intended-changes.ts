/**
 * The edits that the previous release's tests need because they quote something that no release promises: the wording
 * of a message, or an internal part of the source. Empty this list when `PREVIOUS_RELEASE` moves.
 */

/** `file` is relative to `test/launchers`. */
type Edit = readonly [file: string, before: string, after: string];

/** By the test file that fails without them, relative to `test`. */
export const INTENDED_CHANGES: Readonly<Record<string, readonly Edit[]>> = {};
