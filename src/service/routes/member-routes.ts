/** The routes of Raft nodes, their log and their links. */
import { restoreFaults } from '../../cluster/faults/restore-faults.ts';
import type { BrokerHandle, Cluster, LinkHandle, LogEntry, NodeHandle, Wait } from '../../index.ts';
import { readFlag, readInteger, waitOf } from '../requests/body.ts';
import { toJsonValue } from '../../definitions/values/json-value.ts';
import { linksBetween, partitionIn } from '../results/network-partition.ts';
import { noneFrom, Refusal } from '../requests/error-response.ts';
import type { ServiceLimits } from '../limits.ts';
import type { CommonParts } from '../parts.ts';
import { linkNext } from '../requests/next-link.ts';
import type { RouteTable, Context } from '../requests/route-table.ts';

const MEMBER_PATHS = [
  '/v1/log',
  '/v1/nodes',
  '/v1/nodes/*',
  '/v1/links',
  '/v1/links/*',
  '/v1/partition',
  '/v1/partition/heal',
  '/v1/heal',
];

/** Nodes and links. With etcd there are none, and each of these paths says so. */
export function addMemberRoutes(app: RouteTable, { served: { cluster }, limits }: CommonParts): void {
  if (cluster !== null) {
    addNodeRoutes(app, cluster, limits);
    addLinkRoutes(app, cluster);
    return;
  }
  for (const path of MEMBER_PATHS) {
    app.all(path, () => {
      throw new Refusal('OtherEngine', 'This store keeps its log in etcd. Manage the members with etcdctl.');
    });
  }
}

type Member = NodeHandle | BrokerHandle;

/** The actions that apply to nodes and running brokers alike. */
export const memberActions = {
  kill: (member) => member.kill(),
  stop: (member) => member.stop(),
  pause: (member) => member.pause(),
  resume: (member) => member.resume(),
  restart: (member, options) => member.restart(options),
} satisfies Readonly<Record<string, (member: Member, body: Readonly<Record<string, unknown>>) => Promise<unknown>>>;

function addNodeRoutes(app: RouteTable, cluster: Cluster, limits: ServiceLimits): void {
  const patience = (context: Context): Wait => ({ timeoutMs: limits.membershipMs, ...waitOf(context) });
  app.get('/v1/nodes', async (context) => context.json((await cluster.status()).nodes));
  app.post('/v1/nodes', async (context) => {
    const node = await cluster.addNode({ ...context.var.body, ...patience(context) });
    return context.json(await node.status(), 201);
  });
  app.delete('/v1/nodes/:id', async (context) => {
    await cluster.removeNode(readInteger(context.req.param('id'), 'The node id'), patience(context));
    return context.noContent();
  });
  app.get('/v1/log', async (context) => context.json(await lastEntries(cluster, limits, context)));
  app.get('/v1/nodes/:id/dump', async (context) => {
    const state = readFlag(context, 'state') ?? true;
    const dump = await nodeOf(cluster, context).dump({ state });
    return context.json('value' in dump ? { ...dump, value: toJsonValue(dump.value) } : dump);
  });
  app.post('/v1/nodes/:id/snapshot', async (context) =>
    context.json(await nodeOf(cluster, context).takeSnapshot(waitOf(context))),
  );
  app.post('/v1/nodes/:id/transfer', async (context) => {
    const node = nodeOf(cluster, context);
    await cluster.transferLeadership(node.id, waitOf(context));
    return context.json(await node.status());
  });
  for (const [name, action] of Object.entries(memberActions)) {
    app.post(`/v1/nodes/:id/${name}`, async (context) => {
      const node = nodeOf(cluster, context);
      await action(node, { ...context.var.body, ...waitOf(context) });
      return context.json(await node.status());
    });
  }
}

const DEFAULT_ENTRIES = 20;

/** The same part of the log on every node. Null for a node that does not respond. */
async function lastEntries(
  cluster: Cluster,
  { silenceMs: timeoutMs }: ServiceLimits,
  context: Context,
): Promise<{ node: number; entries: LogEntry[] | null }[]> {
  const { limit: count = `${DEFAULT_ENTRIES}`, before } = context.req.query();
  const nodes = (await cluster.status()).nodes;
  const running = nodes.filter(({ role }) => role !== 'stopped');
  const end = Math.max(...running.map(({ lastLogIndex }) => lastLogIndex), 0) + 1;
  const to = before === undefined ? end : Math.min(end, readInteger(before, 'before'));
  const limit = readInteger(count, 'limit');
  const from = Math.max(1, to - limit);
  if (running.some(({ firstLogIndex }) => Math.max(1, firstLogIndex) < from)) linkNext(context, { before: `${from}` });
  return Promise.all(
    nodes.map(async ({ id: node }) => {
      const read = cluster.node(node).entries({ from, limit, timeoutMs });
      return { node, entries: (await read.catch(noneFrom))?.filter(({ index }) => index < to) ?? null };
    }),
  );
}

/** Throws `NodeNotFound`. */
function nodeOf(cluster: Cluster, context: Context): NodeHandle {
  return cluster.node(readInteger(context.req.param('id'), 'The node id'));
}

type LinkAction = (link: LinkHandle, body: Readonly<Record<string, unknown>>) => Promise<void>;

const linkActions: Readonly<Record<string, LinkAction>> = {
  cut: (link, { from }) => link.cut(direction(from)),
  faults: (link, { from, ...faults }) => link.setFaults(faults, direction(from)),
  heal: (link) => link.heal(),
};

function addLinkRoutes(app: RouteTable, cluster: Cluster): void {
  app.get('/v1/links', async (context) => context.json((await cluster.status()).links));
  for (const [name, action] of Object.entries(linkActions)) {
    app.post(`/v1/links/:a/:b/${name}`, async (context) => {
      const link = linkOf(cluster, context);
      await action(link, context.var.body);
      return context.json(await link.status());
    });
  }
  app.post('/v1/partition', async (context) => {
    const { groups } = context.var.body;
    await cluster.partition(groups as readonly (readonly number[])[]);
    return context.json((await cluster.status()).links);
  });
  app.post('/v1/partition/heal', async (context) => {
    const groups = context.var.body['groups'] as number[][] | undefined;
    const metrics = await cluster.metrics({ metadata: false });
    // The new cuts come first, so that the groups are never all connected in between.
    if (groups !== undefined) await cluster.partition(groups);
    const kept = new Set(linksBetween(groups ?? []).map(String));
    const cuts = new Set(linksBetween(partitionIn(metrics) ?? []).map(String));
    const ended = metrics.links.filter(({ ends }) => cuts.has(String(ends)) && !kept.has(String(ends)));
    await Promise.all(ended.map((link) => restoreFaults(cluster, link)));
    return context.json((await cluster.status()).links);
  });
  app.post('/v1/heal', async (context) => {
    await cluster.heal();
    return context.json((await cluster.status()).links);
  });
}

/** Throws `NodeNotFound`, or `InvalidArgument` if both ids are the same. */
function linkOf(cluster: Cluster, context: Context): LinkHandle {
  const [a, b] = ['a', 'b'].map((end) => readInteger(context.req.param(end), 'Each end of a link'));
  return cluster.link(a as number, b as number);
}

function direction(from: unknown): { from?: number } {
  return from === undefined ? {} : { from: from as number };
}
