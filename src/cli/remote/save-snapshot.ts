/** `conclave snapshot save` without `--data`: downloads a snapshot of the running cluster. */
import { ClusterError } from '../../base/errors/errors.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { done } from './verb-result.ts';
import type { Work } from './verbs.ts';

export function saveRunning(file: string): Work {
  return async (remote) => {
    const { receiveSnapshot } = await import('../../offline/receive-snapshot.ts');
    const report = await receiveSnapshot(file, remote.download('/snapshot')).catch((error: unknown) => {
      if (!(error instanceof ClusterError)) throw error;
      const isDamaged = error.code === 'CorruptLog';
      const message = isDamaged
        ? `The snapshot from ${remote.url} arrived damaged, so ${file} is unchanged. Try again.`
        : error.message;
      throw new CommandError(message, ExitCode.failure);
    });
    return done(report, `${file} holds the state up to entry ${report.index}`);
  };
}
