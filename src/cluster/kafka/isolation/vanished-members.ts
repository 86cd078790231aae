/** Removes the members whose clients are gone. They would hold their partitions until their sessions end. */
import { ClusterError } from '../../../base/errors/errors.ts';
import type { Consumers } from '../waits/consumers.ts';
import type { WatchedCluster } from '../waits/cluster-snapshot.ts';
import { SILENCE_MS } from '../../../kafka/broker/wait-durations.ts';

/**
 * Call the returned function with each snapshot of one wait. It removes a member at once if its client has closed the
 * connection, or has rejoined on it as another member. If no broker saw that, and another client has the same id, the
 * member is removed only after a period of silence.
 */
export function createMemberSweep({ store, clock }: WatchedCluster): (consumers: Consumers) => Promise<void> {
  let silentSince = new Map<string, number>();
  return async (consumers) => {
    const before = silentSince;
    silentSince = new Map();
    for (const group of consumers.doubtful) {
      const { groupId } = group;
      const gone = consumers.goneFrom(group);
      for (const member of consumers.unheardIn(group)) {
        const key = JSON.stringify([groupId, member.memberId]);
        const since = before.get(key) ?? clock.now();
        if (clock.now() - since > SILENCE_MS) gone.push(member);
        silentSince.set(key, since);
      }
      for (const { memberId } of gone) await store.groups.leave({ groupId, memberId }).catch(unlessGone);
    }
  };
}

function unlessGone(error: unknown): void {
  if (!(error instanceof ClusterError) || error.code !== 'UnknownMember') throw error;
}
