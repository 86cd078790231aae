/** Loads a user's own state machine from the module that creates it. */
import { exportsOf } from '../../base/input/module-exports.ts';
import type { HostedStateMachine, StateMachine } from './state-machine.ts';
import { checkUserMachine, hostUserMachine } from './user-machine.ts';

/**
 * `loading`: the import of the module. Rejects with an `InvalidArgument` that names the module and has the original
 * error as its cause.
 */
export async function loadUserMachine(module: string, loading: Promise<unknown>): Promise<HostedStateMachine> {
  try {
    const create = exportsOf(await loading)['default'] as () => StateMachine | Promise<StateMachine>;
    if (typeof create !== 'function')
      throw new TypeError('its default export must be a function, as in: export default defineStateMachine({ … })');
    const machine = await create();
    checkUserMachine(machine);
    return hostUserMachine(machine);
  } catch (cause) {
    const problem = `stateMachine: ${module} does not provide a state machine: ${String(cause)}`;
    const error = new Error(problem, { cause });
    throw Object.assign(error, { code: 'InvalidArgument' });
  }
}
