/**
 * Replicas run random commands, and must equal a model that runs them on a copy of its plain state. One replica applies
 * them all, and its captures are encoded only at the end. The others keep restoring its snapshots.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { hostUserMachine } from '../../src/consensus/state-machine/user-machine.js';
import { defineStateMachine } from '../../src/typed/state-machine.js';
import { copyValue, rootPath } from '../../src/typed/values.js';
import { isInFull } from '../support/in-full.js';
import { change, initial, show } from './random-commands.js';
import { command, query, restoredFrom } from './replicas.js';

const test = suite('a defined state machine against a model');

const COMMANDS_A_RUN = 40;
const RUNS = isInFull ? 100_000 / COMMANDS_A_RUN : 20;
const copy = <Value>(value: Value): Value => copyValue(value, rootPath('state')) as Value;

const definition = defineStateMachine({
  name: 'random',
  state: initial,
  commands: { change: (state, seed: number) => change(state, seed) },
  queries: { all: (state) => state },
});

function checkRun(run: number): void {
  let model = initial();
  const replayed = definition();
  const restored = [definition(), definition()];
  const captures = [];
  for (let seed = run * 100; seed < run * 100 + COMMANDS_A_RUN; seed += 1) {
    let expected: unknown;
    try {
      const next = copy(model);
      expected = copy(change(next, seed));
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
  for (const replica of restored) assert.equal(replica.snapshot(), replayed.snapshot());
  for (const { captured, state } of captures) {
    const snapshot = Buffer.concat([...captured.serialize()]);
    assert.is(show(restoredFrom(snapshot, definition).state()), state, `a capture, run ${run}`);
  }
}

test('replicas have the results, the state and the key order of the model, and so have their captures', () => {
  for (let run = 1; run <= RUNS; run += 1) checkRun(run);
});

test.run();
