/** One write gets a retriable error, and later ones pass. It exposes a changed order, and missing retries. */
import type { Fault } from '../fault.js';
import { hasWrittenAgain } from '../recovery.js';
import { WRITES } from '../sites.js';
import { refusalAt } from './refusal.js';

/** In this time the client can send its next writes, which then overtake the refused one. */
const DELAY_MS = 150;

export const writeRefused: Fault = {
  name: 'write-refused',
  site: WRITES,
  choosesPartition: true,
  describe: ({ client, subject }) =>
    `One write of ${client} to ${subject} was refused with a retriable error, and later ones passed.`,
  remedy:
    'Let the producer retry, and keep the order with idempotence or with one request in flight. With kafkajs, await each send before the next.',
  async inject(scene) {
    await scene.strike({ ...refusalAt(scene.spot), delayMs: DELAY_MS });
  },
  hasRecovered: hasWrittenAgain,
};
