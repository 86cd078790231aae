/** A definition whose replicas differ on request. */
import { threadId } from 'node:worker_threads';
import { currentNodeId, defineStateMachine } from '../../../src/definitions/state-machine.ts';

export default defineStateMachine({
  name: 'orders',
  state: () => ({ ids: [] as string[], hits: 0 }),
  commands: {
    /** Differs at each run. */
    place: ({ ids }) => ids[ids.push(`${process.pid}-${threadId}`) - 1],
    /** Differs only on these nodes. */
    placeOn: ({ ids }, nodes: number[]) => ids[ids.push(nodes.includes(currentNodeId() ?? 0) ? 'odd' : 'usual') - 1],
    hit: (state) => (state.hits += 1),
  },
  queries: { ids: ({ ids }) => ids, hits: ({ hits }) => hits },
});

export const ordersAt = (): URL => new URL(import.meta.url);
