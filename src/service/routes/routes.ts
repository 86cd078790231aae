/**
 * The routes of the HTTP service, one function for each noun, in the order of the manual. Guards, errors and the server
 * itself are in other files.
 */
import {
  ClusterError,
  decodeMembers,
  effectiveSettingsOf,
  prometheusText,
  type BrokerHandle,
  type BrokerInfo,
  type Cluster,
  type ConfigChange,
  type LinkHandle,
  type LogEntry,
  type MetadataStore,
  type NewBroker,
  type NewPartition,
  type NewTopic,
  type NodeHandle,
  type PartitionInfo,
  type TopicInfo,
  type Wait,
} from '../../index.js';
import { performance, setTimeout } from '../../time/real-time.js';
import { readFlag, readOf, readInteger, waitOf } from '../requests/body.js';
import { OPERATIONS } from '../api/operations.js';
import { actorsBetween } from '../results/actors.js';
import { toJsonValue } from '../results/json-value.js';
import { linksBetween, partitionIn, withPartitionAsOne } from '../results/network-partition.js';
import { addAssignmentRoutes } from './assignment-routes.js';
import { addMachineRoutes } from './machine-routes.js';
import { describeBroker } from '../results/brokers.js';
import { addBrowseRoutes, summaryOf } from './browse-routes.js';
import { notForMachine, Refusal } from '../requests/error-response.js';
import { faultsInForce } from '../results/faults-in-force.js';
import { addHealthRoutes } from './health-routes.js';
import { addHelperRoutes } from './helper-routes.js';
import type { ServiceLimits } from '../limits.js';
import { addPageRoutes } from './page-routes.js';
import { addMessageRoutes } from './message-routes.js';
import { addSchemaRoutes } from './schema-routes.js';
import { withSettings, type ServedSetting, type ServedTopic } from '../results/served-topics.js';
import type { CommonParts, Parts } from '../parts.js';
import { linkNext } from '../requests/next-link.js';
import { RouteTable, type Context, type Route } from '../requests/route-table.js';

/** `stream-routes.ts` has these. */
const STREAMS = ['GET /v1/events', 'POST /v1/loans'];

export function routesOf(parts: CommonParts): readonly Route[] {
  const { store, machine } = parts.served;
  const app = new RouteTable();
  addHealthRoutes(app, parts);
  addMetricsRoutes(app, parts);
  addStatusRoutes(app, parts);
  addMachineRoutes(app, parts);
  addMemberRoutes(app, parts);
  addPageRoutes(app);
  if (store !== null) addKafkaRoutes(app, { ...parts, store });
  return machine === null ? app.routes : [...app.routes, ...refusalsBeside(app.routes, machine.name)];
}

function addKafkaRoutes(app: RouteTable, parts: Parts): void {
  addMetadataRoutes(app, parts);
  addTopicRoutes(app, parts);
  addMessageRoutes(app, parts);
  addSchemaRoutes(app, parts);
  addHelperRoutes(app, parts);
  addPartitionRoutes(app, parts);
  addAssignmentRoutes(app, parts);
  addBrokerRoutes(app, parts);
  addRunningBrokerRoutes(app, parts);
  addBrowseRoutes(app, parts);
  addGroupRoutes(app, parts);
}

/** With a user's state machine, every other route of the API says why it does not apply. */
function refusalsBeside(routes: readonly Route[], machineName: string): Route[] {
  const served = new Set([...STREAMS, ...routes.map(({ method, path }) => `${method} ${path}`)]);
  const handle = (): never => {
    throw notForMachine(machineName);
  };
  return [...OPERATIONS.keys()]
    .filter((route) => !served.has(route))
    .map((route) => {
      const [method = '', path = ''] = route.split(' ');
      return { method, path, handle };
    });
}

// ------------------------------------------------------------ health and metrics

const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** The counters: for Prometheus, and as the table of actors. */
function addMetricsRoutes(app: RouteTable, { served, limits }: CommonParts): void {
  app.get('/metrics', async (context) =>
    context.text(prometheusText(await served.metrics()), 200, { 'Content-Type': METRICS_TYPE }),
  );
  app.get('/v1/actors', async (context) => {
    const before = await served.metrics({ metadata: false });
    await new Promise((resolve) => setTimeout(resolve, limits.actorsMs));
    return context.json(actorsBetween(before, await served.metrics({ metadata: false }), served.cluster !== null));
  });
}

