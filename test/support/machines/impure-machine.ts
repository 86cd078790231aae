/** A definition whose commands read the clock and random sources. With `?real` in its URL, they get the real ones. */
import { randomBytes, randomInt } from 'node:crypto';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const { random } = Math;
const LoadedDate = Date;

export default defineStateMachine({
  name: 'impure',
  checkDeterminism: !import.meta.url.endsWith('?real'),
  state: () => ({}),
  commands: {
    now: () => Date.now(),
    date: () => new Date().getTime(),
    text: () => Date(),
    random: () => random(),
    uuid: () => crypto.randomUUID().length,
    values: () => crypto.getRandomValues(new Uint8Array(2)).length,
    bytes: () => randomBytes(2).length,
    integer: () => randomInt(9),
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
