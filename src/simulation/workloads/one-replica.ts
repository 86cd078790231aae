/** Runs a definition's calls on one replica. Most bugs need no fault, and this is faster than a simulated cluster. */
import { createRandom, type Random } from '../../base/random/random.ts';
import { describeFailure, type SimulationFailure } from '../checks/violation.ts';
import { digestValue } from '../digest.ts';
import { isRefused } from './refused-calls.ts';
import { decodeCall, describeCall, toEntry, type HandlerCall, type SimulatedCall } from './user-calls.ts';
import type { DefinitionWorkload } from './user-definition.ts';

/** Each sequence starts from the initial state, with other values. A small state is also cheap to check. */
const SEQUENCE_LENGTHS = [20, 30, 40, 50, 60, 100, 150, 150, 150, 150, 150, 150];

type Log = ((line: string) => void) | undefined;

interface Search {
  readonly seed: number;
  readonly random: Random;
  readonly log: Log;
}

/** With `workload.previous`, every second sequence follows as many calls of that version, and the switch. */
export function searchOneReplica(workload: DefinitionWorkload, seed: number, log: Log): SimulationFailure | undefined {
  const search = { seed, random: createRandom(seed), log };
  const { previous } = workload;
  return failureOf(() => {
    for (const [sequence, length] of SEQUENCE_LENGTHS.entries()) {
      if (previous !== null && sequence % 2 === 1) {
        runSequence(previous, { sequence, length, earlier: [] }, search);
        const calls = previous.callsOfRun();
        const upgrade = { from: previous.version, to: workload.version };
        const { now } = previous;
        const queries = workload.stableQueries?.draw(digestValue({ seed, sequence }), now) ?? [];
        const switchCall = { upgrade, index: length + 1, now, ...(queries.length > 0 && { queries }) };
        logCall(log, switchCall);
        runSequence(workload, { sequence, length, earlier: [...calls, switchCall] }, search);
      } else if (workload.generatesCalls) runSequence(workload, { sequence, length, earlier: [] }, search);
    }
  });
}

/** The user's conditions apply from the last switch, and not before the position `firstChecked`. */
export function runCalls(
  workload: DefinitionWorkload,
  calls: readonly SimulatedCall[],
  { firstChecked = 0, log }: { readonly firstChecked?: number; readonly log?: Log } = {},
): SimulationFailure | undefined {
  const start = Math.max(firstChecked, calls.findLastIndex(({ upgrade }) => upgrade !== undefined) + 1);
  const earlier = calls.slice(0, start);
  return failureOf(() => {
    for (const call of earlier) logCall(log, call);
    const machine = workload.createMachine({}, earlier);
    machine.restored();
    for (const call of calls.slice(start) as HandlerCall[]) {
      logCall(log, call);
      if (call.query !== undefined) machine.hosted.query(toEntry(call));
      else machine.hosted.apply(toEntry(call), { index: call.index, term: 1 });
    }
  });
}

function runSequence(
  workload: DefinitionWorkload,
  { sequence, length, earlier }: { sequence: number; length: number; earlier: readonly SimulatedCall[] },
  { seed, random, log }: Search,
): void {
  const machine = workload.createMachine({ seed, sequence }, earlier);
  machine.restored();
  const lastIndex = earlier.at(-1)?.index ?? 0;
  for (let index = lastIndex + 1; index <= lastIndex + length; index += 1) {
    const entry = workload.operation(random);
    if (isRefused(entry)) continue;
    if (log !== undefined) logCall(log, decodeCall(entry, index));
    machine.hosted.apply(entry, { index, term: 1 });
  }
}

function logCall(log: Log, call: SimulatedCall): void {
  log?.(`one replica, index ${call.index}: ${describeCall(call)}`);
}

function failureOf(run: () => void): SimulationFailure | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    return describeFailure(error);
  }
}
