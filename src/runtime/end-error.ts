/** The error of a call to an actor that has ended: the thread's own error, and advice on what to do. */
import { ClusterError, toClusterError, type ErrorCode } from '../base/errors/errors.ts';
import type { ActorEnd } from './task.ts';
import { asSentence, capitalized } from '../base/text/words.ts';

const RAISE_LIMITS =
  'Raise the process and memory limits (ulimit, cgroup, --max-old-space-size). A smaller cluster needs less, but cannot use the data folder of a larger one.';
const INSTALL_AGAIN = 'A file of the package is missing or damaged. Reinstall the package.';

/** Keyed by the code of the thread's error. */
const ADVICE: Readonly<Record<string, readonly [ErrorCode, string]>> = {
  ERR_WORKER_INIT_FAILED: ['Overloaded', RAISE_LIMITS],
  ERR_WORKER_OUT_OF_MEMORY: ['Overloaded', RAISE_LIMITS],
  MODULE_NOT_FOUND: ['Stopped', INSTALL_AGAIN],
};

/** `who`: the actor's name, such as `node 1`. */
export function endError(who: string, end: ActorEnd): ClusterError {
  if (end.kind === 'failed') return toClusterError(end.error);
  if (end.kind !== 'crashed') return new ClusterError('Stopped', `${capitalized(who)} was ${end.kind}.`);
  const { message, cause } = end;
  const { code = '' } = cause as { readonly code?: string };
  // The caller's own input was wrong, and the message says what.
  if (code === 'InvalidArgument' || code === 'UnsupportedVersion')
    return new ClusterError(code, message, {}, { cause });
  const [known, advice] = ADVICE[cause instanceof SyntaxError ? 'MODULE_NOT_FOUND' : code] ?? ['Stopped', null];
  const text = `${capitalized(who)} crashed or did not start: ${message}`;
  return new ClusterError(known, advice === null ? text : `${asSentence(text)} ${advice}`, {}, { cause });
}
