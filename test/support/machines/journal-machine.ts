/**
 * A definition in which every effect and its order can be seen. `?v2` in its URL selects the second version, and
 * `?v2-alone` one without `previous`.
 */
import assert from 'node:assert/strict';
import { z } from 'zod';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const sleep = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
let slowRuns = 0;

export const journal = defineStateMachine({
  name: 'journal',
  version: 1,
  state: () => ({ lines: [] as string[], kept: null as unknown }),
  args: { append: { line: z.string().min(1) }, tag: { tags: z.array(z.string()) } },
  commands: {
    append: ({ lines }, line: string) => lines.push(line),
    tag: (_state, tags: string[]) => tags.length,
    keep: (state, value?: unknown) => (state.kept = value),
    pad: (_state, length: number) => 'x'.repeat(length),
    refuse() {
      throw Object.assign(new RangeError('not today'), { code: 'CLOSED', until: new Date(9) });
    },
    check: () => assert.equal(['secret'], []),
  },
  queries: {
    count: ({ lines }) => lines.length,
    lines: ({ lines }) => lines,
    kept: ({ kept }) => kept,
    padding: (_state, length: number) => 'x'.repeat(length),
    broken: ({ kept }) => (kept as { absent: { field: number } }).absent.field,
    crash: () => process.exit(1),
    /** How often this replica has run it. */
    slow(_state, ms: number) {
      sleep(ms);
      return (slowRuns += 1);
    },
  },
});

export const journalV2 = defineStateMachine({
  name: 'journal',
  version: 2,
  previous: journal,
  args: { append: { line: z.string().min(1) } },
  state: () => ({ lines: [] as string[], kept: null as unknown }),
  commands: {
    append: ({ lines }, line: string) => lines.push(line),
    clear: ({ lines }) => lines.splice(0).length,
  },
  queries: { count: ({ lines }) => lines.length, lines: ({ lines }) => lines },
});

const journalV2Alone = defineStateMachine({
  name: 'journal',
  version: 2,
  state: () => ({ lines: [] as string[], kept: null as unknown }),
  commands: { append: ({ lines }, line: string) => lines.push(line) },
  queries: { count: ({ lines }) => lines.length },
});

export const journalMachine = new URL(import.meta.url.replace(/\?.*/, ''));

export default { '?v2': journalV2, '?v2-alone': journalV2Alone }[new URL(import.meta.url).search] ?? journal;
