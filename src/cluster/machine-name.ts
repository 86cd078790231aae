/** The name that ties stored data to a user's state machine, so that one never reads another's data. */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ClusterError, invalid } from '../base/errors/errors.ts';
import { exportsOf } from '../base/input/module-exports.ts';
import { importNatively } from '../runtime/native-import.ts';
import { locateSyntaxError } from '../runtime/syntax-error.ts';
import type { StateMachineDefinition } from '../definitions/definition.ts';
import { isDefinition, storedNameOf } from '../definitions/calls/methods.ts';

export interface NamedMachine {
  readonly name: string;
  /** Null for a state machine with bytes. */
  readonly definition: StateMachineDefinition | null;
}

/** Resolves with the exports of a state machine's module. */
async function importMachine(module: string): Promise<Readonly<Record<string, unknown>>> {
  const loaded = await importNatively(module)
    .catch(locateSyntaxError)
    .catch((cause: unknown) => {
      const message = `Cannot load the state machine's module ${module}: ${String(cause)}`;
      throw new ClusterError('InvalidArgument', message, {}, { cause });
    });
  return exportsOf(loaded);
}

/** `when`: why the name is needed, for the error. A function's built-in name is no export: it is not enumerable. */
export async function readMachine(module: string, when: string): Promise<NamedMachine> {
  const { default: create, name } = await importMachine(module);
  if (isDefinition(create)) return { name: storedNameOf(create), definition: create };
  if (typeof name === 'string' && name !== '') return { name, definition: null };
  const advice = create === undefined ? ' It has no default export either. Export the definition as the default.' : '';
  throw invalid(`The state machine's module ${module} must export its name ${when}.${advice}`);
}

/** The name is the one that users see. */
export async function describeMachine(module: string): Promise<NamedMachine> {
  const { default: create, name } = await importMachine(module);
  if (isDefinition(create)) return { name: create.name, definition: create };
  const path = fileURLToPath(module);
  if (typeof create !== 'function')
    throw invalid(`${path} exports no state machine. Make the result of defineStateMachine() its default export.`);
  return { name: typeof name === 'string' && name !== '' ? name : basename(path), definition: null };
}
