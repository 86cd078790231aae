/** The routes that read and write the messages of a topic. */
import { isUtf8 } from 'node:buffer';
import { asJsonText } from '../../base/text/exact-json.ts';
import type { MessagePage, NewMessage, PageOptions, TopicHandle } from '../../index.ts';
import { parseJson } from '../../base/input/json.ts';
import { isObject } from '../../base/input/objects.ts';
import { longWaitOf, readFlag, readInteger, waitOf } from '../requests/body.ts';
import { withBrokers } from '../results/brokers.ts';
import { invalid } from '../requests/error-response.ts';
import type { ServiceLimits } from '../limits.ts';
import { linkNext } from '../requests/next-link.ts';
import type { Parts } from '../parts.ts';
import { serveMessages, withJson } from '../results/served-messages.ts';
import { wholeMessage } from '../results/whole-messages.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';

const DEFAULT_COUNT = 50;
/** The most partitions to list in a header, since clients limit header size. */
const MAX_NAMED = 500;

export function addMessageRoutes(app: RouteTable, { served: { cluster }, limits }: Parts): void {
  const topicOf = (context: Context): TopicHandle => withBrokers(cluster).topic(context.req.param('name'));
  app.get('/v1/topics/:name/messages', async (context) => {
    const selection = withCount(readSelection(context), limits);
    const topic = topicOf(context);
    const options = { ...longWaitOf(context), ...selection };
    const as = context.req.query('as');
    if (as !== undefined && as !== 'schema') throw invalid('The query parameter "as" must be "schema".');
    const isDecoded = as !== undefined && cluster?.schemaRegistryUrl !== undefined;
    const page = await topic.page<Uint8Array | null>({ ...options, as: isDecoded ? 'schema' : 'bytes' });
    describeTopic(context, page);
    if (page.next !== null) {
      const count = selection.last === undefined ? { limit: String(selection.limit) } : { last: `${selection.last}` };
      linkNext(context, { ...count, atLeast: null, cursor: page.next });
    }
    return context.json(serveMessages(isDecoded ? page.messages.map(withJson) : page.messages, limits.messagesBytes));
  });
  app.post('/v1/topics/:name/read', async (context) => {
    const { key, as = 'text', ...selection } = context.var.body;
    // The library refuses a form that it does not know. The caller parses JSON itself.
    const form = (as === 'text' || as === 'json' ? 'bytes' : as) as 'schema';
    const options = { ...selection, ...(key !== undefined && { key: readBase64(key, 'key') }), as: form };
    const messages = await topicOf(context).messages({ ...options, ...longWaitOf(context) });
    return context.longJson(() => Promise.resolve(messages.map(wholeMessage)));
  });
  app.post('/v1/topics/:name/messages', async (context) => {
    const { messages, ...options } = context.var.body;
    if (messages === undefined)
      throw invalid('The body must have the form {"messages":[{"key":"a","value":"first"}]}.');
    const list: unknown[] = Array.isArray(messages) ? messages : [messages];
    const sent = topicOf(context).send(
      list.map((message) => readPosted(message, options)),
      { ...options, ...waitOf(context) },
    );
    return context.json(await sent, 201);
  });
  app.post('/v1/topics/:name/trace', async (context) => {
    const { partitioner, mustExist, subject, version, messageType, keySubject, ...message } = context.var.body;
    const options = { partitioner, mustExist, subject, version, messageType, keySubject };
    const traced = topicOf(context).trace(readPosted(message, options), { ...(options as object), ...waitOf(context) });
    return context.json(await traced, 201);
  });
  app.get('/v1/topics/:name/offsets', async (context) => {
    const partial = readFlag(context, 'partial') ?? false;
    const found = await topicOf(context).describeOffsets({ ...waitOf(context), partial });
    describeTopic(context, found);
    return context.json(found.partitions);
  });
}

function describeTopic(
  context: Context,
  { topicId, withoutLeader }: Pick<MessagePage, 'topicId' | 'withoutLeader'>,
): void {
  context.header('Conclave-Topic-Id', topicId);
  if (withoutLeader.length > 0) context.header('Conclave-Without-Leader', withoutLeader.slice(0, MAX_NAMED).join());
}

