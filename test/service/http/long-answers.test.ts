/** Answers that grow with the cluster: their text, and the cost of a client that requests them and reads nothing. */
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { jsonPieces, LongResponses } from '../../../src/service/http/long-responses.ts';
import type { Context } from '../../../src/service/http/web.ts';
import { eventually, withDeadline } from '../../support/deadline.ts';

const test = suite('long answers of the service');

/** A socket that accepts little data until it is read. */
function client(): { context: Context; socket: PassThrough } {
  const socket = Object.assign(new PassThrough({ highWaterMark: 1 }), { writeHead: () => undefined });
  return { context: { env: { outgoing: socket } } as unknown as Context, socket };
}

test('the text equals that of JSON.stringify, in pieces', () => {
  const many = Array.from({ length: 2_001 }, (_, id) => ({ id, name: `"${id}` }));
  const record = Object.fromEntries(many.map((each) => [`k${each.id}`, each]));
  for (const value of [[], {}, many, { a: {}, b: [], many, record, version: 7, none: null }]) {
    const pieces = [...jsonPieces(value)];
    assert.is(pieces.join(''), JSON.stringify(value));
  }
  assert.is([...jsonPieces(Array.from({ length: 7 }, () => 'x'.repeat(100_000)))].length, 3);
});

test('a client that reads nothing is disconnected, and the number of open answers is limited', async () => {
  const answers = new LongResponses({ longAnswers: 2, drainMs: 100 });
  let held = 0;
  const read = (): Promise<object> => {
    held += 1;
    return Promise.resolve(['an answer']);
  };
  const idle = Array.from({ length: 5 }, client);
  const sent = idle.map(({ context }) => answers.send(context, read));
  await eventually(() => held === 2, 'two answers are read');
  const reader = client();
  const last = answers.send(reader.context, read);
  assert.is(held, 2, 'the others wait');
  assert.is(await withDeadline('its answer', 10_000, text(reader.socket)), '["an answer"]');
  await withDeadline('the end of all', 10_000, Promise.all([...sent, last]));
  assert.is(held, 6);
  assert.equal(
    idle.map(({ socket }) => socket.destroyed),
    idle.map(() => true),
  );
});

test('a failed read makes room for others', async () => {
  const answers = new LongResponses({ longAnswers: 1, drainMs: 100 });
  const failed = answers.send(client().context, () => Promise.reject(new Error('no leader')));
  const { context, socket } = client();
  const next = answers.send(context, () => Promise.resolve({}));
  const error = await failed.catch(String);
  assert.is(error, 'Error: no leader');
  assert.is(await text(socket), '{}');
  await next;
});

test.run();
