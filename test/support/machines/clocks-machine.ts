/** Queries that read the clock in each possible way. */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

export type Clock = 'this' | 'Date' | 'Temporal';

let runs = 0;

function read(context: { now: number }, clock: Clock): number {
  if (clock === 'this') return context.now;
  return clock === 'Date' ? Date.now() : Temporal.Now.instant().epochMilliseconds;
}

export default defineStateMachine({
  name: 'clocks',
  state: () => ({ writes: 0 }),
  commands: { write: (state) => (state.writes += 1) },
  queries: {
    /** How often `writes` has run on this replica. */
    runs: () => runs,
    writes({ writes }, clock?: Clock) {
      runs += 1;
      if (clock !== undefined) read(this, clock);
      return writes;
    },
    isPast(_, deadline: number, clock: Clock) {
      return read(this, clock) >= deadline;
    },
    time(_, blockMs: number = 0) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
      return this.now;
    },
  },
});
