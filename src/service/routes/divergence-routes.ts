/** The routes that find and end a divergence of replicas. Each exists on one engine. */
import type { CommonParts } from '../parts.ts';
import { longWaitOf } from '../requests/body.ts';
import { Refusal } from '../requests/error-response.ts';
import type { RouteTable } from '../requests/route-table.ts';

const NO_VERIFY =
  'Processes on etcd compare their results, but not their states. Run conclave status for each process to see a divergence.';
const NO_FORCE =
  'Only your own state machine on etcd can force its state. For Raft nodes, stop the cluster and see conclave recover --help.';

export function addDivergenceRoutes(app: RouteTable, { served: { cluster, replica }, limits }: CommonParts): void {
  app.get('/v1/verify', (context) => {
    if (cluster === null) throw new Refusal('OtherEngine', NO_VERIFY);
    return context.longJson(() => cluster.verify(longWaitOf(context)));
  });
  app.post('/v1/snapshot/force', async (context) => {
    if (replica === null) throw new Refusal('OtherEngine', NO_FORCE);
    return context.json(await replica.takeSnapshot({ timeoutMs: limits.forceMs, ...longWaitOf(context), force: true }));
  });
}
