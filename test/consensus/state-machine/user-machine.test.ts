/** A user's own state machine in place of the metadata. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { MethodFailure, StateMachine } from '../../../src/consensus/state-machine/state-machine.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { createListMachine } from './replicated-tester.ts';

const test = suite('state machine: a user’s own');

const CONTEXT = { index: 1, term: 1 };
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

test('an answer that the machine changes later stays the same for the caller', () => {
  const list: string[] = [];
  const machine: StateMachine = { ...createListMachine(), apply: () => (list.push('x'), list) };
  const hosted = hostUserMachine(machine);
  const first = hosted.apply(bytes('a'), CONTEXT);
  hosted.apply(bytes('a'), CONTEXT);
  assert.equal(first, ['x']);
});

test('a capture keeps the state of its moment', () => {
  const hosted = hostUserMachine(createListMachine());
  hosted.apply(bytes('a'), CONTEXT);
  const captured = hosted.capture();
  hosted.apply(bytes('b'), CONTEXT);
  assert.equal([...captured.serialize()], [bytes('["a"]')]);
});

test('a snapshot that the machine refuses leaves it as it was', () => {
  const hosted = hostUserMachine(createListMachine());
  hosted.apply(bytes('a'), CONTEXT);
  assert.throws(() => hosted.restore(bytes('{')), /JSON/);
  assert.equal(hosted.dump(), ['a']);
  hosted.restore(bytes('["b"]'));
  assert.equal(hosted.query(bytes('')), ['b']);
});

test('a snapshot that is not JSON is shown as hexadecimal', () => {
  const hosted = hostUserMachine({ ...createListMachine(), snapshot: () => Uint8Array.of(0, 255) });
  assert.is(hosted.dump(), '00ff');
});

test('a query that the machine lacks is an invalid argument, and one that throws is named', () => {
  const without: StateMachine = { apply: () => null, snapshot: () => bytes('[]'), restore: () => undefined };
  assert.throws(() => hostUserMachine(without).query(bytes('')), isInvalid);
  assert.throws(() => hostUserMachine(createListMachine()).query({ type: 'metadata' }), isInvalid);
  const throwing: StateMachine = {
    ...without,
    query: () => {
      throw new Error('thrown');
    },
  };
  assert.throws(
    () => hostUserMachine(throwing).query(bytes('')),
    (error: MethodFailure) => error.method === 'query' && error.message === 'thrown',
  );
});

function isInvalid(error: Error & { code?: string }): boolean {
  return error.code === 'InvalidArgument';
}

test.run();