function readSelection(context: Context): PageOptions {
  const selection: PageOptions = { partial: readFlag(context, 'partial') ?? false };
  for (const name of ['partition', 'offset', 'time', 'limit', 'last', 'atLeast'] as const) {
    const text = context.req.query(name);
    if (text !== undefined) selection[name] = readInteger(text, name);
  }
  const { key, keyBase64, contains, cursor, after } = context.req.query();
  if (readFlag(context, 'asShown') === true) selection.asShown = true;
  if (after !== undefined) selection.after = after;
  if (cursor !== undefined) selection.cursor = cursor;
  if (contains !== undefined) selection.contains = contains;
  if (key !== undefined && keyBase64 !== undefined) throw invalid('Specify either key or keyBase64, not both.');
  if (key !== undefined) selection.key = key;
  // A plus sign that the client has not encoded arrives as a blank.
  if (keyBase64 !== undefined) selection.key = readBase64(keyBase64.replaceAll(' ', '+'), 'keyBase64');
  return selection;
}

/**
 * Applies the default count: the maximum after a wait, the first messages from an offset or a time, or else the newest.
 */
function withCount(selection: PageOptions, { messages: most }: ServiceLimits): PageOptions {
  const { limit, last, atLeast, offset, time } = selection;
  if (Math.max(limit ?? 0, last ?? 0, atLeast ?? 0) > most)
    throw invalid(`limit, last and atLeast must be at most ${most}.`);
  if (limit !== undefined || last !== undefined) return selection;
  if (atLeast !== undefined) return { ...selection, limit: most };
  return { ...selection, [offset === undefined && time === undefined ? 'last' : 'limit']: DEFAULT_COUNT };
}

/** Derived fields that a message has when it was read. */
const DERIVED = ['valueBytes', 'decoded', 'decodedKey', 'undecodable', 'undecodableKey'];

/**
 * Also accepts messages in the form of the responses. A key or value that gets a schema is JSON. The cluster checks all
 * fields.
 */
function readPosted(given: unknown, { subject, keySubject }: Readonly<Record<string, unknown>>): NewMessage {
  const message = withBytes(typeof given === 'string' ? { value: given } : given);
  if (!isObject(message)) return message as NewMessage;
  if (subject !== undefined) message['value'] = readData(message['value']);
  if (keySubject !== undefined) message['key'] = readData(message['key']);
  return message as unknown as NewMessage;
}

/** Text that is not JSON is taken as a string. */
function readData(field: unknown): unknown {
  const text = Buffer.isBuffer(field) && isUtf8(field) ? field.toString() : field;
  if (typeof text !== 'string') return text;
  const value = parseJson(text);
  if (value === undefined) return text;
  return value === null ? null : asJsonText(text);
}

/** Decodes the Base64 fields. */
function withBytes(given: unknown): unknown {
  if (!isObject(given)) return given;
  const { base64, keyBase64, headersBase64, cut, ...rest } = given;
  const message = Object.fromEntries(Object.entries(rest).filter(([name]) => !DERIVED.includes(name)));
  if (cut === true)
    throw invalid('The message was truncated when it was read. Read it alone, with limit=1, to get all of it.');
  if (isGiven(base64)) message['value'] = readBytes(base64, message['value'], ['base64', 'value']);
  if (isGiven(keyBase64)) message['key'] = readBytes(keyBase64, message['key'], ['keyBase64', 'key']);
  if (isGiven(headersBase64)) message['headers'] = readHeaders(headersBase64, message['headers'] ?? {});
  return message;
}

/** Many languages write null for a field that was not set. */
function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function readHeaders(encoded: unknown, headers: unknown): object {
  if (!isObject(encoded) || !isObject(headers)) throw invalid('headers and headersBase64 must be objects.');
  const all = new Map(Object.entries(headers));
  for (const [name, values] of Object.entries(encoded)) {
    const texts = [all.get(name)].flat();
    const read = (value: unknown, at: number): Buffer | null =>
      value === null ? null : readBytes(value, texts[at], ['headersBase64', 'headers']);
    all.set(name, [values].flat().map(read));
  }
  return Object.fromEntries(all);
}

/** `text` may accompany the bytes, as in a message that was read, but must match them. */
function readBytes(encoded: unknown, text: unknown, [name, textName]: readonly [string, string]): Buffer {
  const bytes = readBase64(encoded, name);
  if (isGiven(text) && text !== bytes.toString())
    throw invalid(`${name} and ${textName} differ. Specify only one of them.`);
  return bytes;
}

/** Also accepts the URL alphabet, and missing padding. `Buffer.from` alone would skip invalid characters. */
function readBase64(encoded: unknown, name: string): Buffer {
  if (typeof encoded === 'string') {
    const bytes = Buffer.from(encoded, 'base64');
    const plain = encoded.replace(/\r?\n/g, '').replace(/={1,2}$/, '');
    if (plain.replaceAll('+', '-').replaceAll('/', '_') === bytes.toString('base64url')) return bytes;
  }
  throw invalid(`${name} must be bytes in Base64.`);
}
