/** A state machine that does nothing, so that only the replication of a write is measured. */
import type { StateMachine } from '../../src/index.ts';

export const name = 'no-op';

export default function createNoOp(): StateMachine {
  return {
    apply: () => null,
    snapshot: () => new Uint8Array(),
    restore: () => undefined,
  };
}
