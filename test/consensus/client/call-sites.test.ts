/** How many calls get their stack captured. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CallSites } from '../../../src/consensus/client/call-sites.ts';
import { createProposer } from '../../../src/consensus/client/proposer.ts';
import { MachineClients } from '../../../src/definitions/client/machine-clients.ts';
import { defineText } from '../node/driven-store.ts';
import { Bench } from './client-suite.ts';

test('a load gets few captures, and the full limit returns after it', () => {
  const sites = new CallSites();
  const captures = [200, 500, 500, 100, 500, 0, 0, 0, 100].map((calls, second) => {
    let captured = 0;
    for (let call = 0; call < calls; call += 1) if (sites.capture(second * 1_000) !== null) captured += 1;
    return captured;
  });
  assert.equal(captures, [200, 200, 20, 20, 200, 0, 0, 0, 100]);
});

test("a call that times out captures one stack, which has the caller's line", async () => {
  const bench = new Bench();
  const prepareStackTrace: unknown = Reflect.get(Error, 'prepareStackTrace');
  const stacks: Error[] = [];
  Error.prepareStackTrace = (error, frames) => {
    if (frames.length > 0) stacks.push(error);
    return [String(error), ...frames.map((frame) => `${frame.getFunctionName()} (file:1)`)].join('\n    at ');
  };
  try {
    const client = new MachineClients(createProposer(bench.router)).create(defineText(), { timeoutMs: 1 });
    const waitForError = async (): Promise<Error | undefined> => {
      try {
        await client.text();
        return undefined;
      } catch (error) {
        return error as Error;
      }
    };
    // Only the first 200 calls of a second capture their stack in advance.
    const errors = (await Promise.all(Array.from({ length: 300 }, waitForError))).slice(200);
    for (const error of errors) assert.match(String(error?.stack), 'waitForError');
    assert.ok(errors.every((error) => stacks.includes(error as Error)));
    assert.is(stacks.length, 300);
  } finally {
    Error.prepareStackTrace = prepareStackTrace as never;
    bench.end();
  }
});

test.run();
