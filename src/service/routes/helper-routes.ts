/** The routes of the test helpers, besides those for messages. Each calls the library with the same options. */
import type { BrokerLinkHandle } from '../../index.ts';
import { longWaitOf, readOf, readInteger, waitOf } from '../requests/body.ts';
import { linksOf } from '../../cluster/kafka/faults/faults-in-force.ts';
import { ownCluster, withBrokers } from '../results/brokers.ts';
import { invalid } from '../requests/error-response.ts';
import { addFaultRoutes } from './fault-routes.ts';
import { addIsolationRoutes } from './isolation-routes.ts';
import type { Parts } from '../parts.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';

export function addHelperRoutes(app: RouteTable, parts: Parts): void {
  addIsolationRoutes(app, parts);
  addClusterRoutes(app, parts);
  addWaitRoutes(app, parts);
  addRecordRoutes(app, parts);
  addFaultRoutes(app, parts);
  addBrokerLinkRoutes(app, parts);
}

function addClusterRoutes(app: RouteTable, { served: { cluster } }: Parts): void {
  app.post('/v1/topics/:name/empty', async (context) => {
    await withBrokers(cluster)
      .topic(context.req.param('name'))
      .empty({ ...context.var.body, ...waitOf(context) });
    return context.noContent();
  });
  app.post('/v1/age', async (context) => {
    await ownCluster(cluster).age(context.var.body['ms'] as number, waitOf(context));
    return context.noContent();
  });
  app.post('/v1/topics/:name/compact', async (context) => {
    await withBrokers(cluster).topic(context.req.param('name')).compact(waitOf(context));
    return context.noContent();
  });
  app.post('/v1/message-counts', async (context) =>
    context.json({ counts: await withBrokers(cluster).countMessages(context.var.body['topics'] as string[]) }),
  );
  app.get('/v1/findings', (context) => context.json(ownCluster(cluster).findings()));
  app.get('/v1/clients', async (context) => context.json(await ownCluster(cluster).clients()));
  app.get('/v1/acls', async (context) => context.json(await withBrokers(cluster).acls()));
  app.get('/v1/brokers/:id/configs', async (context) => {
    const id = readInteger(context.req.param('id'), 'The broker id');
    return context.json(await ownCluster(cluster).broker(id).settings());
  });
  app.get('/v1/brokers/:id/listeners', (context) => {
    const id = readInteger(context.req.param('id'), 'The broker id');
    return context.json(ownCluster(cluster).broker(id).listeners);
  });
  app.get('/v1/groups/:id/rebalances', async (context) =>
    context.json(await ownCluster(cluster).rebalances(context.req.param('id'), readOf(context))),
  );
  app.post('/v1/brokers/add', async (context) => {
    const { id, address } = await ownCluster(cluster).addBroker(context.var.body);
    return context.json({ id, address }, 201);
  });
}

function addWaitRoutes(app: RouteTable, { served: { cluster } }: Parts): void {
  app.post('/v1/idle/wait', async (context) => {
    await ownCluster(cluster).waitForIdle({ ...context.var.body, ...longWaitOf(context) });
    return context.noContent();
  });
  app.post('/v1/groups/:id/wait', async (context) => {
    await withBrokers(cluster).waitForGroup(context.req.param('id'), { ...context.var.body, ...longWaitOf(context) });
    return context.noContent();
  });
  app.post('/v1/groups/:id/wait-for-consumers', async (context) => {
    const options = { ...context.var.body, ...longWaitOf(context) };
    await withBrokers(cluster).waitForConsumers(context.req.param('id'), options);
    return context.noContent();
  });
  app.post('/v1/groups/:id/reset-offsets', async (context) => {
    const options = { ...context.var.body, ...waitOf(context) };
    return context.json(await withBrokers(cluster).resetOffsets(context.req.param('id'), options));
  });
}

/** The service keeps only one recording, which bounds its memory. */
function addRecordRoutes(app: RouteTable, { served: { cluster, begun } }: Parts): void {
  const replace = async (record: typeof begun.record): Promise<void> => {
    const former = begun.record;
    begun.record = record;
    await former?.stop();
  };
  app.post('/v1/requests', async (context) => {
    await replace(await withBrokers(cluster).recordRequests());
    return context.noContent();
  });
  app.get('/v1/requests', async (context) => {
    const advice = 'Start recording with POST /v1/requests, or with: conclave request record';
    if (begun.record === null) throw invalid(`Requests are not being recorded. ${advice}`);
    const { record } = begun;
    const requests = await record.requests(context.req.query('api'));
    if (record.isCut) context.header('Conclave-Forgotten', 'true');
    return context.json(requests);
  });
  app.delete('/v1/requests', async (context) => {
    await replace(null);
    return context.noContent();
  });
}

type LinkAction = (link: BrokerLinkHandle, body: Readonly<Record<string, unknown>>) => Promise<void>;

const linkActions: Readonly<Record<string, LinkAction>> = {
  cut: (link) => link.cut(),
  delay: (link, { ms }) => link.delay(ms as number),
  heal: (link) => link.heal(),
};

function addBrokerLinkRoutes(app: RouteTable, { served: { cluster } }: Parts): void {
  app.get('/v1/broker-links', (context) => context.json(linksOf(ownCluster(cluster)).map((link) => link.status())));
  app.post('/v1/broker-links/heal', async (context) => {
    const links = linksOf(ownCluster(cluster));
    const faulty = links.filter((link) => link.status().isCut || link.status().delayMs > 0);
    await Promise.all(faulty.map((link) => link.heal()));
    return context.json(links.map((link) => link.status()));
  });
  for (const [name, action] of Object.entries(linkActions)) {
    app.post(`/v1/broker-links/:a/:b/${name}`, async (context) => {
      const link = ownCluster(cluster).brokerLink(endOf(context, 'a'), endOf(context, 'b'));
      await action(link, context.var.body);
      return context.json(link.status());
    });
  }
}

function endOf(context: Context, name: string): number {
  return readInteger(context.req.param(name), 'Each end of a link');
}
