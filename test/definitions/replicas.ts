/** Calls a definition's replica in this thread, as a client would. */
import type { Replica } from '../../src/definitions/definition.ts';
import { decodeValue, encodeCall, type Outcome } from '../../src/definitions/format.ts';

/** Returns the result, or `threw: ` and the message. */
export function command(replica: Replica<object>, name: string, ...args: unknown[]): unknown {
  return read(replica.apply(encodeCall(name, args, 1_000), { index: 7, term: 1 }) as Outcome);
}

export function query(replica: Replica<object>, name: string, ...args: unknown[]): unknown {
  return read(replica.query(encodeCall(name, args, 1_000)) as Outcome);
}

export function restoredFrom<State>(snapshot: Uint8Array, definition: () => Replica<State>): Replica<State> {
  const replica = definition();
  replica.restore(snapshot);
  return replica;
}

function read(outcome: Outcome): unknown {
  return typeof outcome === 'string' ? decodeValue(outcome) : `threw: ${outcome.message}`;
}
