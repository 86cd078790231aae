/** Exchanges the library's advice for the commands and flags that do the same. An error's `details` say which. */
import { ADVICE, adviseOnMajority, type MajorityFault } from '../base/errors/advice.ts';
import type { ClusterError } from '../base/errors/errors.ts';

type AdviceName = keyof typeof ADVICE;

const FORCE = 'conclave snapshot force --accept-data-loss';
const UPGRADE = 'conclave upgrade --url URL';

const COMMAND_ADVICE: Readonly<Record<AdviceName, string>> = {
  forceMethod: FORCE,
  proposalTimeout: 'Keep less in the state, or let calls wait longer with the header Conclave-Timeout-Ms.',
  maxPendingCalls: 'start conclave up with --max-pending-calls',
  startTimeout: 'Check that etcd runs and has a majority.',
  electionTimeout:
    'Check the disk. If it is only slow, start conclave up with an --election-timeout of several times the duration of a sync.',
  // Only `conclave call` has a flag for the request id, and it adds that advice itself.
  requestId: 'It may still take effect.',
  tlsFiles: 'check the certificates',
  restartBroker: 'Use conclave broker restart ID.',
  upgrade: `Run ${UPGRADE}`,
  upgradeForDrafts: `Inherit from a copy() of the draft, or run ${UPGRADE}.`,
  upgradeForInputs: `New commands get deterministic values: in a data folder at once, and on etcd after ${UPGRADE}.`,
  upgradeForCommand: `A new command needs a higher version, and on etcd ${UPGRADE}.`,
};

const MAJORITY_REMEDIES = {
  stopped: 'conclave node restart ID',
  paused: 'conclave node resume ID',
  cut: 'conclave link heal',
  delayed: 'shorter delays, or start conclave up with an --election-timeout of several round trips',
};

const ADVICE_BY_REASON = new Map<unknown, readonly AdviceName[]>([
  ['forcedSnapshot', ['forceMethod']],
  ['notInVersion', ['upgrade', 'upgradeForCommand']],
  ['slowSyncs', ['electionTimeout']],
  ['startTimeout', ['startTimeout']],
  ['tls', ['tlsFiles']],
]);

/** The message of an error of the library, or of one in a response. What a user's code has thrown stays as it is. */
export function inCommandTerms({
  code,
  message,
  details,
}: Pick<ClusterError, 'message' | 'details'> & { code: string }): string {
  const { reason, faults, wanted, stored } = details;
  if (reason === 'otherStateMachine' && stored !== undefined)
    return describeFolder(wanted as string | null, stored as string | null);
  const text = exchange(message, code === 'OutcomeUnknown' ? ['requestId'] : (ADVICE_BY_REASON.get(reason) ?? []));
  if (reason !== 'lostMajority' || !Array.isArray(faults)) return text;
  const known = faults as MajorityFault[];
  return text.replace(adviseOnMajority(known), adviseOnMajority(known, MAJORITY_REMEDIES));
}

/** A warning has no details, so any advice in it is exchanged. */
export function warningInCommandTerms(message: string): string {
  return exchange(message, Object.keys(ADVICE) as AdviceName[]);
}

function exchange(message: string, names: readonly AdviceName[]): string {
  return names.reduce((text, name) => text.replaceAll(ADVICE[name], COMMAND_ADVICE[name]), message);
}

/** Null stands for the metadata. */
function describeFolder(wanted: string | null, stored: string | null): string {
  return `--state-machine is ${wanted ?? 'missing'}, but the data folder holds ${stored ?? 'the metadata state machine'}.`;
}
