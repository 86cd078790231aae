/** Loads a user's own state machine from the module that creates it. */
import { exportsOf } from '../../input/module-exports.js';
import type { HostedStateMachine, StateMachine } from './state-machine.js';
import { checkUserMachine, hostUserMachine } from './user-machine.js';

/** Rejects with an `InvalidArgument` that names the module and has the original error as its cause. */
export function loadUserMachine(module: string): Promise<HostedStateMachine> {
  return createUserMachine(module, import(module));
}

/** Like `loadUserMachine`, for a module that is loaded in another way. */
export async function createUserMachine(module: string, loaded: unknown): Promise<HostedStateMachine> {
  try {
    const create = exportsOf(await loaded)['default'] as () => StateMachine | Promise<StateMachine>;
    if (typeof create !== 'function') throw new TypeError('its default export must be a function');
    const machine = await create();
    checkUserMachine(machine);
    return hostUserMachine(machine);
  } catch (cause) {
    const isTypeScript = (cause as { code?: unknown } | null)?.code === 'ERR_UNKNOWN_FILE_EXTENSION';
    const advice = isTypeScript ? '. This version of Node loads only JavaScript, so name the compiled file.' : '';
    const problem = `stateMachine: ${module} does not provide a state machine: ${String(cause)}${advice}`;
    const error = new Error(problem, { cause });
    throw Object.assign(error, { code: 'InvalidArgument' });
  }
}
