/**
 * The routes that disturb requests, and those that change groups, transactions, leaders and coordinators under clients.
 */
import { longWaitOf, readWhole } from './body.js';
import { withBrokers } from './brokers.js';
import { invalid } from './error-response.js';
import { faultsInForce } from './faults-in-force.js';
import type { Parts } from './parts.js';
import type { BegunDisturbance } from './served.js';
import type { Context, RouteTable } from './route-table.js';

export function addFaultRoutes(app: RouteTable, parts: Parts): void {
  const { served } = parts;
  app.get('/v1/faults', async (context) => {
    const [status, metrics] = await Promise.all([served.status(), served.metrics({ metadata: false })]);
    return context.json(faultsInForce(served, status, metrics));
  });
  addDisturbanceRoutes(app, parts);
  addStateRoutes(app, parts);
}

/** Disturbances that have ended stay as long as there is room, since a test may ask later whether they have fired. */
function addDisturbanceRoutes(app: RouteTable, { served: { cluster, begun }, limits }: Parts): void {
  const { disturbances } = begun;
  let lastId = 0;
  const idOf = (context: Context): number => {
    const id = readWhole(context.req.param('id'), 'the id of a disturbance');
    if (id < 1 || id > lastId) throw invalid(`there is no disturbance ${id}`);
    return id;
  };
  const find = (context: Context): BegunDisturbance => {
    const found = disturbances.get(idOf(context));
    if (found === undefined) throw invalid(`disturbance ${idOf(context)} is not known any more`);
    return found;
  };
  app.post('/v1/disturbances', async (context) => {
    const fault = context.var.body;
    for (const [id, { requests }] of disturbances) {
      if (disturbances.size >= limits.disturbances && requests.left === 0) disturbances.delete(id);
    }
    if (disturbances.size >= limits.disturbances) throw invalid(`at most ${limits.disturbances} disturbances can wait`);
    const given = fault['count'] === 'all' ? { ...fault, count: Infinity } : fault;
    const requests = await withBrokers(cluster).disturbRequests(given);
    lastId = Math.max(lastId, requests.id);
    disturbances.set(requests.id, { fault, requests });
    return context.json(shown({ fault, requests }), 201);
  });
  app.get('/v1/disturbances', (context) =>
    context.json([...disturbances.values()].filter(({ requests }) => requests.left > 0).map(shown)),
  );
  app.get('/v1/disturbances/:id', (context) => {
    const found = find(context);
    return context.json({ ...shown(found), hits: found.requests.hits });
  });
  app.post('/v1/disturbances/:id/wait', async (context) => {
    const { answered = false } = context.var.body;
    if (typeof answered !== 'boolean') throw invalid('answered must be true or false');
    return context.json(await find(context).requests[answered ? 'answered' : 'fired'](longWaitOf(context)));
  });
  app.delete('/v1/disturbances', (context) => {
    for (const { requests } of disturbances.values()) requests.end();
    return context.noContent();
  });
  app.delete('/v1/disturbances/:id', (context) => {
    // It may be one that a drill has begun through the library.
    const inForce = cluster?.disturbances().find(({ id }) => String(id) === context.req.param('id'));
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
  app.post('/v1/leaders', async (context) => {
    const { topic, partition, broker } = context.var.body as { topic: string; partition: number; broker?: number };
    return context.json({ broker: await withBrokers(cluster).moveLeader({ topic, partition }, broker) });
  });
  app.post('/v1/groups/:id/evict', async (context) => {
    const member = context.var.body['member'] as string | undefined;
    return context.json({ memberId: await withBrokers(cluster).evictMember(context.req.param('id'), member) });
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
