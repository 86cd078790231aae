/** The routes of topics and partitions, and of Kafka's metadata as a whole. */
import {
  ClusterError,
  effectiveSettingsOf,
  type BrowsedTopic,
  type BrowsePage,
  type ConfigChange,
  type MetadataStore,
  type NewPartition,
  type NewTopic,
  type PartitionInfo,
  type TopicInfo,
  type Wait,
} from '../../index.ts';
import { isObject } from '../../base/input/objects.ts';
import { readFlag, waitOf } from '../requests/body.ts';
import { errorBody, invalid } from '../requests/error-response.ts';
import { withSettings, type ServedSetting, type ServedTopic } from '../results/served-topics.ts';
import type { Parts } from '../parts.ts';
import type { RouteTable } from '../requests/route-table.ts';
import { MAX_ROWS } from './browse-routes.ts';

export function addMetadataRoutes(app: RouteTable, { store }: Parts): void {
  app.get('/v1/metadata', (context) => context.longJson(() => store.metadata(waitOf(context))));
  app.get('/v1/balance', async (context) => {
    const { value } = await store.query({ type: 'balance' }, waitOf(context));
    return context.json(value as object);
  });
}

export function addTopicRoutes(app: RouteTable, { served: { cluster }, store, limits }: Parts): void {
  const serve = (topic: TopicInfo): ServedTopic => withSettings(topic, cluster?.topicDefaults);
  app.get('/v1/topic-defaults', (context) => context.json(cluster?.topicDefaults ?? { settings: {} }));
  app.get('/v1/topics', (context) =>
    context.longJson(async () => (await store.listTopics(waitOf(context))).map(serve)),
  );
  const create = (
    { name, numPartitions, ...given }: Readonly<Record<string, unknown>>,
    wait: Wait,
  ): Promise<TopicInfo> => {
    const { partitions = 1, replicationFactor = 1 } = cluster?.topicDefaults ?? {};
    // Any other value, such as Kafka's -1, leaves the default in force.
    const hasCount = Number.isInteger(numPartitions) && Number(numPartitions) > 0;
    const spec = { ...(hasCount ? { numPartitions } : { partitions }), replicationFactor, ...given } as NewTopic;
    return store.createTopic(name as string, spec, wait);
  };
  app.post('/v1/topics', async (context) => context.json(serve(await create(context.var.body, waitOf(context))), 201));
  app.post('/v1/topic-batches', async (context) => {
    const { topics } = context.var.body;
    if (!Array.isArray(topics) || topics.length > limits.topicsPerBatch || !topics.every(isObject))
      throw invalid(`topics must be an array of at most ${limits.topicsPerBatch} objects.`);
    const wait = waitOf(context);
    const results = topics.map(async (topic) => ({
      name: topic['name'],
      ...(await create(topic, wait).then(() => null, errorBody)),
    }));
    return context.json(await Promise.all(results));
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

type Reassignments = Parameters<MetadataStore['alterReassignments']>[0];
type Election = Parameters<MetadataStore['electLeaders']>;

export function addPartitionRoutes(app: RouteTable, { store }: Parts): void {
  app.get('/v1/partitions', (context) => {
    const topic = context.req.query('topic');
    const wait = waitOf(context);
    if (readFlag(context, 'onlyProblems') !== true)
      return context.longJson(() => (topic === undefined ? listAll(store, wait) : listOf(store, topic, wait)));
    return context.longJson(async () => {
      const partitions = await (topic === undefined ? listSuspects(store, wait) : listOf(store, topic, wait));
      return partitions.filter(hasProblem);
    });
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

function hasProblem({ leader, isr, replicas, addingReplicas = [] }: PartitionInfo): boolean {
  return leader === 0 || isr.length < replicas.length - addingReplicas.length;
}

/** Includes the partitions of every topic with a problem. Further pages could skip a topic, while others recover. */
async function listSuspects(store: MetadataStore, wait: Wait): Promise<PartitionInfo[]> {
  const { value } = await store.query({ type: 'browse', of: 'topics', onlyProblems: true, limit: MAX_ROWS }, wait);
  const { rows, total } = value as BrowsePage<BrowsedTopic>;
  if (rows.length < total) return listAll(store, wait);
  return (await Promise.all(rows.map(({ name }) => store.listPartitions(name, wait)))).flat();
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
