/**
 * Bytes are copied and encoded by built-in functions, and not one at a time.
 * @long It counts steps with the profiler, which would slow other files down.
 * @alone The steps of code that another file has already run are not all counted.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { fromJson, toJson } from '../../../src/consensus/state-machine/plain-data.ts';
import { hostUserMachine } from '../../../src/consensus/state-machine/user-machine.ts';
import { measure } from '../../support/runtime/work.ts';

const test = suite('byte results');

test('a result, its stored form and a dump take no step for each byte', async () => {
  const bytes = new Uint8Array(100_000).fill(0xfe).subarray(1);
  const machine = hostUserMachine({ apply: () => bytes, snapshot: () => bytes, restore: () => undefined });
  const results: unknown[] = [];
  const { steps } = await measure(() => {
    results.push(fromJson(toJson(machine.apply(bytes, { index: 1, term: 1 }))), machine.dump());
  });
  assert.equal(results, [bytes, 'fe'.repeat(bytes.length)]);
  assert.ok(steps < bytes.length / 10, `${steps} steps`);
});

test.run();
