/** Loads a user's own state machine from the module that creates it. */
import type { HostedStateMachine, StateMachine } from './state-machine.js';
import { hostUserMachine } from './user-machine.js';

/** Rejects with an `InvalidArgument` that names the module and has the original error as its cause. */
export async function loadUserMachine(module: string): Promise<HostedStateMachine> {
  try {
    const { default: create } = (await import(module)) as { default: () => StateMachine | Promise<StateMachine> };
    if (typeof create !== 'function') throw new TypeError('its default export must be a function');
    const machine = await create();
    for (const method of ['apply', 'snapshot', 'restore'] as const) {
      if (typeof machine[method] !== 'function') throw new TypeError(`it has no method ${method}`);
    }
    return hostUserMachine(machine);
  } catch (cause) {
    const error = new Error(`stateMachine: ${module} does not provide a state machine: ${String(cause)}`, { cause });
    throw Object.assign(error, { code: 'InvalidArgument' });
  }
}
