/** `conclave topic produce`: writes the lines of stdin to a topic, as soon as they arrive. */
import { addAbortSignal } from 'node:stream';
import { asSentence, counted } from '../../base/text/words.ts';
import { done, type VerbResult } from './verb-result.ts';
import { CommandError, remark } from '../errors.ts';
import { messagesIn, type LineForm, type Posted } from './message-lines.ts';
import { segment, type Remote } from './remote.ts';
import type { Terminal } from '../output/terminal.ts';

export interface Production extends LineForm {
  readonly topic: string;
  readonly printsJson: boolean;
  readonly partitioner?: string;
  readonly messageType?: string;
}

const MAX_REQUEST_BYTES = 512 * 1024;

export async function produce(remote: Remote, production: Production, terminal: Terminal): Promise<VerbResult | null> {
  const { topic, partitioner, printsJson } = production;
  const { subject, keySubject, messageType } = production;
  const options = { partitioner, subject, keySubject, messageType };
  const post = async (messages: readonly Posted[]): Promise<object[]> =>
    (await remote.send('POST', `/topics/${segment(topic)}/messages`, { messages, ...options })) as object[];
  // Check the connection first, so that nobody types lines for a cluster that is not running.
  await post([]);
  if (process.stdin.isTTY) remark(terminal.stderr, 'each line that you type becomes a message; Ctrl-D ends');
  const stdin = addAbortSignal(terminal.interrupt, process.stdin);
  let written = 0;
  try {
    for await (const read of messagesIn(stdin, production, (text) => remark(terminal.stderr, text))) {
      for (const messages of inRequests(read)) {
        const places = await post(messages);
        written += places.length;
        if (printsJson) terminal.stdout.write(places.map((place) => `${JSON.stringify(place)}\n`).join(''));
      }
    }
  } catch (error) {
    if (!(error instanceof CommandError) || written === 0) throw error;
    throw new CommandError(
      `${asSentence(error.message)} Before that, ${counted(written, 'message', 'was')} written.`,
      error.exitCode,
    );
  }
  return printsJson ? null : done(null, `${counted(written, 'message')} written to topic ${topic}`);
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
