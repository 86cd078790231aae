/** `simulate()` with a definition's `args`. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { simulate } from '../../src/simulation/testing.ts';
import { hotel } from '../support/machines/hotel-machine.ts';
import { warningsOf } from '../support/warnings.ts';

const test = suite('simulated calls with schemas');

test('a refusal counts as a throw, and never reaches the handler', async () => {
  const warnings = await warningsOf(() => {
    const { commands } = simulate({
      stateMachine: hotel,
      seeds: 3,
      operations: (random, calls) => calls.book('a', random.pick([1, -1_000])),
      queries: (_random, calls) => calls.nights(1 as never),
      invariants: { positive: ({ nights }) => (nights.get('a') ?? 0) >= 0 },
      postconditions: { valid: ({ args }) => args[1] === 1 },
    });
    const { successes = 0, throws = 0 } = commands?.['book'] ?? {};
    assert.ok(successes > 0 && throws > 0);
  });
  assert.is(warnings.length, 1);
  assert.match(warnings.join(), /Every simulated call of nights\(\) has thrown.*room is invalid/);
});

test.run();
