/**
 * Generates logs of each format, and applies them. Besides the model test's steps, their commands store wrong values
 * and cycles, so that the messages of refusals count too.
 */
import type { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { digestOf } from '../../src/consensus/state-machine/digest.ts';
import { decodeSnapshot } from '../../src/definitions/snapshots/snapshot.ts';
import { encodeCall, encodeValue, type FormatVersion } from '../../src/definitions/format.ts';
import { change, initial, type MoreSteps } from './random-commands.ts';

/** For each format, the digest of each log as the first build with that format applies it. */
export const RECORDED = new URL('released-logs.json', import.meta.url);
const ENTRIES_A_LOG = 40;

const wrongSteps: MoreSteps = (target, value, pick) => {
  if (pick(true, true, false) || target instanceof Date || target instanceof Uint8Array) return [];
  const wrong = pick<unknown>(isNaN, Symbol('wrong'), /wrong/, { a: [target] }, [value, isNaN]);
  if (target instanceof Map) return [() => void target.set(pick<unknown>('a', 'b', wrong), wrong)];
  if (target instanceof Set) return [() => void target.add(wrong)];
  return [() => Reflect.set(target, pick('0', '1', '4', 'a'), wrong), () => Reflect.deleteProperty(target, '0')];
};

/** The result of each entry, and then the snapshot. `define` may be that of another build. */
function applyLog(define: typeof defineStateMachine, format: FormatVersion, log: number): string[] {
  const commands = { change: (state: object, seed: number) => change(state, seed, wrongSteps) };
  const replica = define({ name: 'random', state: initial, commands })();
  const results = Array.from({ length: ENTRIES_A_LOG }, (_, position) => {
    const entry = encodeCall('change', [log * 100 + position], 0, format);
    return JSON.stringify(replica.apply(entry, { index: position + 1, term: 1 }));
  });
  if (format > 1) return [...results, Buffer.from(replica.snapshot()).toString()];
  // As its first release has encoded it.
  const { declared, state } = decodeSnapshot(replica.snapshot());
  return [...results, `conclave/1 0\n${encodeValue([declared, state])}`];
}

/** The engine words some errors, and differently in each version of Node. */
export function digestOfLog(define: typeof defineStateMachine, format: FormatVersion, log: number): string {
  const lines = applyLog(define, format, log).map((line) =>
    line.includes('DataCloneError') ? 'DataCloneError' : line,
  );
  return digestOf(lines).slice(0, 16);
}
