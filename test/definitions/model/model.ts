/**
 * Replicas run random commands, and must equal a model that runs them on a copy of its plain state. One replica applies
 * them all, and its captures are encoded only at the end. The others keep restoring its snapshots.
 */
import * as assert from 'uvu/assert';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';
import { copyValue, rootPath } from '../../../src/definitions/values/values.ts';
import { change, initial, show, type MoreSteps } from '../random-commands.ts';
import { command, query, restoredFrom } from '../replicas.ts';

const COMMANDS_A_RUN = 40;
const LARGE_FILES = 3;
const copy = <Value>(value: Value): Value => copyValue(value, rootPath('state')) as Value;

/** Above the arguments of one spread, the keys that are searched at each call, and the items of a snapshot's line. */
const LARGE_SIZE = 16_500;
const many = (size: number): number[] => Array.from({ length: size }, (_, position) => position + 10);

interface Workload {
  readonly state: () => object;
  readonly moreSteps?: MoreSteps;
  readonly commands: number;
}

const SMALL: Workload = { state: initial, commands: COMMANDS_A_RUN };

/** Each run has one kind of large value. A string is also longer than one piece of a snapshot. */
function large(run: number, commands: number): Workload {
  const values = [
    () => [...many(LARGE_SIZE), { a: 1 }],
    () => new Map<unknown, unknown>([['a', [1]], ...many(LARGE_SIZE).entries()]),
    () => new Set(many(LARGE_SIZE)),
    () => ({ ...Object.fromEntries(many(LARGE_SIZE).entries()), a: [1] }),
    () => ({ a: '\u{1F600}a'.repeat(200_000) }),
  ];
  const moreSteps: MoreSteps = (target, _, pick) =>
    Array.isArray(target) ? many(4).map(() => () => target.splice(1, pick(0, 4_100), ...many(4_097)).length) : [];
  return {
    state: () => ({ ...initial(), a: values[run % values.length]?.() }),
    moreSteps,
    commands,
  };
}

function checkRun(run: number, { state: initialState, moreSteps, commands }: Workload): void {
  const definition = defineStateMachine({
    name: 'random',
    state: initialState,
    commands: { change: (state, seed: number) => change(state, seed, moreSteps) },
    queries: { all: (state) => state },
  });
  let model = initialState();
  const replayed = definition();
  const restored = [definition(), definition()];
  const captures = [];
  for (let seed = run * 100; seed < run * 100 + commands; seed += 1) {
    let expected: unknown;
    try {
      const next = copy(model);
      expected = copy(change(next, seed, moreSteps));
      model = copy(next);
    } catch (error) {
      expected = `threw: ${(error as Error).message}`;
    }
    for (const [number, replica] of [replayed, ...restored].entries()) {
      assert.is(show(command(replica, 'change', seed)), show(expected), `result, replica ${number}, seed ${seed}`);
      if (seed % 5 === 4) assert.is(show(query(replica, 'all')), show(model), `state, replica ${number}, seed ${seed}`);
    }
    if (seed % ((run % 7) + 1) === 0) restored[seed % 2] = restoredFrom(replayed.snapshot(), definition);
    if (seed % 9 === run % 9) captures.push({ captured: hostUserMachine(replayed).capture(), state: show(model) });
  }
  assert.is(show(replayed.state()), show(model), `the last state, run ${run}`);
  for (const replica of restored) assert.is(Buffer.compare(replica.snapshot(), replayed.snapshot()), 0);
  for (const { captured, state } of captures) {
    const snapshot = Buffer.concat([...captured.serialize()]);
    assert.is(show(restoredFrom(snapshot, definition).state()), state, `a capture, run ${run}`);
  }
}

export function checkSmallValues(commands: number): void {
  for (let run = 1; run <= commands / COMMANDS_A_RUN; run += 1) checkRun(run, SMALL);
}

/** Checks one file's share of the runs. In full, they take too long for one process. */
export function checkLargeValues(file: number, isInFull: boolean): void {
  for (let run = file; run <= (isInFull ? 100 : 5); run += LARGE_FILES) checkRun(run, large(run, isInFull ? 10 : 4));
}
