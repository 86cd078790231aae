/** The routes that set a partition's leader, replicas and in-sync replicas, as brokers and their controller would. */
import { applyLeaderMove, type LeaderMove } from '../../cluster/kafka/faults/move-leader.ts';
import type { Parts } from '../parts.ts';
import { readInteger, waitOf } from '../requests/body.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';
import { hasBrokers, refuseAssignment } from './running-brokers.ts';

const PARTITION = '/v1/topics/:name/partitions/:partition';

export function addAssignmentRoutes(app: RouteTable, { served: { cluster }, store }: Parts): void {
  const targetOf = (context: Context): [topic: string, partition: number] => {
    refuseAssignment(cluster);
    return [context.req.param('name'), readInteger(context.req.param('partition'), 'The partition')];
  };
  app.patch(PARTITION, async (context) =>
    context.json(await store.updatePartition(...targetOf(context), context.var.body, waitOf(context))),
  );
  app.post(`${PARTITION}/isr`, async (context) =>
    context.json(await store.updateIsr(...targetOf(context), context.var.body['isr'] as number[], waitOf(context))),
  );
  app.post(`${PARTITION}/replicas`, async (context) => {
    const replicas = context.var.body['replicas'] as number[];
    return context.json(await store.updateReplicas(...targetOf(context), replicas, waitOf(context)));
  });
  app.post('/v1/leaders', async (context) => {
    const move = context.var.body as unknown as LeaderMove;
    const { topic, partition, broker } = move;
    const moved = hasBrokers(cluster)
      ? cluster.moveLeader({ topic, partition }, broker)
      : applyLeaderMove(null, store, move, waitOf(context));
    return context.json({ broker: await moved });
  });
}
