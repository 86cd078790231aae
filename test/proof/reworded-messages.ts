/**
 * The previous release's tests that fail only because they quote an error message that was reworded on purpose.
 * Error codes are stable, but messages are not. Empty this list when `PREVIOUS_RELEASE` moves.
 */

/** `file` quotes the message. It is relative to `test/launchers`. */
type Rewording = readonly [file: string, before: string, after: string];

/** By the test file that fails, relative to `test`. */
export const REWORDED: Readonly<Record<string, readonly Rewording[]>> = {};
