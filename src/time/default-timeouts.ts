/** How long calls wait if their caller names no time. The calls of the launchers are generated with these. */

/** The default of the option `proposalTimeoutMs`, which limits most calls. */
export const DEFAULT_TIMEOUT_MS = 5_000;

/** For calls that wait for the user's clients, which can take many seconds to join a group or to retry. */
export const CLIENT_WAIT_TIMEOUT_MS = 30_000;

/** The default of the option `electionTimeoutMs`. */
export const DEFAULT_ELECTION_TIMEOUT_MS = 300;
