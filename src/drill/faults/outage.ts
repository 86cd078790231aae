/** Writes fail for some seconds. It exposes delivery reports that nobody reads, and errors that are swallowed. */
import type { Fault } from './fault.ts';
import { hasWrittenAgain } from './recovery.ts';
import { WRITES } from '../places/request-kinds.ts';
import { refusalAt } from './refusal.ts';

export const outage: Fault = {
  name: 'outage',
  requestKind: WRITES,
  takesMs: 'outage',
  describe: ({ client, subject, outage: time }) => `All writes of ${client} to ${subject} failed for ${time}.`,
  async inject(context) {
    await context.strike({ ...refusalAt(context.placeRequests), count: Infinity, durationMs: context.outageMs });
    await context.sleep(context.outageMs);
  },
  hasRecovered: hasWrittenAgain,
};
