/** The order in which requests of one client begin, and what happens to a client that does not read its answers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { ClientConnection } from '../../../../src/kafka/broker/connection/connection.ts';
import { MalformedMessage } from '../../../../src/kafka/protocol/bytes.ts';

const test = suite('client connection');

/** The key of Produce. */
const WRITE = '\0\0';

function frameOf(text: string): Uint8Array {
  const frame = Buffer.alloc(4 + text.length);
  frame.writeInt32BE(text.length);
  frame.write(text, 4);
  return frame;
}

function createScenario() {
  const begun: string[] = [];
  const sent: string[] = [];
  const refused: string[] = [];
  const answers: (() => void)[] = [];
  const takings: (() => void)[] = [];
  let isReading = true;
  const connection = new ClientConnection(
    {
      send(chunks, taken) {
        sent.push(Buffer.concat(chunks).toString());
        takings.push(taken);
      },
      pause: () => (isReading = false),
      resume: () => (isReading = true),
      refuse: (reason) => refused.push(reason),
      later: (work) => {
        work();
      },
    },
    (frame, answer) => {
      const text = Buffer.from(frame).toString();
      if (text.endsWith('noise')) throw new MalformedMessage(text);
      begun.push(text);
      answers.push(() => {
        answer([Buffer.from(`answer to ${text}`)]);
      });
      return text.startsWith(WRITE);
    },
  );
  return {
    connection,
    begun,
    sent,
    refused,
    answer: (index = 0) => must(answers.splice(index, 1)[0], 'a request')(),
    take: () => must(takings.shift(), 'an answer')(),
    isReading: () => isReading,
  };
}

test('a request begins once the client has taken the answer to the one before', () => {
  const { connection, begun, sent, answer, take } = createScenario();
  connection.receive(Buffer.concat(['a', 'b', 'c'].map(frameOf)));
  assert.equal(begun, ['a']);
  answer();
  assert.equal([begun, sent], [['a'], ['answer to a']], 'it has not taken the answer');
  take();
  assert.equal(begun, ['a', 'b']);
  answer();
  take();
  answer();
  take();
  assert.equal(sent, ['answer to a', 'answer to b', 'answer to c']);
});

test('the broker stops reading from a client that takes no answers, until it takes them', () => {
  const { connection, begun, sent, answer, take, isReading } = createScenario();
  const request = frameOf('x'.repeat(100_000));
  connection.receive(request);
  answer();
  let received = 0;
  for (; isReading(); received += 1) connection.receive(request);
  assert.ok(received * request.length < 1.2 * 1024 * 1024, `${received} requests are held`);
  assert.equal([begun.length, sent.length], [1, 1]);
  for (let taken = 0; taken < received; taken += 1) {
    take();
    answer();
  }
  assert.equal([begun.length, sent.length, isReading()], [received + 1, received + 1, true]);
});

test('a request that no Kafka client sends ends the connection', () => {
  const { connection, begun, refused } = createScenario();
  connection.receive(frameOf('noise'));
  assert.equal([begun, refused], [[], ['noise']]);
});

test('writes that wait together begin together, and their responses keep the order', () => {
  const { connection, begun, sent, answer, take } = createScenario();
  const [a = '', b = '', c = '', late = ''] = ['a', 'b', 'c', 'late'].map((name) => WRITE + name);
  connection.receive(Buffer.concat([a, b, c].map(frameOf)));
  connection.receive(frameOf(late));
  assert.equal(begun, [a, b, c]);
  answer(1);
  assert.equal(sent, []);
  answer();
  take();
  assert.equal([sent, begun.length], [[`answer to ${a}answer to ${b}`], 3]);
  answer();
  take();
  assert.equal([sent.at(-1), begun.at(-1)], [`answer to ${c}`, late]);
});

test('another request waits for the writes before it, and so does the seventeenth write', () => {
  const mixed = createScenario();
  mixed.connection.receive(Buffer.concat([WRITE, 'read', WRITE].map(frameOf)));
  assert.equal(mixed.begun, [WRITE]);
  const many = createScenario();
  many.connection.receive(Buffer.concat(Array.from({ length: 20 }, () => frameOf(WRITE))));
  assert.is(many.begun.length, 16);
});

test('a malformed write ends the connection only after the response to the one before', () => {
  const { connection, begun, sent, refused, answer, take } = createScenario();
  connection.receive(Buffer.concat([WRITE, `${WRITE}noise`, WRITE].map(frameOf)));
  assert.equal(refused, []);
  answer();
  take();
  assert.equal([begun, sent, refused], [[WRITE], [`answer to ${WRITE}`], [`${WRITE}noise`]]);
});

test.run();
