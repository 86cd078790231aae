/** The routes of consumer groups. */
import { ClusterError, decodeMembers } from '../../index.ts';
import { readOf, waitOf } from '../requests/body.ts';
import { summaryOf } from './browse-routes.ts';
import { noneFrom } from '../requests/error-response.ts';
import type { Parts } from '../parts.ts';
import type { RouteTable } from '../requests/route-table.ts';
import { withDeletedLag } from '../results/deleted-lag.ts';
import { withLastStable } from '../results/last-stable.ts';

/** The number of rebalances in a group's description. A separate route lists them all. */
const SHOWN_REBALANCES = 5;

export function addGroupRoutes(app: RouteTable, { served, store: { groups } }: Parts): void {
  app.get('/v1/groups', async (context) => context.json((await served.consumerGroups(readOf(context))).map(summaryOf)));
  app.get('/v1/groups/:id', async (context) => {
    const id = context.req.param('id');
    const wait = waitOf(context);
    const [group, [found], rebalances] = await Promise.all([
      groups.describe(id, wait),
      served.consumerGroups({ ...wait, groupIds: [id] }).then((all) => withDeletedLag(served, all)),
      served.cluster?.rebalances(id, wait).catch(noneFrom),
    ]);
    if (group === undefined) throw new ClusterError('GroupNotFound', `Group ${JSON.stringify(id)} does not exist.`);
    const { offsets = [], partitions = [], lag = null, waiting = null, deletedLag } = found ?? {};
    const all = rebalances ?? [];
    return context.json({
      group: { ...group, members: decodeMembers(group) },
      offsets,
      partitions: await withLastStable(served, partitions),
      lag,
      deletedLag,
      waiting,
      rebalances: all.slice(0, SHOWN_REBALANCES),
      earlierRebalances: Math.max(0, all.length - SHOWN_REBALANCES),
    });
  });
  app.delete('/v1/groups/:id', async (context) => {
    await groups.delete(context.req.param('id'), waitOf(context));
    return context.noContent();
  });
}
