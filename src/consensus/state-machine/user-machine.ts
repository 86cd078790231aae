/**
 * Hosts a user's own `StateMachine` in place of the metadata machine. Its results are copied, since a machine may later
 * change what it returned, and must be plain data (`plain-data.ts`). A throw in `apply` is not caught, and ends the
 * node.
 */
import { invalid, messageOf } from '../../errors/errors.js';
import { digestOf } from './digest.js';
import { copyPlain } from './plain-data.js';
import type { HostedStateMachine, StateMachine } from './state-machine.js';

export function hostUserMachine(machine: StateMachine): HostedStateMachine {
  return {
    begin: () => undefined,
    end: () => undefined,
    apply: (command, context) => copyPlain(machine.apply(command, context)),
    query(request) {
      if (machine.query === undefined) throw invalid('This state machine has no query method.');
      if (!(request instanceof Uint8Array)) throw invalid('A query must be a Uint8Array.');
      try {
        return machine.query(request);
      } catch (error) {
        throw invalid(messageOf(error));
      }
    },
    // The machine changes its state in place, so the snapshot must be taken now and not on demand.
    capture() {
      const snapshot = Uint8Array.from(machine.snapshot());
      return { serialize: () => [snapshot] };
    },
    restore(snapshot) {
      const before = Uint8Array.from(machine.snapshot());
      try {
        machine.restore(Uint8Array.from(snapshot));
      } catch (error) {
        machine.restore(before);
        throw error;
      }
    },
    dump: () => readable(machine.snapshot()),
    digest: () => digestOf([machine.snapshot()]),
  };
}

/** Shows a snapshot as JSON if it contains any, and otherwise as hexadecimal text. */
function readable(snapshot: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(snapshot));
  } catch {
    return Array.from(snapshot, (byte) => byte.toString(16).padStart(2, '0')).join('');
  }
}