/** The cluster as a whole: its status and its faults. */
function addStatusRoutes(app: RouteTable, { served, options, startedAtMs }: CommonParts): void {
  app.get('/v1/status', async (context) => {
    const { version, readOnly } = options;
    const upMs = Math.round(performance.now() - startedAtMs);
    const [status, metrics, groups] = await Promise.all([
      served.status(),
      served.metrics({ metadata: false }),
      // A local read works without a leader.
      served.consumerGroups({ consistency: 'local', timeoutMs: 1_000 }).catch(() => []),
    ]);
    const { brokers } = metrics;
    const faults = faultsInForce(served, status, metrics);
    const machine = served.machine && { stateMachine: served.machine.name };
    const response = { version, upMs, readOnly, ...machine, status, brokers, groups: groups.map(summaryOf) };
    return context.json(faults.length === 0 ? response : { ...response, faults });
  });
  app.get('/v1/faults', async (context) => {
    const isGrouped = readFlag(context, 'grouped') === true;
    const [status, metrics] = await Promise.all([served.status(), served.metrics({ metadata: false })]);
    const faults = faultsInForce(served, status, metrics);
    return context.json(isGrouped ? withPartitionAsOne(faults, metrics) : faults);
  });
  app.get('/v1/openapi.json', async (context) => {
    const { openApiDocument } = await import('../api/openapi.js');
    return context.json(openApiDocument(options.version));
  });
}

function addMetadataRoutes(app: RouteTable, { store }: Parts): void {
  app.get('/v1/metadata', (context) => context.longJson(() => store.metadata(waitOf(context))));
  app.get('/v1/balance', async (context) => {
    const { value } = await store.query({ type: 'balance' }, waitOf(context));
    return context.json(value as object);
  });
}

// ------------------------------------------------------------ topics

function addTopicRoutes(app: RouteTable, { served: { cluster }, store }: Parts): void {
  const serve = (topic: TopicInfo): ServedTopic => withSettings(topic, cluster?.topicDefaults);
  app.get('/v1/topic-defaults', (context) => context.json(cluster?.topicDefaults ?? { settings: {} }));
  app.get('/v1/topics', (context) =>
    context.longJson(async () => (await store.listTopics(waitOf(context))).map(serve)),
  );
  app.post('/v1/topics', async (context) => {
    const { name, ...given } = context.var.body;
    const { partitions = 1, replicationFactor = 1 } = cluster?.topicDefaults ?? {};
    // Any other value, such as Kafka's -1, leaves the default in force.
    const hasCount = Number.isInteger(given['numPartitions']) && Number(given['numPartitions']) > 0;
    const spec = { ...(!hasCount && { partitions }), replicationFactor, ...given } as NewTopic;
    return context.json(serve(await store.createTopic(name as string, spec, waitOf(context))), 201);
  });
  app.get('/v1/topics/:name', (context) => {
    const name = context.req.param('name');
    const wait = waitOf(context);
    return context.longJson(async () => {
      const [topic, partitions] = await Promise.all([store.getTopic(name, wait), store.listPartitions(name, wait)]);
      if (topic === undefined) throw topicNotFound(name);
      return { topic: serve(topic), partitions };
    });
  });
  app.delete('/v1/topics/:name', async (context) => {
    await store.deleteTopic(context.req.param('name'), waitOf(context));
    return context.noContent();
  });
  app.get('/v1/topics/:name/configs', async (context) => {
    const name = context.req.param('name');
    const topic = await store.getTopic(name, waitOf(context));
    if (topic === undefined) throw topicNotFound(name);
    const settings = effectiveSettingsOf(topic.config, cluster?.topicDefaults);
    return context.json(
      settings.map((setting): ServedSetting => ({ ...setting, isSet: setting.source === 'DYNAMIC_TOPIC_CONFIG' })),
    );
  });
  app.patch('/v1/topics/:name/configs', async (context) => {
    const { changes, validateOnly } = context.var.body;
    const wait = waitOf(context);
    const options = validateOnly === undefined ? wait : { ...wait, validateOnly: validateOnly as boolean };
    return context.json(
      serve(await store.alterTopicConfigs(context.req.param('name'), changes as readonly ConfigChange[], options)),
    );
  });
  app.post('/v1/topics/:name/partitions', async (context) => {
    const { total } = context.var.body;
    return context.json(await store.addPartitions(context.req.param('name'), total as number, waitOf(context)));
  });
}

function topicNotFound(name: string): ClusterError {
  return new ClusterError('TopicNotFound', `Topic ${JSON.stringify(name)} does not exist.`);
}

// ------------------------------------------------------------ partitions

type Reassignments = Parameters<MetadataStore['alterReassignments']>[0];
type Election = Parameters<MetadataStore['electLeaders']>;

function addPartitionRoutes(app: RouteTable, { store }: Parts): void {
  app.get('/v1/partitions', (context) => {
    const topic = context.req.query('topic');
    const wait = waitOf(context);
    return context.longJson(() => (topic === undefined ? listAll(store, wait) : listOf(store, topic, wait)));
  });
  app.post('/v1/partitions', async (context) => {
    const { partitions } = context.var.body;
    return context.json(await store.createPartitions(partitions as readonly NewPartition[], waitOf(context)), 201);
  });
  app.get('/v1/reassignments', (context) => context.longJson(() => store.listReassignments(waitOf(context))));
  app.post('/v1/reassignments', async (context) => {
    const { changes } = context.var.body;
    return context.json(await store.alterReassignments(changes as Reassignments, waitOf(context)));
  });
  app.post('/v1/elections', async (context) => {
    const { kind, partitions } = context.var.body;
    return context.json(await store.electLeaders(kind as Election[0], partitions as Election[1], waitOf(context)));
  });
}

