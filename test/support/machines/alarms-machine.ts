/**
 * Alarms that two timers ring, with the mistakes that a test may switch on. `?version=N` in its URL gives it a version,
 * and `?timers=NAMES` only these timers. Version 2 has version 1 with the timer `ring` as its previous one.
 */
import { defineStateMachine, type Timer } from '../../../src/definitions/state-machine.ts';

export type Mistake = 'throws' | 'changesNothing' | 'staysDue' | 'crashes' | 'blocks';

const state = () => ({
  alarms: { ring: [] as number[], chime: [] as number[] },
  rung: [] as { timer: string; dueAt: number; now: number }[],
  mistake: null as Mistake | null,
  attempts: 0,
});
type State = ReturnType<typeof state>;
type Name = keyof State['alarms'];

function timerOf(timer: Name): Timer<State> {
  return {
    due({ alarms, mistake }) {
      if (timer === 'ring' && mistake === 'crashes') process.exit(1);
      if (timer === 'ring' && mistake === 'blocks') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      return alarms[timer][0];
    },
    // It checks nothing itself.
    run(draft) {
      const mistake = timer === 'ring' ? draft.mistake : null;
      if (mistake === 'changesNothing') return;
      draft.attempts += 1;
      if (mistake === 'throws') throw new RangeError('a bad record');
      if (mistake !== 'staysDue') draft.rung.push({ timer, dueAt: draft.alarms[timer].shift() ?? NaN, now: this.now });
    },
  };
}

function define(version: number | undefined, names: readonly Name[], previous?: object) {
  return defineStateMachine({
    name: 'alarms',
    version,
    previous: previous as undefined,
    state,
    commands: {
      set({ alarms }, timer: Name, ...delaysMs: number[]) {
        alarms[timer] = delaysMs.map((delayMs) => this.now + delayMs);
        return this.index;
      },
      makeMistake(draft, mistake: Mistake | null) {
        draft.mistake = mistake;
        return this.index;
      },
    },
    queries: { rung: ({ rung }) => rung },
    timers: Object.fromEntries(names.map((name) => [name, timerOf(name)])),
  });
}

export function alarmsModule(search = ''): URL {
  return new URL(`./alarms-machine.ts${search}`, import.meta.url);
}

const { searchParams } = new URL(import.meta.url);
const version = Number(searchParams.get('version')) || undefined;
const names = (searchParams.get('timers') ?? 'ring,chime').split(',').filter(Boolean) as Name[];

export default define(version, names, version === 2 ? define(1, ['ring']) : undefined);
