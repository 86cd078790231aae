/** A definition with `args`. `?v2` in its URL gives the next version, whose `book` takes a number as the room. */
import { z } from 'zod';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const guest = z.object({
  name: z.string(),
  get children() {
    return z.array(guest);
  },
});

export const hotel = defineStateMachine({
  name: 'hotel',
  state: () => ({ nights: new Map<string, number>() }),
  args: {
    book: { room: z.string(), nights: z.number().positive(), guest: guest.optional() },
    nights: { room: z.string() },
    year: { day: z.date() },
  },
  commands: {
    book(state, room: string, nights: number) {
      state.nights.set(room, (state.nights.get(room) ?? 0) + nights);
      return [room, state.nights.get(room)];
    },
  },
  queries: {
    nights: ({ nights }, room: string) => nights.get(room) ?? 0,
    year: (_state, day: Date) => day.getUTCFullYear(),
    echo: (_state, ...values: unknown[]) => values,
  },
});

export const hotel2 = defineStateMachine({
  ...hotel,
  version: 2,
  previous: hotel,
  args: { ...hotel.args, book: { room: z.number(), nights: z.number() } },
});

export const HOTEL_MODULE = new URL(import.meta.url);

export default HOTEL_MODULE.search === '?v2' ? hotel2 : hotel;
