/** Runs the queries of a user's state machine, and compares their results between the machines of one simulation. */
import { inspect, isDeepStrictEqual } from 'node:util';
import { isUint8Array } from 'node:util/types';
import type { HostedStateMachine } from '../../consensus/state-machine/state-machine.ts';
import { messageOf } from '../../base/errors/errors.ts';
import { createRandom, type Random } from '../../base/random/random.ts';
import { Violation } from '../checks/violation.ts';
import { withFixedInputs } from './user-globals.ts';

export type QueryOutcome = { readonly value: unknown } | { readonly error: string };

interface Sample {
  readonly requests: readonly Uint8Array[];
  readonly outcomes: readonly QueryOutcome[];
}

const QUERIES_PER_INDEX = 8;
const SHOWN_LENGTH = 300;
const ORDER_ADVICE =
  'The results have the same contents in another order. If snapshot() sorts the keys of a Map, a Set or an object, ' +
  'a restore changes their order. Sort them in query() too, or let snapshot() keep their order.';
const GENERAL_ADVICE =
  'Check that snapshot() and restore() cover the whole state, including the order of keys if query() depends on it, ' +
  'that query() changes nothing, and that apply() reads no clock or random numbers.';

export class QueryComparison {
  /** By log index: the queries of the first machine that was compared there. */
  readonly #samples = new Map<number, Sample>();
  readonly #drawRequest: (random: Random) => Uint8Array;
  readonly #random: Random;

  constructor(drawRequest: (random: Random) => Uint8Array, seed: number) {
    this.#drawRequest = drawRequest;
    this.#random = createRandom(seed);
  }

  /** Throws a `Violation` if the machine differs from one that was at this index earlier. */
  compare(machine: HostedStateMachine, index: number): readonly QueryOutcome[] {
    const known = this.#samples.get(index);
    const requests =
      known?.requests ?? Array.from({ length: QUERIES_PER_INDEX }, () => this.#drawRequest(this.#random));
    const outcomes = runQueries(machine, requests);
    if (known === undefined) {
      this.#samples.set(index, { requests, outcomes });
      return outcomes;
    }
    const position = outcomes.findIndex((outcome, at) => !isDeepStrictEqual(outcome, known.outcomes[at]));
    if (position === -1) return outcomes;
    throw new Violation(
      'equal query results',
      `at log index ${index}, the query ${show(new TextDecoder().decode(requests[position]))} gives ` +
        `${show(outcomes[position])}, but gave ${show(known.outcomes[position])} on another node or before a restore. ` +
        (sortedWords(outcomes[position]) === sortedWords(known.outcomes[position]) ? ORDER_ADVICE : GENERAL_ADVICE),
    );
  }
}

/** The words and numbers of a result, without their order. It only selects the advice for a failure. */
function sortedWords(outcome: QueryOutcome | undefined): string {
  const value = outcome !== undefined && 'value' in outcome ? outcome.value : outcome;
  const text = isUint8Array(value)
    ? new TextDecoder().decode(value)
    : inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
  return (text.match(/[\p{L}\p{N}-]+/gu) ?? [text]).sort().join();
}

/** A query runs on only one node, so whatever it changes makes that node differ. */
export function runQueries(machine: HostedStateMachine, requests: readonly Uint8Array[]): QueryOutcome[] {
  const before = machine.digest();
  const outcomes = withFixedInputs(() => requests.map((request) => runQuery(machine, request)));
  if (machine.digest() === before) return outcomes;
  throw new Violation('equal states', 'query() has changed the state, or snapshot() differs between two calls');
}

/** As in a cluster, a query gets its own copy of the request, and a throw fails only that query. */
function runQuery(machine: HostedStateMachine, request: Uint8Array): QueryOutcome {
  try {
    return { value: machine.query(request.slice()) };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

function show(value: unknown): string {
  const text = inspect(value, { depth: 6, breakLength: Infinity, compact: true });
  return text.length > SHOWN_LENGTH ? `${text.slice(0, SHOWN_LENGTH)}…` : text;
}
