/** Collects what the waits and clears of a cluster have waited for, so that a test need not judge by the clock. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Cluster } from '../../../src/index.ts';

export async function recordWaits(
  cluster: Cluster,
  work: (soFar: ReadonlySet<string>) => Promise<unknown>,
): Promise<string[]> {
  const reasons = new Set<string>();
  const record = (message: unknown): void => {
    const busy = message as { cluster: Cluster; reasons: string[] };
    if (busy.cluster === cluster) for (const reason of busy.reasons) reasons.add(reason);
  };
  subscribe('conclave:busy', record);
  await work(reasons).finally(() => unsubscribe('conclave:busy', record));
  return [...reasons];
}
