/** The routes of brokers: their records, and the actions on those that run. */
import { ClusterError, type BrokerInfo, type MetadataStore, type NewBroker, type Wait } from '../../index.ts';
import { refusePrecondition } from '../api/parameters.ts';
import { readInteger, waitOf } from '../requests/body.ts';
import { describeBroker } from '../results/brokers.ts';
import type { Parts } from '../parts.ts';
import type { RouteTable } from '../requests/route-table.ts';
import { memberActions } from './member-routes.ts';
import { refuseHeartbeat } from './running-brokers.ts';

const BROKER_ID = 'The broker id';

export function addBrokerRoutes(app: RouteTable, { served: { cluster }, store }: Parts): void {
  app.get('/v1/brokers', async (context) => {
    const brokers = await store.listBrokers(waitOf(context));
    return context.json(await Promise.all(brokers.map((broker) => describeBroker(cluster, broker))));
  });
  app.post('/v1/brokers', async (context) => {
    const broker = context.var.body;
    // An incarnation may update or replace a registered broker.
    refusePrecondition(context.req, (broker['incarnationId'] ?? null) === null);
    return context.json(await store.registerBroker(broker as unknown as NewBroker, waitOf(context)), 201);
  });
  app.get('/v1/brokers/:id', async (context) => {
    const id = readInteger(context.req.param('id'), BROKER_ID);
    return context.json(await describeBroker(cluster, await knownBroker(store, id, waitOf(context))));
  });
  app.patch('/v1/brokers/:id', async (context) => {
    const id = readInteger(context.req.param('id'), BROKER_ID);
    return context.json(await store.updateBroker(id, context.var.body, waitOf(context)));
  });
  app.delete('/v1/brokers/:id', async (context) => {
    await store.unregisterBroker(readInteger(context.req.param('id'), BROKER_ID), waitOf(context));
    return context.noContent();
  });
  app.post('/v1/brokers/:id/heartbeat', async (context) => {
    const brokerId = readInteger(context.req.param('id'), BROKER_ID);
    refuseHeartbeat(cluster, brokerId);
    const { brokerEpoch } = await knownBroker(store, brokerId, waitOf(context));
    return context.json(await store.heartbeat({ brokerEpoch, ...context.var.body, brokerId }, waitOf(context)));
  });
  app.post('/v1/brokers/:id/drain', async (context) => {
    const id = readInteger(context.req.param('id'), BROKER_ID);
    return context.json(await store.updateBroker(id, { status: 'draining' }, waitOf(context)));
  });
}

async function knownBroker(store: MetadataStore, id: number, wait?: Wait): Promise<BrokerInfo> {
  const broker = await store.getBroker(id, wait);
  if (broker === undefined) throw new ClusterError('BrokerNotFound', `Broker ${id} does not exist.`);
  return broker;
}

/** Actions on running brokers. Other brokers are only records, so there is nothing to kill. */
export function addRunningBrokerRoutes(app: RouteTable, { served: { cluster }, store }: Parts): void {
  for (const [name, action] of Object.entries(memberActions)) {
    app.post(`/v1/brokers/:id/${name}`, async (context) => {
      const id = readInteger(context.req.param('id'), BROKER_ID);
      if (cluster === null) throw new ClusterError('BrokerNotFound', 'Brokers are not available with the etcd engine.');
      await action(cluster.broker(id), { ...context.var.body, ...waitOf(context) });
      return context.json(await describeBroker(cluster, await knownBroker(store, id)));
    });
  }
}
