/**
 * A definition whose results depend on its URL. `?step=N` is what `add` adds. With `?id=TEXT` it has version 2, whose
 * migration stores that text, as if it were random.
 */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const { searchParams } = new URL(import.meta.url);
const step = Number(searchParams.get('step') ?? 1);
const id = searchParams.get('id');

export const score = defineStateMachine({
  name: 'score',
  version: 1,
  state: () => ({ points: 0 }),
  commands: { add: (state) => (state.points += step) },
  queries: { points: ({ points }) => points },
});

export default id === null
  ? score
  : defineStateMachine({
      name: 'score',
      version: 2,
      previous: score,
      migrate: ({ points }) => ({ points, id }),
      state: () => ({ points: 0, id: '' }),
      commands: { add: (state) => (state.points += step) },
      queries: { points: ({ points }) => points },
    });
