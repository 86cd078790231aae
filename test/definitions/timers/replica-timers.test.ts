/** The timers of one replica: the rule for their entries, their pauses and problems, and the checks of the option. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFINED } from '../../../src/consensus/state-machine/state-machine.ts';
import type { Replica } from '../../../src/definitions/definition.ts';
import { wrapGlobals } from '../../../src/definitions/entry-globals.ts';
import { BuiltInQuery, encodeCall, encodeFirstEntry, type Outcome } from '../../../src/definitions/format.ts';
import { DefinedReplica } from '../../../src/definitions/replica.ts';
import { defineStateMachine, type Timer } from '../../../src/definitions/state-machine.ts';
import { describeProblem, type TimerReading } from '../../../src/definitions/timers/readings.ts';
import { NOT_DUE } from '../../../src/definitions/timers/replica-timers.ts';
import { assertShort } from '../../support/short-errors.ts';

const test = suite('the timers of a replica');

let unwrap = (): void => undefined;
test.before(() => void (unwrap = wrapGlobals()));
test.after(() => unwrap());

const base = {
  name: 'timed',
  state: () => ({ at: undefined as number | undefined, runs: [] as unknown[] }),
  commands: { set: (state: State, at?: number) => void (state.at = at) },
};
interface State {
  at: number | undefined;
  runs: unknown[];
}
const SOUND: Timer<State> = {
  due: ({ at }) => at,
  run(state) {
    state.runs.push(this.now);
    state.at = undefined;
  },
};

function start(timer: Partial<Timer<State>> = {}, others: Record<string, Timer<State>> = {}) {
  const replica = defineStateMachine({ ...base, timers: { end: { ...SOUND, ...timer }, ...others } })();
  let index = 0;
  const apply = (name: string, args: unknown[], now: number): Outcome =>
    replica.apply(encodeCall(name, args, now), { index: (index += 1), term: 1 }) as Outcome;
  return {
    set: (at?: number) => apply('set', [at], 0),
    run: (now: number, name = 'end') => apply(name, [], now),
    read: (name = 'end') => read(replica, name),
    runs: () => replica.state().runs,
  };
}

function read(replica: Replica<object>, name: string, isShared = false): TimerReading {
  return replica.query(encodeCall(BuiltInQuery.timer, [name, isShared], 0)) as TimerReading;
}

function spin(ms: number): void {
  const before = process.threadCpuUsage();
  for (let used = 0; used < ms * 1_000;) {
    const { user, system } = process.threadCpuUsage(before);
    used = user + system;
  }
}

test('an early, a doubled and a stale entry have no effect', () => {
  const { set, run, runs } = start();
  assert.is(run(5), NOT_DUE);
  set(10);
  assert.is(run(9), NOT_DUE);
  assert.is.not(run(10), NOT_DUE);
  assert.is(run(10), NOT_DUE);
  set(20);
  set(30);
  assert.is(run(20), NOT_DUE);
  run(99);
  assert.equal(runs(), [10, 99]);
});

test('due() returns any exact time, or never', () => {
  const instant = Temporal.Instant.fromEpochMilliseconds(7);
  for (const time of [7, new Date(7), instant, instant.toZonedDateTimeISO('Europe/Berlin')])
    assert.is(start({ due: () => time }).read().dueAt, 7);
  for (const never of [null, undefined, Infinity, Number.MAX_SAFE_INTEGER]) {
    const { dueAt, problem } = start({ due: () => never }).read();
    assert.equal([dueAt, problem], [null, undefined]);
  }
  for (const wrong of [NaN, -Infinity, '7', 7n, true, new Date(NaN), [7]]) {
    const timer = start({ due: () => wrong as never });
    assert.match(timer.read().problem ?? '', 'Return Unix milliseconds');
    assert.not.match(timer.read().problem ?? '', 'due-time.ts');
    assert.is(timer.read().dueAt, null);
    assert.type(timer.run(99), 'object');
    assert.equal(timer.runs(), []);
  }
  assert.match(start({ due: () => Temporal.PlainDate.from('2030-01-01') as never }).read().problem ?? '', 'time zone');
});

test('due() cannot change the state, nor shift the random numbers of run()', () => {
  const changing = start({ due: ({ runs }) => runs.push(1) });
  assert.ok(changing.read().problem);
  changing.run(5);
  assert.equal(changing.runs(), []);
  const [plain, drawing] = [() => 0, () => Math.floor(Math.random())].map((due) => {
    const timer = start({ due, run: ({ runs }) => runs.push(Math.random()) });
    timer.run(5);
    return timer.runs();
  });
  assert.is(plain?.length, 1);
  assert.equal(drawing, plain);
});

test('the result of run() is ignored, but a promise is refused', () => {
  const odd = start({ due: () => 0, run: ({ runs }) => runs.push(1) && Symbol('cannot be replicated') });
  odd.run(1);
  assert.equal(odd.runs(), [1]);
  const late = start({ due: () => 0, run: ({ runs }) => Promise.resolve(runs.push(1)) });
  assert.type(late.run(1), 'object');
  assert.equal(late.runs(), []);
});

test('a run that throws or changes nothing pauses for a second, doubling up to a minute, until its deadline is gone', () => {
  const throwing = ({ runs }: State): never => {
    runs.push('undone');
    throw new Error('x'.repeat(10_000));
  };
  for (const [failing, problem] of [
    [throwing, /run\(\) has failed with Error: x+…/],
    [() => undefined, /changed nothing/],
  ] as const) {
    const { set, run, read: reading, runs } = start({ run: failing });
    set(10);
    const pauses = Array.from({ length: 8 }, () => (run(10), Math.ceil(reading().pauseMs / 1_000)));
    assert.equal(pauses, [1, 2, 4, 8, 16, 32, 60, 60]);
    assert.match(reading().problem ?? '', problem);
    assertShort(describeProblem(reading()));
    assert.equal(runs(), []);
    set(20);
    assert.is(reading().problem, undefined);
    run(20);
    assert.is(Math.ceil(reading().pauseMs / 1_000), 1);
  }
});

test('a time that depends on the clock is a problem, but a clock that is only read is not', () => {
  const dues = [
    () => Date.now() + 1_000,
    () => Temporal.Now.instant().add({ hours: 1 }),
    function (this: { now: number }) {
      return this.now + 1;
    },
  ];
  for (const due of dues) {
    const { run, read: reading } = start({ due });
    assert.match(reading().problem ?? '', 'depends on the clock');
    const pauses = [1, 2, 3].map((now) => (run(now), Math.ceil(reading().pauseMs / 1_000)));
    assert.equal(pauses, [1, 2, 4]);
  }
  assert.is(start({ due: () => (Date.now(), 5) }).read().problem, undefined);
});

test('only a thousand runs that leave the due time unchanged are a problem', () => {
  const stays = start({ due: () => 0, run: ({ runs }) => (runs[0] = Number(runs[0] ?? 0) + 1) });
  const moves = start({ due: ({ at = 0 }) => at, run: (state) => (state.at = (state.at ?? 0) + 1) });
  const problems = Array.from({ length: 1_000 }, () =>
    [stays, moves].map(({ run, read: reading }) => (run(5_000), reading(), reading().problem)),
  );
  assert.equal(problems[998], [undefined, undefined]);
  assert.match(problems[999]?.[0] ?? '', 'same time after 1000 runs');
  assert.is(problems[999]?.[1], undefined);
});

test('a run pauses for nine times its CPU time, and costly timers share that, without delaying a cheap one', () => {
  const costly: Timer<State> = { due: () => 0, run: ({ runs }) => (spin(100), runs.push(1)) };
  const { run, read: reading } = start(costly, {
    other: costly,
    cheap: { ...costly, run: ({ runs }) => runs.push(1) },
  });
  run(1);
  const aloneMs = reading().pauseMs;
  assert.ok(aloneMs > 600 && aloneMs < 1_300, `${aloneMs} ms`);
  run(1, 'other');
  assert.ok(reading('other').pauseMs > 1_400);
  run(1, 'cheap');
  assert.ok(reading('cheap').pauseMs < 500);
  assert.ok(start({ due: () => (spin(20), 0) }).read().cpuMs >= 19);
});

test('a timer that the log has not recorded waits, and a removed one is left out', () => {
  const first = defineStateMachine({ ...base, version: 1, timers: { end: SOUND } });
  const after = (definition: () => Replica<object>, entry = encodeFirstEntry(first)): Replica<object> => {
    const replica = definition();
    replica.apply(entry, { index: 1, term: 1 });
    return replica;
  };
  const added = after(defineStateMachine({ ...base, version: 1, timers: { end: SOUND, more: SOUND } }));
  assert.is(read(added, 'end').problem, undefined);
  assert.match(read(added, 'more').problem ?? '', 'needs a higher version');
  const second = defineStateMachine({ ...base, version: 2, previous: first, timers: { more: SOUND } });
  assert.is(read(after(second), 'end').problem, undefined);
  assert.match(read(after(second), 'more').problem ?? '', 'Call upgrade()');
  assert.is(read(after(second, encodeFirstEntry(second)), 'end'), null);
  const unrecorded = after(first, encodeFirstEntry(defineStateMachine(base)));
  assert.is(read(unrecorded, 'end').problem, undefined);
  assert.match(read(unrecorded, 'end', true).problem ?? '', 'Call upgrade()');
});

test('an upgrade ends the problem of a due() that it has corrected', () => {
  const previous = defineStateMachine({ ...base, version: 1, timers: { end: { ...SOUND, due: () => Date.now() } } });
  const replica = new DefinedReplica(defineStateMachine({ ...base, version: 2, previous, timers: { end: SOUND } }));
  replica.apply(encodeFirstEntry(previous), { index: 1, term: 1 });
  assert.match(read(replica, 'end').problem ?? '', 'depends on the clock');
  replica.apply(replica[DEFINED].prepareUpgrade(true, 0) ?? new Uint8Array(), { index: 2, term: 1 });
  assert.is(read(replica, 'end').problem, undefined);
});

test('the replay of a removed timer names it', () => {
  assert.throws(() => start().run(1, 'gone'), /the command or timer "gone".*Add that command or timer/);
});

test('a wrong option is refused with its remedy', () => {
  const previous = defineStateMachine({ ...base, timers: { end: SOUND } });
  const next = { version: 2, previous };
  for (const [options, message] of [
    [{ timers: SOUND }, /give each timer a name/],
    [{ timers: [SOUND] }, /give each timer a name/],
    [{ timers: { end: SOUND.run } }, /timers.end must be an object/],
    [{ timers: { end: { run: SOUND.run } } }, /timers.end.due must be a synchronous function/],
    [
      { timers: { end: { ...SOUND, run: async () => await Promise.resolve() } } },
      /timers.end.run must be a synchronous/,
    ],
    [{ timers: { end: { ...SOUND, every: 5 } } }, /"every"/],
    [{ timers: { set: SOUND } }, /both a timer and a command/],
    [next, /previous has the timer "end".*timers: \{\}/],
    [{ ...next, commands: {}, timers: { set: SOUND } }, /name of a command of version 1/],
    [{ ...next, commands: { end: () => undefined }, timers: {} }, /name of a timer of version 1/],
  ] as const)
    assert.throws(() => defineStateMachine({ ...base, ...(options as object) }), message);
  assert.equal(defineStateMachine({ ...base, ...next, timers: {} }).timers, {});
  assert.is(defineStateMachine({ ...base, ...next, timers: previous.timers }).timers.end, SOUND);
});

test.run();