async function listOf(store: MetadataStore, topic: string, wait: Wait): Promise<PartitionInfo[]> {
  const [info, partitions] = await Promise.all([store.getTopic(topic, wait), store.listPartitions(topic, wait)]);
  if (info === undefined) throw topicNotFound(topic);
  return partitions;
}

/** Sorted by topic, and then by number. */
async function listAll(store: MetadataStore, wait: Wait): Promise<PartitionInfo[]> {
  const { topics, partitions } = await store.metadata(wait);
  const places = new Map(Object.keys(topics).map((name, index) => [name, index]));
  const placeOf = (topic: string): number => places.get(topic) ?? 0;
  return Object.values(partitions).sort(
    (one, other) => placeOf(one.topic) - placeOf(other.topic) || one.partition - other.partition,
  );
}

// ------------------------------------------------------------ brokers

const BROKER_ID = 'The broker id';

function addBrokerRoutes(app: RouteTable, { served: { cluster }, store }: Parts): void {
  app.get('/v1/brokers', async (context) => {
    const brokers = await store.listBrokers(waitOf(context));
    return context.json(await Promise.all(brokers.map((broker) => describeBroker(cluster, broker))));
  });
  app.post('/v1/brokers', async (context) => {
    const broker = context.var.body;
    return context.json(await store.registerBroker(broker as unknown as NewBroker, waitOf(context)), 201);
  });
  app.get('/v1/brokers/:id', async (context) => {
    const id = readInteger(context.req.param('id'), BROKER_ID);
    return context.json(await describeBroker(cluster, await knownBroker(store, id)));
  });
  app.patch('/v1/brokers/:id', async (context) => {
    const id = readInteger(context.req.param('id'), BROKER_ID);
    return context.json(await store.updateBroker(id, context.var.body, waitOf(context)));
  });
  app.delete('/v1/brokers/:id', async (context) => {
    await store.unregisterBroker(readInteger(context.req.param('id'), BROKER_ID), waitOf(context));
    return context.noContent();
  });
  app.post('/v1/brokers/:id/drain', async (context) => {
    const id = readInteger(context.req.param('id'), BROKER_ID);
    return context.json(await store.updateBroker(id, { status: 'draining' }, waitOf(context)));
  });
}

async function knownBroker(store: MetadataStore, id: number): Promise<BrokerInfo> {
  const broker = await store.getBroker(id);
  if (broker === undefined) throw new ClusterError('BrokerNotFound', `Broker ${id} does not exist.`);
  return broker;
}

// ------------------------------------------------------------ groups

/** The number of rebalances in a group's description. A separate route lists them all. */
const SHOWN_REBALANCES = 5;

function addGroupRoutes(app: RouteTable, { served, store: { groups } }: Parts): void {
  app.get('/v1/groups', async (context) => context.json((await served.consumerGroups(readOf(context))).map(summaryOf)));
  app.get('/v1/groups/:id', async (context) => {
    const id = context.req.param('id');
    const wait = waitOf(context);
    const [group, [found], rebalances] = await Promise.all([
      groups.describe(id, wait),
      served.consumerGroups({ ...wait, groupIds: [id] }),
      served.cluster?.rebalances(id, wait).catch(noneFrom),
    ]);
    if (group === undefined) throw new ClusterError('GroupNotFound', `Group ${JSON.stringify(id)} does not exist.`);
    const { offsets = [], partitions = [], lag = null, waiting = null } = found ?? {};
    const all = rebalances ?? [];
    return context.json({
      group: { ...group, members: decodeMembers(group) },
      offsets,
      partitions,
      lag,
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

// ------------------------------------------------------------ nodes and links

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
function addMemberRoutes(app: RouteTable, { served: { cluster }, limits }: CommonParts): void {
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
const memberActions = {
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
    const node = await cluster.addNode(patience(context));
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

function noneFrom(error: unknown): null {
  if (error instanceof ClusterError && error.code !== 'InvalidArgument') return null;
  throw error;
}

/** Actions on running brokers. Other brokers are only records, so there is nothing to kill. */
function addRunningBrokerRoutes(app: RouteTable, { served: { cluster }, store }: Parts): void {
  for (const [name, action] of Object.entries(memberActions)) {
    app.post(`/v1/brokers/:id/${name}`, async (context) => {
      const id = readInteger(context.req.param('id'), BROKER_ID);
      if (cluster === null) throw new ClusterError('BrokerNotFound', 'Brokers are not available with the etcd engine.');
      await action(cluster.broker(id), { ...context.var.body, ...waitOf(context) });
      return context.json(await describeBroker(cluster, await knownBroker(store, id)));
    });
  }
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
    const cuts = linksBetween(partitionIn(await cluster.metrics({ metadata: false })) ?? []);
    await Promise.all(cuts.map(([a, b]) => cluster.link(a, b).heal()));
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
