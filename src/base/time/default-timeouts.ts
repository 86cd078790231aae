/** How long calls wait if their caller names no time. The calls of the launchers are generated with these. */

/** The default of the option `proposalTimeoutMs`, which limits most calls. */
export const DEFAULT_TIMEOUT_MS = 5_000;

/** For calls that wait for the user's clients, which can take many seconds to join a group or to retry. */
export const CLIENT_WAIT_TIMEOUT_MS = 30_000;

/** The default of the option `electionTimeoutMs`. */
export const DEFAULT_ELECTION_TIMEOUT_MS = 300;

/** A call's deadline outlasts a failover: up to two timeouts of silence, then the election and the write. */
export const ELECTION_TIMEOUTS_PER_CALL = 4;

const ROUND_TRIPS_PER_ELECTION_TIMEOUT = 5;

/** The default election timeout if each direction of a link is delayed by `linkDelayMs`. */
export function fitElectionTimeoutMs(linkDelayMs: number): number {
  return Math.max(DEFAULT_ELECTION_TIMEOUT_MS, ROUND_TRIPS_PER_ELECTION_TIMEOUT * 2 * linkDelayMs);
}

/** Raises the default timeout of a call or a wait, so that it outlasts a failover behind such links. */
export function fitTimeoutMs(timeoutMs: number, linkDelayMs: number): number {
  return Math.max(timeoutMs, ELECTION_TIMEOUTS_PER_CALL * fitElectionTimeoutMs(linkDelayMs));
}
