/** `conclave topic produce`: writes the lines of stdin to a topic, as soon as they arrive. */
import { isUtf8 } from 'node:buffer';
import { addAbortSignal } from 'node:stream';
import { parseMessages } from '../../exact-json.js';
import { done, type Answer } from './answer.js';
import { CommandError, remark, usageError } from '../errors.js';
import type { Delimiters } from './message-formats.js';
import { segment, type Remote } from './remote.js';
import { plural } from '../output/tables.js';
import type { Terminal } from '../output/terminal.js';

export interface Production extends Delimiters {
  readonly topic: string;
  /** Each line is a message in the form of the HTTP service. */
  readonly readsJson: boolean;
  readonly printsJson: boolean;
  readonly key?: string;
  readonly header: readonly (readonly [string, string | null])[];
  readonly partition?: number;
  readonly partitioner?: string;
  readonly tombstone?: true;
  readonly subject?: string;
  readonly keySubject?: string;
  readonly messageType?: string;
}

type Posted = Readonly<Record<string, unknown>>;

const MAX_REQUEST_BYTES = 512 * 1024;
/** In Base64 this still fits into a request. */
const MAX_LINE_BYTES = 5 * 1024 * 1024;

export async function produce(remote: Remote, production: Production, terminal: Terminal): Promise<Answer | null> {
  const { topic, partitioner, printsJson, delimiter = Buffer.from('\n') } = production;
  const { subject, keySubject, messageType } = production;
  const options = { partitioner, subject, keySubject, messageType };
  const post = async (messages: readonly Posted[]): Promise<object[]> =>
    (await remote.send('POST', `/topics/${segment(topic)}/messages`, { messages, ...options })) as object[];
  // Nobody should type lines for a cluster that does not run.
  await post([]);
  if (process.stdin.isTTY) remark(terminal.stderr, 'each line that you type becomes a message; Ctrl-D ends');
  const readLine = createLineReader(production);
  let written = 0;
  try {
    for await (const lines of linesOf(addAbortSignal(terminal.interrupt, process.stdin), delimiter)) {
      for (const messages of inRequests(lines.flatMap(readLine))) {
        const places = await post(messages);
        written += places.length;
        if (printsJson) terminal.stdout.write(places.map((place) => `${JSON.stringify(place)}\n`).join(''));
      }
    }
  } catch (error) {
    if (!(error instanceof CommandError) || written === 0) throw error;
    throw new CommandError(`${error.message}; before that, ${plural(written, 'message')} written`, error.exitCode);
  }
  return printsJson ? null : done(null, `${plural(written, 'message')} written to topic ${topic}`);
}

/** Yields the lines that each chunk completes. The last line needs no delimiter. */
async function* linesOf(input: AsyncIterable<Buffer>, delimiter: Buffer): AsyncGenerator<Buffer[], void, void> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of input) {
    rest = Buffer.concat([rest, chunk]);
    const lines: Buffer[] = [];
    for (let end = rest.indexOf(delimiter); end !== -1; end = rest.indexOf(delimiter)) {
      lines.push(rest.subarray(0, end));
      rest = rest.subarray(end + delimiter.length);
    }
    yield lines;
    if (rest.length > MAX_LINE_BYTES) throw usageError(`a line has more than ${MAX_LINE_BYTES} bytes`);
  }
  if (rest.length > 0) yield [rest];
}

function* inRequests(messages: readonly Posted[]): Generator<Posted[], void, void> {
  const request: Posted[] = [];
  let bytes = 0;
  for (const message of messages) {
    const size = Buffer.byteLength(JSON.stringify(message));
    if (request.length > 0 && bytes + size > MAX_REQUEST_BYTES) {
      yield request.splice(0);
      bytes = 0;
    }
    request.push(message);
    bytes += size;
  }
  if (request.length > 0) yield request;
}

/** The returned function gives the message of a line, if it has one. The line itself wins over the options. */
function createLineReader(production: Production): (line: Buffer) => Posted[] {
  const headers = new Map<string, (string | null)[]>();
  for (const [name, value] of production.header) headers.set(name, [...(headers.get(name) ?? []), value]);
  let number = 0;
  return (line) => {
    number += 1;
    const own = production.readsJson ? readJson(line, number) : readDelimited(line, production);
    if (own === null) return [];
    const hasOwnKey = (own['key'] ?? own['keyBase64'] ?? null) !== null;
    const key = hasOwnKey ? own['key'] : production.key;
    // Messages without a key stay together, as with other producers, and so they keep their order.
    const partition = production.partition ?? (hasOwnKey || key !== undefined ? undefined : 0);
    const all = headers.size === 0 ? {} : { headers: { ...Object.fromEntries(headers), ...(own['headers'] ?? {}) } };
    return [{ partition, ...own, key, ...all }];
  };
}

function readDelimited(line: Buffer, { keyDelimiter, tombstone }: Production): Posted {
  const field = (bytes: Buffer, name: string, encodedName: string): Posted => {
    if (bytes.length === 0 && tombstone === true) return { [name]: null };
    return { [encodedName]: bytes.toString('base64') };
  };
  const end = keyDelimiter === undefined ? -1 : line.indexOf(keyDelimiter);
  if (keyDelimiter === undefined || end === -1) return field(line, 'value', 'base64');
  const value = line.subarray(end + keyDelimiter.length);
  return { ...field(line.subarray(0, end), 'key', 'keyBase64'), ...field(value, 'value', 'base64') };
}

/** Null: the line is blank. */
function readJson(line: Buffer, number: number): Posted | null {
  const text = new TextDecoder().decode(line).trim();
  if (text === '') return null;
  try {
    if (isUtf8(line) && text.startsWith('{')) {
      const { topic: _topic, ...message } = parseMessages(text) as Posted;
      return message;
    }
  } catch {
    // The message below says what is expected.
  }
  throw usageError(`line ${number} must be a message in JSON, such as {"key":"a","value":"first"}`);
}
