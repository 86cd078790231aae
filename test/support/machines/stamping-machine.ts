/** A definition whose command can store the node's id, without showing it in its result. */
import { currentNodeId, defineStateMachine } from '../../../src/definitions/state-machine.ts';

export default defineStateMachine({
  name: 'stamps',
  state: () => ({ jobs: new Map<string, { tags: Set<string>; at: Date }>() }),
  commands: {
    add({ jobs }, name: string, isDeterministic: boolean) {
      jobs.set(name, { tags: new Set([name]), at: new Date(isDeterministic ? this.now : Number(currentNodeId())) });
    },
  },
});
