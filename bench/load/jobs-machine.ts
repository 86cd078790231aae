/** A definition with a `Map` of records that have five fields. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { must } from '../../src/base/errors/assert.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';

export const jobsMachine = new URL('./jobs-machine.ts', import.meta.url);

const jobOf = (id: number) => ({ id, owner: `user-${id}`, status: 'open', score: id % 10_007, tries: 0 });

export default defineStateMachine({
  name: 'jobs',
  state: () => ({ jobs: new Map<number, ReturnType<typeof jobOf>>() }),
  commands: {
    add({ jobs }, count: number) {
      for (const end = jobs.size + count; jobs.size < end;) jobs.set(jobs.size, jobOf(jobs.size));
    },
    retry: ({ jobs }, id: number) => (must(jobs.get(id), 'a job').tries += 1),
  },
  queries: {
    count: ({ jobs }) => jobs.size,
    heapBytes() {
      setFlagsFromString('--expose-gc');
      (runInNewContext('gc') as () => void)();
      return getHeapStatistics().used_heap_size;
    },
  },
});
