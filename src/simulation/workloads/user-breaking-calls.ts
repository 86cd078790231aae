/** Finds and describes the committed commands that break an invariant of a definition, or make replicas differ. */
import { inspect } from 'node:util';
import type { Replica } from '../../typed/definition.js';
import { decodeRecord, decodeValue, type Outcome } from '../../typed/format.js';
import { compareSnapshots } from '../../typed/snapshot.js';
import { minimize } from '../shrink.js';
import { createSkewedDate, withReplaced } from './user-globals.js';

export interface CommittedCall {
  readonly index: number;
  readonly entry: Uint8Array;
}

const BRIEFLY = { depth: 4, maxArrayLength: 20, maxStringLength: 100 };
const IN_ONE_LINE = { ...BRIEFLY, breakLength: Infinity, compact: true };

/** Null if the calls do not break the invariant on one replica. Each call keeps its index and its time. */
export function describeBreakingCalls(
  calls: readonly CommittedCall[],
  createReplica: () => Replica<object>,
  isBroken: (replica: Replica<object>) => boolean,
): string | null {
  function replay(kept: readonly CommittedCall[]): { replica: Replica<object>; outcomes: Outcome[] } {
    const replica = createReplica();
    return { replica, outcomes: kept.map(({ entry, index }) => replica.apply(entry, { index, term: 1 }) as Outcome) };
  }
  if (!isBroken(replay(calls).replica)) return null;
  const needed = minimize(calls, (kept) => isBroken(replay(kept).replica));
  if (needed.length === 0) return 'No fault and no call is needed: it does not hold in the initial state.';
  const { replica, outcomes } = replay(needed);
  return [
    `No fault is needed. ${needed.length === 1 ? 'This call breaks' : 'These calls break'} it on one replica:`,
    ...needed.map(({ entry, index }, position) => {
      const when = `index ${index}, now ${decodeRecord(entry).now} (+${secondsBetween(needed[0], entry)} s)`;
      return `  ${when}: ${describeCall(entry)} ${describeOutcome(outcomes[position] ?? '')}`;
    }),
    `The state is then ${describeState(replica)}`,
  ].join('\n');
}

/** Runs the calls on two replicas with different clocks, until they differ. Null if they never do. */
export function describeDivergingCall(
  calls: readonly CommittedCall[],
  createReplica: () => Replica<object>,
): string | null {
  const one = createReplica();
  const other = createReplica();
  const initialPath = compareSnapshots(one.snapshot(), other.snapshot());
  if (initialPath !== null) return `Two calls of state() differ at ${initialPath}.`;
  for (const { entry, index } of calls) {
    const applyOn = (replica: Replica<object>, clock: number): string =>
      withReplaced(globalThis, { Date: createSkewedDate(clock) }, () =>
        describeOutcome(replica.apply(entry, { index, term: 1 }) as Outcome),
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

export function describeState(replica: Replica<object>): string {
  return inspect(replica.state(), BRIEFLY);
}

function secondsBetween(first: CommittedCall | undefined, entry: Uint8Array): number {
  return (decodeRecord(entry).now - decodeRecord(first?.entry ?? entry).now) / 1_000;
}

function describeOutcome(outcome: Outcome): string {
  if (typeof outcome !== 'string') return `throws ${inspect(outcome.message, IN_ONE_LINE)}`;
  return `returns ${inspect(decodeValue(outcome), IN_ONE_LINE)}`;
}
