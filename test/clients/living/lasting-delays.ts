/** Shows that a fault costs only its own test, by what the waits of later tests have waited for. */
import * as assert from 'uvu/assert';
import type { Leftover } from './leftovers.ts';
import type { Service } from './services.ts';

/** What a test may wait for before any fault: its own orders and bills. */
const OWN_WORK = /has not fetched partition|is waiting for the response to a write/;
const COMMIT = /has not committed that/;
/**
 * A timer can pass for work by chance, with or without a fault. Five commits withdraw that guess, a fault in between
 * delays that, and one interval of Kafka Streams spans several tests.
 */
const MAX_TESTS_WAITING_FOR_TIMER = 15;

export function assertNoLastingDelay(
  { commitsAsItWorks }: Service,
  tests: readonly { readonly found: Leftover | undefined; readonly waitedFor: readonly string[] }[],
): void {
  assert.ok(
    tests.some(({ waitedFor }) => waitedFor.length > 0),
    'no wait was recorded',
  );
  const later = [...tests.entries()].filter(([test, { found }]) => test > 0 && found === undefined);
  const reasons = later.flatMap(([test, { waitedFor }]) => waitedFor.map((reason) => `test ${test}: ${reason}`));
  assert.equal(
    reasons.filter((reason) => !OWN_WORK.test(reason) && !COMMIT.test(reason)),
    [],
  );
  if (commitsAsItWorks) return;
  const delayed = later.flatMap(([test, { waitedFor }]) => (waitedFor.some((each) => COMMIT.test(each)) ? test : []));
  assert.ok(delayed.length <= MAX_TESTS_WAITING_FOR_TIMER, `tests ${delayed.join(', ')} waited for a commit timer`);
}
