/**
 * `simulate()` runs a definition's timers among its calls.
 * @long It runs a dozen searches.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { defineStateMachine, type Timer } from '../../../src/definitions/state-machine.ts';
import { simulate, type SimulateReport } from '../../../src/simulation/testing.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('timers in simulate()');
const DAY_MS = 86_400_000;

interface State {
  free: number;
  holds: number[];
}

function seats(timer: Partial<Timer<State>> = {}) {
  return defineStateMachine({
    name: 'seats',
    state: (): State => ({ free: 5, holds: [] }),
    args: { hold: {} },
    commands: {
      hold(state) {
        if (state.free > 0) state.free = 5 - state.holds.push(this.now + DAY_MS + 1);
      },
    },
    timers: {
      expire: {
        due: ({ holds }) => holds[0],
        run(state) {
          state.holds.shift();
          state.free += 1;
        },
        ...timer,
      },
    },
  });
}

async function withWarnings(search: () => SimulateReport): Promise<Partial<SimulateReport> & { warnings: string[] }> {
  let report: SimulateReport | undefined;
  const warnings = await warningsOf(() => (report = search()));
  return { ...report, warnings };
}

const invariants = { 'five seats': ({ free, holds }: State) => free + holds.length === 5 };

test('timers run on time and late, and postconditions see only real runs', async () => {
  for (const clockTickMs of [1, 60_000]) {
    const delays: number[] = [];
    const { failure, warnings, commands } = await withWarnings(() =>
      simulate({
        stateMachine: seats(),
        invariants,
        postconditions: {
          'a run frees a seat': ({ command, before, after, now }) => {
            if (command === 'expire') delays.push(now - (before.holds[0] ?? 0));
            return command !== 'expire' || after.free === before.free + 1;
          },
        },
        clockTickMs,
        seeds: 1,
      }),
    );
    assert.equal([failure?.message, warnings], [undefined, []]);
    assert.is(commands?.['expire']?.successes, delays.length);
    assert.ok(delays.every((delay) => delay >= 0));
    assert.ok(delays.some((delay) => delay < clockTickMs) && delays.some((delay) => delay >= DAY_MS / 10));
  }
});

test('a run that breaks an invariant fails, also with operations, and its kept calls repeat that', () => {
  const stateMachine = seats({ run: ({ holds }) => holds.shift() });
  const { failure } = simulate({ stateMachine, invariants, operations: (_, calls) => calls.hold(), seeds: 1 });
  assert.equal(
    failure?.calls?.map(({ command }) => command),
    ['hold', 'expire'],
  );
  assert.is(simulate({ stateMachine, invariants, calls: failure?.calls }).failure?.check, 'invariant: five seats');
});

test('a stuck timer fails the run', () => {
  const throwing = (): never => {
    throw new Error('a bad record');
  };
  const strict: Timer<State>['run'] = function (state) {
    state.holds = state.holds.filter((at) => at >= this.now);
    state.free = 5 - state.holds.length;
  };
  for (const [timer, message] of [
    [{ run: throwing }, /run\(\) has failed.*a bad record/],
    [{ due: throwing }, /due\(\) has failed.*a bad record/],
    [{ run: () => undefined }, /changed nothing/],
    [{ run: strict }, /same time after 1000 runs/],
    [{ due: () => Date.now() + 1 }, /depends on the clock/],
  ] as const) {
    const { failure } = simulate({ stateMachine: seats(timer), seeds: 1 });
    assert.is(failure?.check, 'stuck timer');
    assert.match(failure?.message ?? '', message);
  }
});

test('an upgrade can add a timer, or remove it', async () => {
  const timed = seats();
  const { name, state, args, commands, timers } = timed;
  const base = { name, state, args, commands };
  for (const stateMachine of [
    defineStateMachine({ ...base, version: 2, previous: defineStateMachine({ ...base, version: 1 }), timers }),
    defineStateMachine({ ...base, version: 2, previous: timed, timers: {} }),
  ]) {
    const report = await withWarnings(() => simulate({ stateMachine, invariants, fromPrevious: true, seeds: 1 }));
    assert.is(report.failure?.message, undefined);
    assert.is(Number(report.commands?.['expire']?.successes) > 0, 'expire' in stateMachine.timers);
  }
});

test('a timer that has never run gets a warning', async () => {
  const { failure, warnings } = await withWarnings(() =>
    simulate({ stateMachine: seats({ due: () => new Date('9999-12-31') }), seeds: 1 }),
  );
  assert.is(failure, undefined);
  assert.match(warnings.join('\n'), 'The timer "expire" has never run');
});

test.run();
