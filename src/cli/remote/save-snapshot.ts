/** `conclave snapshot save` without `--data`: downloads a snapshot of the running cluster. */
import { ClusterError } from '../../base/errors/errors.js';
import { CommandError, ExitCode, remark } from '../errors.js';
import { done } from './verb-result.js';
import type { Work } from './verbs.js';
import { findBackupWarning } from '../../cluster/backup-warning.js';
import type { ClusterStatus } from '../../index.js';

export function saveRunning(file: string): Work {
  return async (remote, _print, takeOver) => {
    const { receiveSnapshot } = await import('../../offline/receive-snapshot.js');
    const report = await receiveSnapshot(file, remote.download('/snapshot')).catch((error: unknown) => {
      if (!(error instanceof ClusterError)) throw error;
      const isDamaged = error.code === 'CorruptLog';
      const message = isDamaged
        ? `The snapshot from ${remote.url} arrived damaged, so ${file} is unchanged. Try again.`
        : error.message;
      throw new CommandError(message, ExitCode.failure);
    });
    const response = (await remote.get('/status').catch(() => null)) as { status: ClusterStatus } | null;
    const warning = response && findBackupWarning(response.status, report.node);
    if (warning !== null) remark(takeOver().stderr, warning);
    return done(report, `${file} holds the state up to entry ${report.index}`);
  };
}
