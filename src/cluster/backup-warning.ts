/** The warning for a backup of a running cluster whose state is known to be in doubt. */
import type { ClusterStatus } from './status.js';

/** Null if the status has no such finding. `node`: the one whose state was saved. */
export function findBackupWarning({ reasons, stateWarnings = [] }: ClusterStatus, node: number): string | null {
  const findings = new Set([
    ...reasons.map(({ reason }) => reason).filter((reason) => reason === 'divergedNodes'),
    ...stateWarnings.map(({ kind }) => kind),
  ]);
  if (findings.size === 0) return null;
  return `The backup has the state of node ${node}, which may not be what was acknowledged: the cluster's status reports ${[...findings].join(' and ')}. Keep your earlier backups.`;
}
