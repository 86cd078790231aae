/** When a store answers its reads: once their index is applied, and once there is an answer. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { StoreToHost } from '../../../src/consensus/ports/messages.ts';
import { INDEX_REQUEST } from '../../../src/consensus/engine.ts';
import { ReadQueue } from '../../../src/consensus/state-machine/read-queue.ts';
import type { HostedStateMachine } from '../../../src/consensus/state-machine/state-machine.ts';
import { NotYet } from '../../../src/consensus/state-machine/state-machine.ts';

const test = suite('read queue');

/** Answers a key with its value; one without a value has no answer yet. */
function createScenario() {
  const values = new Map<string, string>();
  let changed = new Set<string>();
  let index = 0;
  const asked: unknown[] = [];
  const posted: StoreToHost[] = [];
  const machine: Pick<HostedStateMachine, 'query' | 'changedKeys'> = {
    changedKeys: () => changed,
    query(key) {
      asked.push(key);
      if (key === 'bad') throw new Error('no such thing');
      return values.get(String(key)) ?? new NotYet(String(key));
    },
  };
  /** Null while no controller can accept requests. */
  let control: ((request: unknown) => unknown) | null = null;
  const readQueue = new ReadQueue({
    machine,
    answerControl: (request) => control?.(request),
    appliedIndex: () => index,
    post: (message) => posted.push(message),
  });
  return {
    readQueue,
    taken: <Kept>(list: Kept[]) => list.splice(0),
    asked,
    posted,
    set: (key: string, value: string) => values.set(key, value),
    takeControl: (answer: (request: unknown) => unknown): void => {
      control = answer;
    },
    /** Applies a batch that changes these keys. */
    apply: (...keys: string[]): void => {
      index += 1;
      changed = new Set(keys);
      readQueue.applied();
    },
  };
}

const answered = (batch: number, index: number, values: unknown[], parked: number[] = []) => {
  return { kind: 'readAnswers', batch, index, values, errors: [], parked };
};

test('a batch waits until its index is applied', () => {
  const { readQueue: desk, posted, set, apply } = createScenario();
  set('a', '1');
  desk.wait(2, { id: 7, requests: ['a'] });
  apply();
  assert.equal(posted, []);
  apply();
  assert.equal(posted, [answered(7, 2, ['1'])]);
  desk.wait(1, { id: 8, requests: ['a'] });
  assert.equal(posted.slice(1), [answered(8, 2, ['1'])]);
});

test('a read without an answer is tried again only when the data that it waits for have changed', () => {
  const { readQueue: desk, asked, posted, set, apply, taken } = createScenario();
  set('b', '2');
  desk.answerLocal({ id: 7, requests: ['a', 'b', 'c'] });
  assert.equal(taken(posted), [answered(7, 0, [undefined, '2', undefined], [0, 2])]);
  taken(asked);
  apply();
  apply('b');
  assert.equal(taken(asked), []);
  apply('a');
  assert.equal(taken(asked), ['a']);
  assert.equal(taken(posted), [], 'it has none yet');
  set('a', '1');
  set('c', '3');
  apply('a', 'c');
  const answers = [
    { batch: 7, position: 0, value: '1' },
    { batch: 7, position: 2, value: '3' },
  ];
  assert.equal(taken(posted), [{ kind: 'parkedAnswers', index: 4, answers }]);
  apply('a', 'c');
  assert.equal(taken(posted), [], 'an answer is given once');
});

test('forgotten reads get no answer', () => {
  const { readQueue: desk, asked, posted, set, apply, taken } = createScenario();
  desk.answerLocal({ id: 7, requests: ['a', 'a'] });
  desk.forget([
    { batch: 7, position: 0 },
    { batch: 9, position: 0 },
  ]);
  set('a', '1');
  taken(posted);
  taken(asked);
  apply('a');
  assert.equal(asked, ['a']);
  assert.equal(posted, [{ kind: 'parkedAnswers', index: 1, answers: [{ batch: 7, position: 1, value: '1' }] }]);
});

