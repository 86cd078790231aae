/**
 * The edits that the previous release's tests need because they quote something that no release promises: the wording
 * of a message, or an internal part of the source. Empty this list when `PREVIOUS_RELEASE` moves.
 */

/** `file` is relative to `test/launchers`. */
type Edit = readonly [file: string, before: string, after: string];

/** By the test file that fails without them, relative to `test`. */
export const INTENDED_CHANGES: Readonly<Record<string, readonly Edit[]>> = {
  // One test calls an internal function that is gone. `runtime/thread-flags.test.ts` tests its successor.
  'launchers/node/tools.test.ts': [
    ['node/tools.test.ts', "import { withoutDebugger } from '../../../src/runtime/thread-flags.js';", ''],
    ['node/tools.test.ts', "test('threads lose the flags", "void ('threads lose the flags"],
  ],
  // The JVM launcher now uses the public listeners of TestNG.
  'launchers/public-classes.test.ts': [['public-classes.test.ts', 'jakarta.inject`', 'jakarta.inject org.testng`']],
};
