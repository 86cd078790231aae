/** A list whose calls can be slow, blocked or at a breakpoint on one node. */
import { currentNodeId, defineStateMachine } from '../../../src/definitions/state-machine.ts';

export const stateMachine = new URL(import.meta.url);

function sleepOn(node: number, ms: number): void {
  if (currentNodeId() === node) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

export default defineStateMachine({
  name: 'uneven',
  state: () => ({ items: [] as number[] }),
  commands: {
    add: ({ items }, item: number) => items.push(item),
    sleepOn: (_state, node: number, ms: number) => sleepOn(node, ms),
    pauseInDebugger({ items }) {
      // oxlint-disable-next-line no-debugger -- the breakpoint is the subject
      debugger;
      return items.length;
    },
  },
  queries: {
    items: ({ items }) => items,
    block: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0),
  },
});
