/** The part of a test's output that a drill's report shows. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { excerptOf } from '../../src/drill/output/excerpt.ts';

const diff = Array.from({ length: 40 }, (_, number) => `line ${number}`);
const linesOf = (output: readonly string[]): string[] => excerptOf(output.join('\n'), 'end').split('\n');

test('the last error is shown even if a long diff follows it', () => {
  const error = "FAILED test_ledger.py::test_stored - AssertionError: assert set() == {'p0'}";
  assert.equal(linesOf(['collected 1 item', error, ...diff]), [error, ...diff.slice(0, 4), '…', ...diff.slice(-19)]);
});

test('otherwise the last 25 lines are shown', () => {
  assert.equal(linesOf(diff), diff.slice(-25));
  assert.equal(linesOf([...diff, 'Error: no row']), [...diff.slice(-24), 'Error: no row']);
});

test("node:test's assertion is shown instead of its suite's failure or a client's later error", () => {
  const later = ["  failureType: 'subtestsFailed'", "  error: '1 subtest failed'", 'KafkaJSError: closed', ...diff];
  for (const error of [
    "    error: 'the basket has changed'",
    '    error: |-',
    'AssertionError [ERR_ASSERTION]: no tea',
  ])
    assert.is(linesOf(["    failureType: 'testCodeFailure'", error, ...diff, ...later])[0], error);
});

test.run();
