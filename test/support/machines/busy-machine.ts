/** A correct definition with all kinds of writes, also of the clock and random numbers. `?version=N` adds versions. */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';
import { change, initial, show } from '../../definitions/random-commands.ts';

const first = defineStateMachine({
  name: 'busy',
  state: () => ({ count: 0, stamp: [] as unknown[], values: initial() as object }),
  commands: {
    work(state, seed: number) {
      if (process.env['VERBOSE'] === 'true') show(state);
      if (seed % 20 === 0) state.values = initial();
      change(state.values, seed);
      state.stamp = [new Date(), Math.random()];
      state.count += 1;
    },
  },
  queries: { count: ({ count }) => count },
});

function withVersion(version: number): typeof first {
  if (version === 1) return first;
  return defineStateMachine({
    ...first,
    version,
    previous: withVersion(version - 1),
    migrate: (state) => ({ ...state, stamp: [Date.now(), Math.random()] }),
  });
}

export default withVersion(Number(new URL(import.meta.url).searchParams.get('version') ?? 1));

export const busyAt = (version: number): URL => new URL(`?version=${version}`, import.meta.url);
