/** Departures of all APIs, and of those for topics, settings and the cluster. */
import type { Departure } from '../departure.js';

export const departures: readonly Departure[] = [
  {
    request: 'any that fails',
    kafka: 'its own message, or none',
    here: 'the same code with another message',
    reason: 'the message says what to do in Conclave',
  },
];