test('a restored state may answer all of them', () => {
  const { readQueue: desk, posted, set, taken } = createScenario();
  desk.answerLocal({ id: 7, requests: ['a', 'b'] });
  set('b', '2');
  taken(posted);
  desk.retryParked();
  assert.equal(posted, [{ kind: 'parkedAnswers', index: 0, answers: [{ batch: 7, position: 1, value: '2' }] }]);
});

test('a query that throws fails without the others', () => {
  const { readQueue: desk, posted, set } = createScenario();
  set('a', '1');
  desk.answerLocal({ id: 7, requests: ['bad', 'a'] });
  const error = { code: 'InvalidArgument', message: 'The query failed: no such thing' };
  assert.equal(posted, [{ ...answered(7, 0, [undefined, '1']), errors: [{ position: 0, error }] }]);
});

test('after the store has stopped, no read is answered', () => {
  const { readQueue: desk, posted, set, apply, taken } = createScenario();
  desk.wait(1, { id: 6, requests: ['a'] });
  desk.answerLocal({ id: 7, requests: ['a'] });
  taken(posted);
  desk.stop();
  set('a', '1');
  apply('a');
  assert.equal(posted, []);
});

test('only confirmed reads go to the controller, and those that it answers never reach the machine', () => {
  const { readQueue: desk, posted, asked, set, apply, takeControl } = createScenario();
  set('a', '1');
  set('control', 'a record of that name');
  let answer: unknown = new NotYet('control');
  takeControl((request) => (request === 'control' ? answer : undefined));
  desk.wait(0, { id: 1, requests: ['control', 'a'] });
  desk.answerLocal({ id: 2, requests: ['control'] });
  assert.equal(posted, [answered(1, 0, [undefined, '1'], [0]), answered(2, 0, ['a record of that name'])]);
  assert.equal(asked, ['a', 'control']);
  answer = 'done';
  apply('other');
  assert.is(posted.length, 2);
  apply('control');
  assert.equal(posted.slice(2), [
    { kind: 'parkedAnswers', index: 2, answers: [{ batch: 1, position: 0, value: 'done' }] },
  ]);
});

test('an answer in pieces is sent on request, and never after it was forgotten', () => {
  const posted: StoreToHost[] = [];
  const readQueue = new ReadQueue({
    machine: { query: () => 'whole' },
    answerControl: () => undefined,
    appliedIndex: () => 3,
    post: (message) => posted.push(message),
    inPieces: {
      answer: (request) => (request === 'long' ? ['a', 'b', 'c'].values() : null),
      post: (message) => posted.push(message),
    },
  });
  const piece = (position: number, text: string | undefined, last = false): unknown => {
    return { kind: 'answerPiece', batch: 1, position, index: 3, piece: text, last };
  };
  readQueue.answerLocal({ id: 1, requests: ['long', 'short', 'long'] });
  const values = [undefined, 'whole', undefined];
  assert.equal(posted.splice(0), [answered(1, 3, values, [0, 2]), piece(0, 'a'), piece(2, 'a')]);
  readQueue.forget([{ batch: 1, position: 2 }]);
  for (const position of [2, 0, 0, 0, 0]) readQueue.continue({ batch: 1, position });
  assert.equal(posted, [piece(0, 'b'), piece(0, 'c'), piece(0, undefined, true)]);
});

test('a request for the index alone runs no query, and shifts no other result', () => {
  const { readQueue, asked, posted, set } = createScenario();
  set('a', 'A');
  readQueue.wait(0, { id: 1, requests: [INDEX_REQUEST, 'a'] });
  assert.equal(asked, ['a']);
  assert.equal(posted, [{ kind: 'readAnswers', batch: 1, index: 0, values: [undefined, 'A'], errors: [], parked: [] }]);
});

test.run();
