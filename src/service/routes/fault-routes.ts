/**
 * The routes that disturb requests, and those that change groups, transactions and coordinators under clients.
 */
import type { Cluster } from '../../index.ts';
import { longWaitOf, readInteger } from '../requests/body.ts';
import { withBrokers } from '../results/brokers.ts';
import { invalid } from '../requests/error-response.ts';
import type { Parts } from '../parts.ts';
import type { BegunDisturbance } from '../served.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';

/** The faults of Kafka's requests and those of the schema registry have the same routes. */
interface DisturbanceKind {
  readonly path: string;
  readonly disturbances: Map<number, BegunDisturbance>;
  begin(cluster: Cluster, fault: object): Promise<BegunDisturbance['requests']>;
  inForce(cluster: Cluster): BegunDisturbance['requests'][];
}

export function addFaultRoutes(app: RouteTable, parts: Parts): void {
  const { served } = parts;
  addDisturbanceRoutes(app, parts, {
    path: '/v1/disturbances',
    disturbances: served.begun.disturbances,
    begin: (cluster, fault) => cluster.disturbRequests(fault),
    inForce: (cluster) => cluster.disturbances(),
  });
  addDisturbanceRoutes(app, parts, {
    path: '/v1/registry-disturbances',
    disturbances: served.begun.registryDisturbances,
    begin: (cluster, fault) => cluster.disturbRegistry(fault),
    inForce: (cluster) => cluster.registryDisturbances(),
  });
  addStateRoutes(app, parts);
}

/**
 * Adds the disturbance routes. Ended disturbances are kept as long as there is room, since a test may ask later whether
 * they have fired.
 */
function addDisturbanceRoutes(app: RouteTable, { served: { cluster }, limits }: Parts, kind: DisturbanceKind): void {
  const { path, disturbances } = kind;
  let lastId = 0;
  const idOf = (context: Context): number => {
    const id = readInteger(context.req.param('id'), 'The disturbance id');
    if (id < 1 || id > lastId) throw invalid(`Disturbance ${id} does not exist.`);
    return id;
  };
  const find = (context: Context): BegunDisturbance => {
    const found = disturbances.get(idOf(context));
    if (found === undefined) throw invalid(`Disturbance ${idOf(context)} no longer exists.`);
    return found;
  };
  app.post(path, async (context) => {
    const fault = context.var.body;
    for (const [id, { requests }] of disturbances) {
      if (disturbances.size >= limits.disturbances && requests.left === 0) disturbances.delete(id);
    }
    if (disturbances.size >= limits.disturbances)
      throw invalid(`At most ${limits.disturbances} disturbances can be pending.`);
    const given = fault['count'] === 'all' ? { ...fault, count: Infinity } : fault;
    const requests = await kind.begin(withBrokers(cluster), given);
    lastId = Math.max(lastId, requests.id);
    disturbances.set(requests.id, { fault, requests });
    return context.json(shown({ fault, requests }), 201);
  });
  app.get(path, (context) =>
    context.json([...disturbances.values()].filter(({ requests }) => requests.left > 0).map(shown)),
  );
  app.get(`${path}/:id`, (context) => {
    const found = find(context);
    return context.json({ ...shown(found), hits: found.requests.hits });
  });
  app.post(`${path}/:id/wait`, async (context) => {
    const { answered = false } = context.var.body;
    if (typeof answered !== 'boolean') throw invalid('answered must be true or false.');
    const { requests } = find(context);
    const wait = longWaitOf(context);
    return context.json(await (answered && 'answered' in requests ? requests.answered(wait) : requests.fired(wait)));
  });
  app.delete(path, (context) => {
    for (const { requests } of disturbances.values()) requests.end();
    return context.noContent();
  });
  app.delete(`${path}/:id`, (context) => {
    // The fault may have been started by a drill, through the library.
    const inForce = (cluster === null ? [] : kind.inForce(cluster)).find(
      ({ id }) => String(id) === context.req.param('id'),
    );
    (inForce ?? disturbances.get(idOf(context))?.requests)?.end();
    return context.noContent();
  });
}

function shown({ fault, requests: { id, left } }: BegunDisturbance): object {
  const isAll = fault['count'] === 'all' || (fault['count'] === undefined && fault['durationMs'] !== undefined);
  return { id, ...fault, left: isAll && left > 0 ? 'all' : left };
}

function addStateRoutes(app: RouteTable, { served: { cluster } }: Parts): void {
  app.post('/v1/coordinators', async (context) => {
    const { broker, ...target } = context.var.body;
    const moved = withBrokers(cluster).moveCoordinator(target as { group: string }, broker as number | undefined);
    return context.json({ broker: await moved });
  });
  app.post('/v1/groups/:id/evict', async (context) => {
    const field = context.var.body['member'] as string | undefined;
    return context.json({ memberId: await withBrokers(cluster).evictMember(context.req.param('id'), field) });
  });
  app.post('/v1/groups/:id/rebalance', async (context) => {
    await withBrokers(cluster).rebalanceGroup(context.req.param('id'), longWaitOf(context));
    return context.noContent();
  });
  app.post('/v1/transactions/:id/expire', async (context) => {
    await withBrokers(cluster).expireTransaction(context.req.param('id'));
    return context.noContent();
  });
}
