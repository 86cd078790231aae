/** Job queues. The query `runs` tells how often the others have run in its thread. */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

let runs = 0;

export default defineStateMachine({
  name: 'jobs',
  state: () => ({ jobs: new Map<number, string>() }),
  commands: {
    add({ jobs }, queue: string) {
      jobs.set(this.index, queue);
      return this.index;
    },
  },
  queries: {
    count({ jobs }, queue: string) {
      runs += 1;
      if (queue === '') throw new RangeError('a queue needs a name');
      return [...jobs.values()].filter((each) => each === queue).length;
    },
    echo: (_state, value: unknown) => value,
    now() {
      return this.now;
    },
    runs: () => runs,
  },
});
