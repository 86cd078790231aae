/** One partition changes its leader just before a write. It exposes the handling of batches that fail in part. */
import type { PartitionInfo } from '../../metadata/model.ts';
import type { Caught, Fault, FaultContext } from './fault.ts';
import { hasWrittenAgain } from './recovery.ts';
import { WRITES } from '../places/request-kinds.ts';
import { withFollowers } from './replicas.ts';

/** The number of polls, half a second in total, in which other brokers can respond to their parts of the same send. */
const POLLS = 10;
const POLL_INTERVAL_MS = 50;

export const leaderMoved: Fault = {
  name: 'leader-moved',
  requestKind: WRITES,
  choosesPartition: true,
  needsBrokers: true,
  describe: ({ client, subject }) => `A partition of ${subject} changed its leader just before a write of ${client}.`,
  async inject(context) {
    await context.strike({
      async hold(request) {
        const info = await withFollowers(context, request);
        await context.cluster.moveLeader(info, await followerThatHasResponded(context, request, info));
      },
    });
  },
  hasRecovered: hasWrittenAgain,
};

/**
 * Finds a follower that has already responded to the client, if any. Moving the leadership there is most likely to
 * break the client.
 */
async function followerThatHasResponded(
  context: FaultContext,
  { clientId }: Caught,
  { leader, isr }: PartitionInfo,
): Promise<number | undefined> {
  const followers = isr.filter((id) => id !== leader);
  for (let polls = context.placeRequests.messages.size > 1 ? POLLS : 0; polls > 0; polls -= 1) {
    const writes = await context.record.requests('Produce');
    const found = writes.findLast((write) => write.clientId === clientId && followers.includes(write.broker));
    await context.sleep(POLL_INTERVAL_MS);
    if (found !== undefined) return found.broker;
  }
  return undefined;
}
