/**
 * Advice that names a method or an option of the library. The command has its own words for each entry, and learns from
 * an error's `details` which entries the message has.
 */
export const ADVICE = {
  forceMethod: 'takeSnapshot({ force: true })',
  proposalTimeout: 'Keep less in the state, or set a larger proposalTimeoutMs.',
  maxPendingCalls: 'set maxPendingCalls to',
  startTimeout: 'Set a larger startTimeoutMs to allow more time.',
  electionTimeout:
    'Check the disk. If it is only slow, raise electionTimeoutMs to several times the duration of a sync.',
  requestId: 'Retry it with the request id in details.requestId.',
  tlsFiles: 'check caFile, certFile and keyFile',
  restartBroker: 'Use restart().',
  upgrade: 'Call upgrade()',
  upgradeForDrafts: 'Inherit from a copy() of the draft, or call upgrade().',
  upgradeForInputs: 'New commands get deterministic values: in a data folder at once, and on etcd after upgrade().',
  /** It is part of a logged result, so it must not change. */
  upgradeForCommand: 'A new command needs a higher version, and on etcd a call of upgrade().',
} as const;

/** Replaces `ADVICE.requestId` on the routes of the service that take no request id. */
export const READ_BEFORE_RETRY = 'It may still take effect, so read the record before you repeat the request.';

/** What keeps Raft nodes from their majority. An error lists these as `details.faults`. */
export type MajorityFault = 'stopped' | 'paused' | 'cut' | 'delayed';

const REMEDIES: Readonly<Record<MajorityFault, string>> = {
  stopped: 'restart()',
  paused: 'resume()',
  cut: 'heal()',
  delayed: 'shorter delays, or start the cluster with an electionTimeoutMs of several round trips',
};

export function adviseOnMajority(faults: readonly MajorityFault[], remedies = REMEDIES): string {
  return `Bring it back with ${faults.map((fault) => remedies[fault]).join(' or ')}.`;
}
