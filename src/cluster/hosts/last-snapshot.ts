/** The snapshot of a user's state machine at a clean stop, in a data folder or on etcd. */
import { isRefusedReplay } from '../../consensus/state-machine/divergence-advice.ts';
import { FAILED_SNAPSHOT } from '../../consensus/state-machine/snapshot-not-saved.ts';
import { isUnsupportedVersion } from '../../consensus/state-machine/state-machine.ts';
import { ClusterError, messageOf } from '../../base/errors/errors.ts';
import type { Actor, ActorSystem } from '../../runtime/actor-system.ts';
import { endError } from '../../runtime/end-error.ts';
import type { ClusterActors } from './cluster-actors.ts';

/** Below the ten seconds after which `docker stop` kills a process. */
export const LAST_SNAPSHOT_TIMEOUT_MS = 8_000;

/** Never rejects: the log has every write, so a failure only warns. `waitFor` rejects if waiting is pointless. */
export async function saveLastSnapshot(
  store: Actor<ClusterActors['metadata-store']>,
  system: Pick<ActorSystem<ClusterActors>, 'warnOnce'>,
  waitFor: (saving: Promise<void>) => Promise<void>,
): Promise<void> {
  store.resume();
  try {
    await waitFor(store.within(LAST_SNAPSHOT_TIMEOUT_MS).saveWrites());
  } catch (error) {
    const hasEnded = error instanceof ClusterError && error.code === 'Stopped';
    const cause = hasEnded ? endError('the store', await store.ended) : error;
    // This code could not read the stored data, which the start or `ended` reports.
    if (isUnsupportedVersion(cause) || (cause instanceof ClusterError && isRefusedReplay(cause))) return;
    system.warnOnce(
      FAILED_SNAPSHOT,
      'The state machine may have stopped without a snapshot of its last writes. Nothing is lost, but the next start ' +
        `replays them, so do not change the results of their commands without a new version. Cause: ${messageOf(cause)}`,
    );
  }
}
