/** Loads the module of `--state-machine` in the command's own thread, for its name and its definition. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { importMachine } from '../../cluster/machine-name.js';
import { ClusterError } from '../../base/errors/errors.js';
import { firstUserFrame } from '../../base/errors/user-frames.js';
import type { ServedMachine } from '../../service/served.js';
import { isDefinition } from '../../definitions/calls/methods.js';
import { usageError } from '../errors.js';
import { installAdviceFor } from '../install-advice.js';

/** `module`: its URL. Rejects with a usage `CommandError`, or with the error of the module. */
export async function loadMachine(module: string): Promise<Omit<ServedMachine, 'runner'>> {
  const path = fileURLToPath(module);
  const { default: create, name } = await importMachine(module).catch((error: unknown) => {
    throw existsSync(path) ? explained(error) : usageError(`The state machine ${path} does not exist.`);
  });
  if (isDefinition(create)) return { name: create.name, definition: create };
  if (typeof create !== 'function')
    throw usageError(`${path} exports no state machine. Make the result of defineStateMachine() its default export.`);
  return { name: typeof name === 'string' && name !== '' ? name : basename(path), definition: null };
}

/** The command prints no stack, so the message gets a remedy, or the line of a syntax error or a throw. */
function explained(error: unknown): unknown {
  if (!(error instanceof ClusterError)) return error;
  const advice = installAdviceFor(error.cause);
  if (advice !== null) return new ClusterError(error.code, `${error.message}. ${advice}`);
  const at = firstUserFrame(error.cause);
  return at === undefined ? error : new ClusterError(error.code, `${error.message} at ${at}`);
}
