/** Loads the module of `--state-machine` in the command's own thread, for its name and its definition. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describeMachine } from '../../cluster/machine-name.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { firstUserFrame } from '../../base/errors/user-frames.ts';
import type { ServedMachine } from '../../service/served.ts';
import { usageError } from '../errors.ts';
import { installAdviceFor } from '../install-advice.ts';

/** `module`: its URL. Rejects with a usage `CommandError`, or with the error of the module. */
export function loadMachine(module: string): Promise<Omit<ServedMachine, 'runner'>> {
  const path = fileURLToPath(module);
  return describeMachine(module).catch((error: unknown) => {
    throw existsSync(path) ? explained(error) : usageError(`The state machine ${path} does not exist.`);
  });
}

/** The command prints no stack, so the message gets a remedy, or the line of a syntax error or a throw. */
function explained(error: unknown): unknown {
  if (!(error instanceof ClusterError)) return error;
  if (error.cause === undefined) return usageError(error.message);
  const advice = installAdviceFor(error.cause);
  if (advice !== null) return new ClusterError(error.code, `${error.message}. ${advice}`);
  const at = firstUserFrame(error.cause);
  return at === undefined ? error : new ClusterError(error.code, `${error.message} at ${at}`);
}
