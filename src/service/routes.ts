/**
 * The routes of the HTTP service, one function for each noun, in the order of the manual. Guards, errors and the server
 * itself are in other files.
 */
import { readFile } from 'node:fs/promises';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import {
  ClusterError,
  decodeMembers,
  effectiveSettingsOf,
  prometheusText,
  type BrokerChange,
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
} from '../index.js';
import { performance } from '../time/real-time.js';
import { openApiDocument } from './api/openapi.js';
import { readFlag, readWhole, waitOf } from './body.js';
import { describeBroker } from './brokers.js';
import { addBrowseRoutes, summaryOf } from './browse-routes.js';
import { invalid, Refusal } from './error-response.js';
import { faultsInForce } from './faults-in-force.js';
import { addHealthRoutes } from './health-routes.js';
import { topics, type Topic } from './event-streams.js';
import { addHelperRoutes } from './helper-routes.js';
import type { ServiceLimits } from './limits.js';
import { addLoanRoutes } from './loan-routes.js';
import { addMessageRoutes } from './message-routes.js';
import { addSchemaRoutes } from './schema-routes.js';
import { withSettings, type ServedSetting, type ServedTopic } from './served-topics.js';
import type { Parts } from './parts.js';
import { linkNext } from './next-link.js';
import type { App, Context } from './web.js';

export function addRoutes(app: App, parts: Parts): void {
  addHealthRoutes(app, parts);
  addMetricsRoutes(app, parts);
  addStatusRoutes(app, parts);
  addTopicRoutes(app, parts);
  addMessageRoutes(app, parts);
  addSchemaRoutes(app, parts);
  addHelperRoutes(app, parts);
  addLoanRoutes(app, parts);
  addPartitionRoutes(app, parts);
  addBrokerRoutes(app, parts);
  addRunningBrokerRoutes(app, parts);
  addBrowseRoutes(app, parts);
  addGroupRoutes(app, parts);
  addMemberRoutes(app, parts);
  addEventRoutes(app, parts);
  addPageRoutes(app);
}

// ------------------------------------------------------------ health and metrics

const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** The endpoint for Prometheus. */
function addMetricsRoutes(app: App, { served }: Parts): void {
  app.get('/metrics', async (context) =>
    context.body(prometheusText(await served.metrics()), 200, { 'Content-Type': METRICS_TYPE }),
  );
}

/** The cluster as a whole: its status and all metadata. */
function addStatusRoutes(app: App, { served, store, options, longAnswers, startedAtMs }: Parts): void {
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
    const answer = { version, upMs, readOnly, status, brokers, groups: groups.map(summaryOf) };
    return context.json(faults.length === 0 ? answer : { ...answer, faults });
  });
  app.get('/v1/openapi.json', (context) => context.json(openApiDocument(options.version)));
  app.get('/v1/metadata', (context) => longAnswers.send(context, () => store.metadata(waitOf(context))));
  app.get('/v1/balance', async (context) => {
    const { value } = await store.query({ type: 'balance' }, waitOf(context));
    return context.json(value as object);
  });
}

// ------------------------------------------------------------ topics

