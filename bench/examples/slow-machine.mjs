// The state machine of goodput.mjs. Its handlers block without using the CPU, so their time is the same on any machine.
import { defineStateMachine } from 'conclave/state-machine';

export const HANDLER_MS = 200;

const neverChanged = new Int32Array(new SharedArrayBuffer(4));

function block() {
  Atomics.wait(neverChanged, 0, 0, HANDLER_MS);
}

export default defineStateMachine({
  name: 'slow',
  state: () => ({}),
  commands: { command: block, empty() {} },
  queries: { query: block },
});
