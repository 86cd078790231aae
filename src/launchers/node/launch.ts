/** Does in the process of the test what `conclave launch` does for the other launchers. */
import { CommandError, ExitCode } from '../../cli/errors.js';
import { acquire, type Acquired } from '../../cli/launch/acquire.js';
import { LAUNCH_DEFAULTS, requestFor, type LaunchOptions } from '../../cli/launch/launch-command.js';
import { ClusterError } from '../../errors.js';

/** `brokers`: for a cluster of its own whose options name no number. */
export async function launchHere(options: LaunchOptions, brokers = LAUNCH_DEFAULTS.brokers): Promise<Acquired> {
  const screen = { write: (text: string) => process.stderr.write(text) };
  const interrupt = new AbortController().signal;
  const terminal = { stdout: screen, stderr: screen, environment: { ...process.env }, interrupt };
  try {
    return await acquire(requestFor(options), terminal, { ...LAUNCH_DEFAULTS, brokers });
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw new ClusterError(error.exitCode === ExitCode.usage ? 'InvalidArgument' : 'Stopped', error.message);
  }
}
