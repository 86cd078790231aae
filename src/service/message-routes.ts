/** The routes that read and write the messages of a topic. */
import type { MessageOptions, TopicHandle } from '../index.js';
import { longWaitOf, readWhole, waitOf } from './body.js';
import { withBrokers } from './brokers.js';
import { invalid } from './error-response.js';
import type { ServiceLimits } from './limits.js';
import type { Parts } from './parts.js';
import { readBase64, readPosted } from './posted-messages.js';
import { serveMessages, withJson } from './served-messages.js';
import type { App, Context } from './web.js';

const DEFAULT_COUNT = 50;

export function addMessageRoutes(app: App, { served: { cluster }, limits }: Parts): void {
  const topicOf = (context: Context): TopicHandle => withBrokers(cluster).topic(context.req.param('name') ?? '');
  app.get('/v1/topics/:name/messages', async (context) => {
    const selection = withCount(readSelection(context), limits);
    const [topic, options, as] = [topicOf(context), { ...longWaitOf(context), ...selection }, context.req.query('as')];
    if (as !== undefined && as !== 'schema') throw invalid('as must be schema');
    const found =
      as === undefined || cluster?.schemaRegistryUrl === undefined
        ? await topic.messages({ ...options, as: 'bytes' })
        : (await topic.messages({ ...options, as })).map(withJson);
    return context.json(serveMessages(found, limits.messagesBytes));
  });
  app.post('/v1/topics/:name/messages', async (context) => {
    const { messages, ...options } = context.var.body;
    if (messages === undefined) throw invalid('the body must be like {"messages":[{"key":"a","value":"first"}]}');
    const list: unknown[] = Array.isArray(messages) ? messages : [messages];
    const sent = topicOf(context).send(
      list.map((message) => readPosted(message, options)),
      { ...options, ...waitOf(context) },
    );
    return context.json(await sent, 201);
  });
  app.post('/v1/topics/:name/trace', async (context) => {
    const { partitioner, subject, version, messageType, keySubject, ...message } = context.var.body;
    const options = { partitioner, subject, version, messageType, keySubject };
    const traced = topicOf(context).trace(readPosted(message, options), { ...(options as object), ...waitOf(context) });
    return context.json(await traced, 201);
  });
  app.get('/v1/topics/:name/offsets', async (context) => context.json(await topicOf(context).offsets(waitOf(context))));
}

function readSelection(context: Context): MessageOptions {
  const selection: MessageOptions = {};
  for (const name of ['partition', 'offset', 'time', 'limit', 'last', 'atLeast'] as const) {
    const text = context.req.query(name);
    if (text !== undefined) selection[name] = readWhole(text, name);
  }
  const { key, keyBase64, contains } = context.req.query();
  if (contains !== undefined) selection.contains = contains;
  if (key !== undefined && keyBase64 !== undefined) throw invalid('use either key or keyBase64');
  if (key !== undefined) selection.key = key;
  // A plus sign that the client has not encoded arrives as a blank.
  if (keyBase64 !== undefined) selection.key = readBase64(keyBase64.replaceAll(' ', '+'), 'keyBase64');
  return selection;
}

/** Without a count: as many as allowed after a wait, the first ones from an offset or a time on, or else the newest. */
function withCount(selection: MessageOptions, { messages: most }: ServiceLimits): MessageOptions {
  const { limit, last, atLeast, offset, time } = selection;
  if (Math.max(limit ?? 0, last ?? 0, atLeast ?? 0) > most)
    throw invalid(`limit, last and atLeast are at most ${most}`);
  if (limit !== undefined || last !== undefined) return selection;
  if (atLeast !== undefined) return { ...selection, limit: most };
  return { ...selection, [offset === undefined && time === undefined ? 'last' : 'limit']: DEFAULT_COUNT };
}
