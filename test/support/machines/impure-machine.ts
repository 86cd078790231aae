/** A definition whose commands read the clock and random sources. `?silent` in its URL turns the warning off. */
import { randomBytes } from 'node:crypto';
import { defineStateMachine } from '../../../src/definitions/state-machine.js';

const { random } = Math;
const LoadedDate = Date;

export default defineStateMachine({
  name: 'impure',
  checkDeterminism: !import.meta.url.endsWith('?silent'),
  state: () => ({}),
  commands: {
    now: () => Date.now(),
    date: () => new Date().getTime(),
    text: () => typeof Date(),
    random: () => typeof random(),
    uuid: () => crypto.randomUUID().length,
    values: () => crypto.getRandomValues(new Uint8Array(2)).length,
    bytes: () => randomBytes(2).length,
    pure() {
      class Deadline extends Date {}
      const date = new Date(this.now);
      return [
        date instanceof Date,
        date.constructor === LoadedDate && Date === LoadedDate,
        new Deadline(0) instanceof Deadline,
        Date.UTC(1970),
      ];
    },
  },
  queries: { clock: () => Date.now() },
});
