/** The one version of the rules that also concerns a user's state machine. */

/** From this version on, an envelope may have a time, and a snapshot the digests of request ids. */
export const RULES_WITH_TIMES = 18;
