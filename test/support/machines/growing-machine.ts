/** A definition whose state can fill its thread's heap. */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

export default defineStateMachine({
  name: 'growing',
  state: () => ({ blocks: [] as number[][] }),
  commands: { addMegabyte: ({ blocks }) => blocks.push(Array.from({ length: 125_000 }, (_, index) => index)) },
});
