/** One write gets a retriable error, and later ones pass. It exposes a changed order, and missing retries. */
import type { Caught, Fault, FaultContext } from './fault.ts';
import { hasWrittenAgain } from './recovery.ts';
import { WRITES } from '../places/request-kinds.ts';
import { refusalAt } from './refusal.ts';

/** Time for the client to send its next writes, which then overtake the refused one. */
const DELAY_MS = 150;

export const writeRefused: Fault = {
  name: 'write-refused',
  requestKind: WRITES,
  choosesPartition: true,
  describe: ({ client, subject }) =>
    `One write of ${client} to ${subject} was refused with a retriable error, and later ones passed.`,
  async inject(context) {
    const refusal = refusalAt(context.placeRequests);
    const when = async (request: Caught): Promise<boolean> =>
      (await refusal.when?.(request)) === true && !(await beginsSequence(context, request));
    await context.strike({ ...refusal, when, delayMs: DELAY_MS });
  },
  hasRecovered: hasWrittenAgain,
};

/**
 * Whether this is the first of several batches of an idempotent producer. Kafka takes any sequence number from a
 * producer that it does not know yet, so the second could overtake it despite idempotence.
 */
async function beginsSequence(
  { placeRequests, record }: FaultContext,
  { clientId, subject, partitions }: Caught,
): Promise<boolean> {
  const quiet = placeRequests.occurrences.flatMap(({ request, subject: topic }) =>
    request.batches.filter((at) => at.topic === topic),
  );
  const continued = partitions.filter(
    ({ topic, partition }) =>
      topic === subject && quiet.some((at) => at.partition === partition && at.producerId >= 0 && at.sequence > 0),
  );
  if (continued.length === 0) return false;
  const earlier = (await record.requests('Produce')).flatMap((each) =>
    each.clientId === clientId ? each.batches : [],
  );
  return continued.some(({ partition }) => !earlier.some((at) => at.topic === subject && at.partition === partition));
}
