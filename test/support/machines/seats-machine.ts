/** A definition with optional arguments. `?v2` in its URL gives a version that changes them. */
import * as v from 'valibot';
import { z } from 'zod';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const text = z.string().optional();

/** Returns the number of commands so far, and the arguments as text. */
function record(state: { count: number }, ...args: unknown[]): string {
  state.count += 1;
  return `${state.count}: ${args.map(String).join()}`;
}

export const seats = defineStateMachine({
  name: 'seats',
  state: () => ({ count: 0 }),
  args: {
    hold: { show: z.string(), row: text, limit: z.number().optional() },
    swap: { show: text, from: text, to: text, fee: text },
    sell: { seat: text, valueOf: text },
    note: { author: v.string(), payload: z.json().optional() },
  },
  commands: {
    hold: record,
    swap: record,
    sell: record,
    note: record,
    settle(_state, secret: string) {
      throw new TypeError(secret);
    },
  },
  queries: {
    find(_state, isBug: boolean) {
      throw isBug ? new ReferenceError('secret') : new Error('sold out');
    },
  },
});

export const seats2 = defineStateMachine({
  name: 'seats',
  version: 2,
  previous: seats,
  state: seats.state,
  args: {
    hold: { ...seats.args?.['hold'], buyer: text },
    swap: { show: text, to: text, from: text },
    note: {},
  },
  commands: { hold: record, swap: record, note: record, settle: record },
});

export const SEATS_MODULE = new URL(import.meta.url);

export default SEATS_MODULE.search === '?v2' ? seats2 : seats;
