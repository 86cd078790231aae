/**
 * The schema registry fails when a consumer first needs it. It exposes consumers that take that for a bad message.
 * A lookup names no Kafka client, so the outage begins with the delivery that leads to it.
 */
import type { DisturbedRegistry } from '../../cluster/kafka/faults/registry-disturbances.ts';
import { LOOKUPS } from '../../kafka/registry/faults.ts';
import { Date } from '../../base/time/real-time.ts';
import { READS_WITH_LOOKUPS } from '../places/request-kinds.ts';
import { POLL_INTERVAL_MS } from './at-work.ts';
import type { Caught, Fault, FaultContext, FiredFault } from './fault.ts';

/** Confluent's clients try a lookup four times, within up to seven seconds. */
const RETRIES = { attempts: 4, withinMs: 8_000 };

export const registryOutage: Fault = {
  name: 'registry-outage',
  requestKind: READS_WITH_LOOKUPS,
  isOptional: true,
  takesMs: 'outage',
  moments: () => [],
  describe: ({ client, subject, outage }) =>
    `After ${client} had got messages of ${subject}, the registry refused all lookups of schemas for at least ${outage}.`,
  async inject(context) {
    const { outage, ...delivery } = await beginAtDelivery(context);
    try {
      const { at } = await outage.fired(context.wait);
      context.mark(delivery, null);
      context.markFirstRefusedLookup(at);
      await context.sleep(context.outageMs);
      while (outage.hits < RETRIES.attempts && Date.now() < at + RETRIES.withinMs)
        await context.sleep(POLL_INTERVAL_MS);
    } finally {
      outage.end();
    }
  },
  hasRecovered: ({ lookups = [], hit }) => lookups.some((at) => at >= (hit.overAt ?? Infinity)),
};

/** An earlier outage could strike a producer, which may look a schema up too. */
async function beginAtDelivery(context: FaultContext): Promise<FiredFault & { outage: DisturbedRegistry }> {
  const { cluster } = context;
  const begun: [fetch: Caught, outage: Promise<DisturbedRegistry>][] = [];
  const hold = async (fetch: Caught): Promise<void> => {
    const ends = await cluster.topic(fetch.subject).offsets(context.wait);
    const delivers = ({ topic, partition, offset }: Caught['partitions'][number]): boolean =>
      topic === fetch.subject && (offset ?? 0) < (ends.find((each) => each.partition === partition)?.end ?? 0);
    if (begun.length === 0 && fetch.partitions.some(delivers))
      begun.push([fetch, cluster.disturbRegistry({ ...LOOKUPS, status: 503, count: Infinity })]);
    await begun[0]?.[1];
  };
  // A reset by the test ends the disturbance, so it is set again in a loop.
  for (;;) {
    const { handle } = await context.watch({ afterEffect: true, count: Infinity, hold });
    while (handle.left > 0 && begun.length === 0) await context.sleep(POLL_INTERVAL_MS);
    handle.end();
    const [first] = begun;
    if (first !== undefined) return { request: first[0], handle, outage: await first[1] };
  }
}
