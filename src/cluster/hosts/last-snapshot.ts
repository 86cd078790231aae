/** The snapshot of a definition at a clean stop, in a data folder or on etcd. */
import type { MachineRecord } from '../../consensus/state-machine/machine-record.js';
import { ClusterError, messageOf } from '../../errors/errors.js';
import type { Actor, ActorSystem } from '../../runtime/actor-system.js';
import { endError } from '../../runtime/end-error.js';
import { clearTimeout, setTimeout } from '../../time/real-time.js';
import type { ClusterActors } from './cluster-actors.js';

/** Below the ten seconds after which `docker stop` kills a process. */
export const LAST_SNAPSHOT_TIMEOUT_MS = 8_000;
/** How long a stop waits for a command or a query to return. */
const STALL_MS = 1_000;

/** Never rejects: the log has every write, so a failure only warns. */
export async function saveLastSnapshot(
  store: Actor<ClusterActors['metadata-store']>,
  record: MachineRecord,
  system: Pick<ActorSystem<ClusterActors>, 'warnOnce'>,
  timeoutMs = LAST_SNAPSHOT_TIMEOUT_MS,
): Promise<void> {
  store.resume();
  try {
    await unlessStalled(record, store.within(timeoutMs).saveWrites());
  } catch (error) {
    const hasEnded = error instanceof ClusterError && error.code === 'Stopped';
    const cause = hasEnded ? endError('the store', await store.ended) : error;
    system.warnOnce(
      'last snapshot',
      'The state machine may have stopped without a snapshot of its last writes. Nothing is lost, but the next start ' +
        `replays them, so do not change their commands without a new version. Cause: ${messageOf(cause)}`,
    );
  }
}

function unlessStalled(record: MachineRecord, saving: Promise<void>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const stalled = new Promise<never>((_, reject) => {
    const check = (before: number | null): void => {
      const { progress, runningMethod } = record;
      if (progress === before && (runningMethod === 'apply' || runningMethod === 'query'))
        reject(new Error(`${runningMethod}() has not returned.`));
      else timer = setTimeout(() => check(progress), STALL_MS);
    };
    check(null);
  });
  return Promise.race([saving, stalled]).finally(() => clearTimeout(timer));
}
