/** Finds and describes the committed commands that fail a check of a definition, or make replicas differ. */
import { inspect } from 'node:util';
import type { Replica } from '../../typed/definition.js';
import { decodeRecord, decodeValue, type Outcome } from '../../typed/format.js';
import { compareSnapshots } from '../../typed/snapshots/snapshot.js';
import { minimize } from '../shrink.js';
import { createSkewedDate, withReplaced } from './user-globals.js';

export interface CommandEntry {
  readonly index: number;
  readonly entry: Uint8Array;
}

/** The search for pairs takes cubic time. */
const MAX_CALLS_FOR_PAIRS = 24;
const BRIEFLY = { depth: 4, maxArrayLength: 20, maxStringLength: 100 };
const IN_ONE_LINE = { ...BRIEFLY, breakLength: Infinity, compact: true };

/** Applies `last`, if there is one, to a replica that has applied the calls before it. */
export type IsBroken = (replica: Replica<object>, last: CommandEntry | undefined) => boolean;

/** Null if the calls do not fail the check on one replica. Each call keeps its index and its time. */
export function describeBreakingCalls(
  calls: readonly CommandEntry[],
  createReplica: () => Replica<object>,
  isBroken: IsBroken,
): string | null {
  function breaks(kept: readonly CommandEntry[]): boolean {
    const replica = createReplica();
    for (const call of kept.slice(0, -1)) applyCall(replica, call);
    return isBroken(replica, kept.at(-1));
  }
  if (!breaks(calls)) return null;
  const needed = withoutPairs(minimize(calls, breaks), breaks);
  if (needed.length === 0) return 'No fault and no call is needed: it does not hold in the initial state.';
  const replica = createReplica();
  const lines = needed.map((call) => {
    const { entry, index } = call;
    const when = `index ${index}, now ${decodeRecord(entry).now} (+${secondsBetween(needed[0], entry)} s)`;
    return `  ${when}: ${describeCall(entry)} ${describeOutcome(applyCall(replica, call))}`;
  });
  return [
    `No fault is needed. ${needed.length === 1 ? 'This call breaks' : 'These calls break'} it on one replica:`,
    ...lines,
    `The state is then ${describeState(replica.state())}`,
  ].join('\n');
}

/** Two calls that undo each other, such as a join and a leave, can only be left out together. */
function withoutPairs(calls: CommandEntry[], breaks: (kept: readonly CommandEntry[]) => boolean): CommandEntry[] {
  if (calls.length > MAX_CALLS_FOR_PAIRS) return calls;
  for (const [position, one] of calls.entries()) {
    for (const other of calls.slice(position + 1)) {
      const rest = calls.filter((call) => call !== one && call !== other);
      if (breaks(rest)) return withoutPairs(minimize(rest, breaks), breaks);
    }
  }
  return calls;
}

export function applyCall(replica: Replica<object>, { entry, index }: CommandEntry): Outcome {
  return replica.apply(entry, { index, term: 1 }) as Outcome;
}

/** Runs the calls on two replicas with different clocks, until they differ. Null if they never do. */
export function describeDivergingCall(
  calls: readonly CommandEntry[],
  createReplica: () => Replica<object>,
): string | null {
  const one = createReplica();
  const other = createReplica();
  const initialPath = compareSnapshots(one.snapshot(), other.snapshot());
  if (initialPath !== null) return `Two calls of state() differ at ${initialPath}.`;
  for (const { entry, index } of calls) {
    const applyOn = (replica: Replica<object>, clock: number): string =>
      withReplaced(globalThis, { Date: createSkewedDate(clock) }, () =>
        describeOutcome(applyCall(replica, { entry, index })),
      );
    const first = applyOn(one, 1);
    const second = applyOn(other, 2);
    if (first !== second) return `${describeCall(entry)} ${first} on one replica, and ${second} on another.`;
    const path = compareSnapshots(one.snapshot(), other.snapshot());
    if (path !== null) return `After ${describeCall(entry)}, two replicas differ at ${path}.`;
  }
  return null;
}

export function describeCall(entry: Uint8Array): string {
  const [name, ...args] = decodeRecord(entry).values;
  return `${String(name)}(${args.map((each) => inspect(each, IN_ONE_LINE)).join(', ')})`;
}

export function describeState(state: object): string {
  return inspect(state, BRIEFLY);
}

function secondsBetween(first: CommandEntry | undefined, entry: Uint8Array): number {
  return (decodeRecord(entry).now - decodeRecord(first?.entry ?? entry).now) / 1_000;
}

export function describeOutcome(outcome: Outcome): string {
  if (typeof outcome !== 'string') return `throws ${inspect(outcome.message, IN_ONE_LINE)}`;
  return `returns ${inspect(decodeValue(outcome), IN_ONE_LINE)}`;
}
