/** Does in the process of the test what `conclave launch` does for the other launchers. */
import { threadId } from 'node:worker_threads';
import { CommandError, ExitCode } from '../../../cli/errors.ts';
import { acquire, type Acquired } from '../../../cli/launch/acquire.ts';
import { requestFor, type LaunchOptions } from '../../../cli/launch/launch-command.ts';
import { ClusterError } from '../../../base/errors/errors.ts';

/** `preferred`: options for a newly started cluster. A cluster borrowed from `conclave run` or `drill` may differ. */
export async function launchHere(
  options: LaunchOptions,
  preferred: { brokers?: number; strict?: boolean } = {},
): Promise<Acquired> {
  const screen = { write: (text: string) => process.stderr.write(text) };
  const interrupt = new AbortController().signal;
  const terminal = { stdout: screen, stderr: screen, environment: { ...process.env }, interrupt };
  try {
    const request = requestFor(options);
    return await acquire(
      { ...request, cluster: { ...request.cluster, ...preferred } },
      terminal,
      `${process.pid}.${threadId}`,
    );
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw new ClusterError(error.exitCode === ExitCode.usage ? 'InvalidArgument' : 'Stopped', error.message);
  }
}
