/** The routes that set a partition's leader, replicas and in-sync replicas, as brokers and their controller would. */
import { ClusterError, type MetadataStore, type Wait } from '../../index.js';
import type { Parts } from '../parts.js';
import { readInteger, waitOf } from '../requests/body.js';
import { invalid, Refusal } from '../requests/error-response.js';
import type { Context, RouteTable } from '../requests/route-table.js';

const PARTITION = '/v1/topics/:name/partitions/:partition';

interface LeaderMove {
  readonly topic: string;
  readonly partition: number;
  readonly broker?: number;
}

export function addAssignmentRoutes(app: RouteTable, { served: { cluster }, store }: Parts): void {
  // A killed broker counts too: it keeps its messages, and can be restarted.
  const hasBrokers = (): boolean => (cluster?.brokerIds.length ?? 0) > 0;
  const targetOf = (context: Context): [topic: string, partition: number] => {
    if (!hasBrokers()) return [context.req.param('name'), readInteger(context.req.param('partition'), 'The partition')];
    const reason =
      'Setting a partition directly could lose messages while brokers run. Reassign it, or move its leader.';
    throw new Refusal('BrokersRunning', reason);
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
    const moved =
      cluster !== null && hasBrokers()
        ? cluster.moveLeader({ topic, partition }, broker)
        : moveRegisteredLeader(store, move, waitOf(context));
    return context.json({ broker: await moved });
  });
}

/** Like `cluster.moveLeader()`, among brokers that are only registered. */
async function moveRegisteredLeader(store: MetadataStore, move: LeaderMove, wait: Wait): Promise<number> {
  const { topic, partition, broker } = move;
  const [info, brokers] = await Promise.all([store.getPartition(topic, partition, wait), store.listBrokers(wait)]);
  const name = `partition ${partition} of topic "${topic}"`;
  if (info === undefined) throw new ClusterError('PartitionNotFound', `Unknown ${name}.`);
  const inSync = brokers.filter(({ id, status }) => status === 'alive' && info.isr.includes(id)).map(({ id }) => id);
  const others = inSync.filter((id) => id !== info.leader);
  const leader = broker ?? others.find((id) => id > info.leader) ?? others[0];
  if (leader === undefined)
    throw new ClusterError('NotEnoughBrokers', `No other live broker is an in-sync replica of ${name}.`);
  if (!inSync.includes(leader))
    throw invalid(`The broker must be a live in-sync replica of ${name}: ${inSync.join(', ') || 'it has none'}.`);
  if (leader !== info.leader) await store.updateLeader(topic, partition, leader, info.leaderEpoch + 1, wait);
  return leader;
}
