/** The errors for a user's state machine that a tool has run to replay a log. */
import { describeDifference, type ResultDifference } from '../consensus/state-machine/result-difference.ts';
import { isStateMachineError, isUnsupportedVersion } from '../consensus/state-machine/state-machine.ts';
import { ClusterError, invalid } from '../base/errors/errors.ts';
import { throwAtCaller } from '../base/errors/user-frames.ts';

/** Turns the failure of a user's method into an error with a code. */
export function blameMachine(error: unknown): never {
  if (!isStateMachineError(error)) throw error;
  const { message, method, index, cause } = error;
  const code = isUnsupportedVersion(error) ? 'UnsupportedVersion' : 'InvalidArgument';
  throwAtCaller(new ClusterError(code, message, { method, index }, { cause }));
}

export function refuseDivergedCopy(difference: ResultDifference): ClusterError {
  return invalid(
    `Nothing was written, since the replay has diverged from its source: ${describeDifference(difference)}. ` +
      'Run this again with the code and the environment of the service, such as its time zone. ' +
      'If no code can reproduce that result, see "A refused start" in the guide operate.md.',
    { reason: 'replayDiffers', index: difference.index },
  );
}
