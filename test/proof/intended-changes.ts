/**
 * The edits that the previous release's tests need because they quote something that no release promises: the wording
 * of a message, or an internal part of the source. Empty this list when `PREVIOUS_RELEASE` moves.
 */

/** `file` is relative to `test/launchers`. */
type Edit = readonly [file: string, before: string, after: string];

const STORE_TEST = 'node/raft/store.test.ts';

/** By the test file that fails without them, relative to `test`. */
export const INTENDED_CHANGES: Readonly<Record<string, readonly Edit[]>> = {
  [`launchers/${STORE_TEST}`]: [
    // An internal function is gone. `launchers/node/raft/store.test.ts` has its own copy now.
    [STORE_TEST, "import { methodNamesOf } from '../../../../src/launchers/node/misplaced-methods.js';", ''],
    [STORE_TEST, "test('the store of a file has every method'", "void ('the store of a file has every method'"],
    // A missing method is undefined again, as in all earlier releases, so its call throws JavaScript's own error.
    [
      STORE_TEST,
      "import { rejects, throws } from 'node:assert/strict';",
      "import * as strict from 'node:assert/strict'; const { rejects } = strict; const throws = (call) => strict.throws(call, TypeError);",
    ],
    // The advice about earlier tests is no longer added for a duplicate within one test.
    [STORE_TEST, String.raw`registered\. .*testStore\(\)/`, String.raw`registered\.$/`],
  ],
};