function addTopicRoutes(app: App, { served: { cluster }, store, longAnswers }: Parts): void {
  const serve = (topic: TopicInfo): ServedTopic => withSettings(topic, cluster?.topicDefaults);
  app.get('/v1/topic-defaults', (context) => context.json(cluster?.topicDefaults ?? { settings: {} }));
  app.get('/v1/topics', (context) =>
    longAnswers.send(context, async () => (await store.listTopics(waitOf(context))).map(serve)),
  );
  app.post('/v1/topics', async (context) => {
    const { name, ...given } = context.var.body;
    const { partitions = 1, replicationFactor = 1 } = cluster?.topicDefaults ?? {};
    const spec = { partitions, replicationFactor, ...given } as NewTopic;
    return context.json(serve(await store.createTopic(name as string, spec, waitOf(context))), 201);
  });
  app.get('/v1/topics/:name', (context) => {
    const name = context.req.param('name');
    const wait = waitOf(context);
    return longAnswers.send(context, async () => {
      const [topic, partitions] = await Promise.all([store.getTopic(name, wait), store.listPartitions(name, wait)]);
      if (topic === undefined) throw topicNotFound(name);
      return { topic: serve(topic), partitions };
    });
  });
  app.delete('/v1/topics/:name', async (context) => {
    await store.deleteTopic(context.req.param('name'), waitOf(context));
    return context.body(null, 204);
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
  return new ClusterError('TopicNotFound', `there is no topic ${JSON.stringify(name)}`);
}

// ------------------------------------------------------------ partitions

type Reassignments = Parameters<MetadataStore['alterReassignments']>[0];
type Election = Parameters<MetadataStore['electLeaders']>;

function addPartitionRoutes(app: App, { store, longAnswers }: Parts): void {
  app.get('/v1/partitions', (context) => {
    const topic = context.req.query('topic');
    const wait = waitOf(context);
    return longAnswers.send(context, () => (topic === undefined ? listAll(store, wait) : listOf(store, topic, wait)));
  });
  app.post('/v1/partitions', async (context) => {
    const { partitions } = context.var.body;
    return context.json(await store.createPartitions(partitions as readonly NewPartition[], waitOf(context)), 201);
  });
  app.get('/v1/reassignments', (context) => longAnswers.send(context, () => store.listReassignments(waitOf(context))));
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

const BROKER_ID = 'the id of a broker';

function addBrokerRoutes(app: App, { served: { cluster }, store }: Parts): void {
  app.get('/v1/brokers', async (context) => {
    const brokers = await store.listBrokers(waitOf(context));
    return context.json(await Promise.all(brokers.map((broker) => describeBroker(cluster, broker))));
  });
  app.post('/v1/brokers', async (context) => {
    const broker = context.var.body;
    return context.json(await store.registerBroker(broker as unknown as NewBroker, waitOf(context)), 201);
  });
  app.get('/v1/brokers/:id', async (context) => {
    const id = readWhole(context.req.param('id'), BROKER_ID);
    return context.json(await describeBroker(cluster, await knownBroker(store, id)));
  });
  app.patch('/v1/brokers/:id', async (context) => {
    const id = readWhole(context.req.param('id'), BROKER_ID);
    return context.json(await store.updateBroker(id, context.var.body as BrokerChange, waitOf(context)));
  });
  app.delete('/v1/brokers/:id', async (context) => {
    await store.unregisterBroker(readWhole(context.req.param('id'), BROKER_ID), waitOf(context));
    return context.body(null, 204);
  });
  app.post('/v1/brokers/:id/drain', async (context) => {
    const id = readWhole(context.req.param('id'), BROKER_ID);
    return context.json(await store.updateBroker(id, { status: 'draining' }, waitOf(context)));
  });
}

async function knownBroker(store: MetadataStore, id: number): Promise<BrokerInfo> {
  const broker = await store.getBroker(id);
  if (broker === undefined) throw new ClusterError('BrokerNotFound', `there is no broker ${id}`);
  return broker;
}

// ------------------------------------------------------------ groups

/** In the description of a group. All of them have a path of their own. */
const SHOWN_REBALANCES = 5;

function addGroupRoutes(app: App, { served, store: { groups } }: Parts): void {
  app.get('/v1/groups', async (context) => context.json((await served.consumerGroups(waitOf(context))).map(summaryOf)));
  app.get('/v1/groups/:id', async (context) => {
    const id = context.req.param('id');
    const wait = waitOf(context);
    const [group, [found], rebalances] = await Promise.all([
      groups.describe(id, wait),
      served.consumerGroups({ ...wait, groupIds: [id] }),
      served.cluster?.rebalances(id, wait).catch(noneFrom),
    ]);
    if (group === undefined) throw new ClusterError('GroupNotFound', `there is no group ${JSON.stringify(id)}`);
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
    return context.body(null, 204);
  });
}

// ------------------------------------------------------------ nodes and links

const MEMBER_PATHS = ['/v1/log', '/v1/nodes', '/v1/nodes/*', '/v1/links', '/v1/links/*', '/v1/partition', '/v1/heal'];

/** Nodes and links. With etcd there are none, and each of these paths says so. */
function addMemberRoutes(app: App, { served: { cluster }, limits }: Parts): void {
  if (cluster !== null) {
    addNodeRoutes(app, cluster, limits);
    addLinkRoutes(app, cluster);
    return;
  }
  for (const path of MEMBER_PATHS) {
    app.all(path, () => {
      throw new Refusal('OtherEngine', 'this store keeps its log in etcd: manage the members with etcdctl');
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

function addNodeRoutes(app: App, cluster: Cluster, limits: ServiceLimits): void {
  const patience = { timeoutMs: limits.membershipMs };
  app.get('/v1/nodes', async (context) => context.json((await cluster.status()).nodes));
  app.post('/v1/nodes', async (context) => {
    const node = await cluster.addNode(patience);
    return context.json(await node.status(), 201);
  });
  app.delete('/v1/nodes/:id', async (context) => {
    await cluster.removeNode(readWhole(context.req.param('id'), 'the id of a node'), patience);
    return context.body(null, 204);
  });
  app.get('/v1/log', async (context) => context.json(await lastEntries(cluster, limits, context)));
  app.get('/v1/nodes/:id/dump', async (context) => {
    const state = readFlag(context, 'state') ?? true;
    return context.json(await nodeOf(cluster, context).dump({ state }));
  });
  app.post('/v1/nodes/:id/snapshot', async (context) => context.json(await nodeOf(cluster, context).takeSnapshot()));
  app.post('/v1/nodes/:id/transfer', async (context) => {
    const node = nodeOf(cluster, context);
    await cluster.transferLeadership(node.id);
    return context.json(await node.status());
  });
  for (const [name, action] of Object.entries(memberActions)) {
    app.post(`/v1/nodes/:id/${name}`, async (context) => {
      const node = nodeOf(cluster, context);
      await action(node, context.var.body);
      return context.json(await node.status());
    });
  }
}

const DEFAULT_ENTRIES = 20;

/** The same part of the log on every node. Null: the node does not answer. */
async function lastEntries(
  cluster: Cluster,
  { silenceMs: timeoutMs }: ServiceLimits,
  context: Context,
): Promise<{ node: number; entries: LogEntry[] | null }[]> {
  const { limit: count = `${DEFAULT_ENTRIES}`, before } = context.req.query();
  const nodes = (await cluster.status()).nodes;
  const running = nodes.filter(({ role }) => role !== 'stopped');
  const end = Math.max(...running.map(({ lastLogIndex }) => lastLogIndex), 0) + 1;
  const to = before === undefined ? end : Math.min(end, readWhole(before, 'before'));
  const limit = readWhole(count, 'limit');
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
function addRunningBrokerRoutes(app: App, { served: { cluster }, store }: Parts): void {
  for (const [name, action] of Object.entries(memberActions)) {
    app.post(`/v1/brokers/:id/${name}`, async (context) => {
      const id = readWhole(context.req.param('id'), BROKER_ID);
      if (cluster === null) throw new ClusterError('BrokerNotFound', 'brokers do not run with the engine etcd');
      await action(cluster.broker(id), context.var.body);
      return context.json(await describeBroker(cluster, await knownBroker(store, id)));
    });
  }
}

/** Throws `NodeNotFound`. */
function nodeOf(cluster: Cluster, context: Context): NodeHandle {
  return cluster.node(readWhole(context.req.param('id'), 'the id of a node'));
}

type LinkAction = (link: LinkHandle, body: Readonly<Record<string, unknown>>) => Promise<void>;

const linkActions: Readonly<Record<string, LinkAction>> = {
  cut: (link, { from }) => link.cut(direction(from)),
  faults: (link, { from, ...faults }) => link.setFaults(faults, direction(from)),
  heal: (link) => link.heal(),
};

function addLinkRoutes(app: App, cluster: Cluster): void {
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
  app.post('/v1/heal', async (context) => {
    await cluster.heal();
    return context.json((await cluster.status()).links);
  });
}

/** Throws `NodeNotFound`, or `InvalidArgument` if both ids are the same. */
function linkOf(cluster: Cluster, context: Context): LinkHandle {
  const [a, b] = ['a', 'b'].map((end) => readWhole(context.req.param(end), 'an end of a link'));
  return cluster.link(a as number, b as number);
}

function direction(from: unknown): { from?: number } {
  return from === undefined ? {} : { from: from as number };
}

// ------------------------------------------------------------ events

/** The event stream, with the requested topics and starting point. */
function addEventRoutes(app: App, { streams }: Parts): void {
  app.get('/v1/events', (context) => {
    if (context.req.method === 'HEAD') return context.body(null);
    streams.open(context.env.outgoing, { fromIndex: readFromIndex(context), topics: readTopics(context) });
    return RESPONSE_ALREADY_SENT;
  });
}

/** A client that reconnects uses its original URL, so its last received event counts instead. */
function readFromIndex(context: Context): number | null {
  const last = context.env.incoming.headers['last-event-id'];
  if (typeof last === 'string' && last !== '') return readWhole(last, 'Last-Event-ID');
  const from = context.req.query('fromIndex');
  return from === undefined ? null : readWhole(from, 'fromIndex');
}

function readTopics(context: Context): ReadonlySet<Topic> {
  const text = context.req.query('include');
  if (text === undefined) return new Set(topics.filter((topic) => topic !== 'picture'));
  const known: ReadonlySet<string> = new Set(topics);
  const names = text.split(',');
  if (!names.every((name) => known.has(name))) throw invalid(`include must be some of ${topics.join(',')}`);
  return new Set(names as Topic[]);
}

// ------------------------------------------------------------ the live page

/** Relative to dist/src/service. */
const PAGE_FOLDER = new URL('../../page/', import.meta.url);

const pageFiles: Readonly<Record<string, { readonly file: string; readonly type: string }>> = {
  '/': { file: 'index.html', type: 'text/html; charset=utf-8' },
  '/page.js': { file: 'page.js', type: 'text/javascript; charset=utf-8' },
  '/page.css': { file: 'page.css', type: 'text/css; charset=utf-8' },
  '/icon.svg': { file: 'icon.svg', type: 'image/svg+xml' },
};

export const PAGE_PATHS = Object.keys(pageFiles);

/**
 * The page may load only its own scripts, styles, images and addresses. No site may frame it, and its forms cannot be
 * submitted elsewhere.
 */
const pageHeaders = {
  'Content-Security-Policy':
    "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
};

/** Serves the live page: the files that the build made from `src/page`. They load nothing from other servers. */
function addPageRoutes(app: App): void {
  for (const [path, { file, type }] of Object.entries(pageFiles)) {
    app.get(path, async (context) =>
      context.body(await readPageFile(file), 200, { ...pageHeaders, 'Content-Type': type }),
    );
  }
}

async function readPageFile(file: string): Promise<string> {
  try {
    return await readFile(new URL(file, PAGE_FOLDER), 'utf8');
  } catch {
    throw new Refusal('NotFound', 'the live page is not built: npm run build');
  }
}
