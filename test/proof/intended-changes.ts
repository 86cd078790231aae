/**
 * The edits that the previous release's tests need because they quote something that no release promises: the wording
 * of a message, or an internal part of the source. Empty this list when `PREVIOUS_RELEASE` moves.
 */

/** `file` is relative to `test/launchers`. */
type Edit = readonly [file: string, before: string, after: string];

const SHARING_TEST = 'node/raft/sharing.test.ts';

/** By the test file that fails without them, relative to `test`. */
export const INTENDED_CHANGES: Readonly<Record<string, readonly Edit[]>> = {
  [`launchers/${SHARING_TEST}`]: [
    // The warning no longer claims a client where a set-up has only read an address.
    [
      SHARING_TEST,
      'cluster.bootstrapServers, { brokers: 1 }), CLIENT',
      'cluster.bootstrapServers, { brokers: 1 }), /^An address/',
    ],
  ],
};
