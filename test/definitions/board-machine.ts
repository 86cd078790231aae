/** A definition whose command throws with immer 11.2.15, which came with Conclave 1.2.0. */
import { produce } from 'immer-of-recorded-logs';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';

export default defineStateMachine({
  name: 'board',
  state: () => ({ board: { cards: [{ id: 1 }, { id: 2 }] } }),
  commands: {
    remove(state, id: number) {
      state.board = produce(state.board, (board) => {
        board.cards = board.cards.filter((card) => card.id !== id);
      });
    },
  },
  queries: { cards: ({ board }) => board.cards },
});
