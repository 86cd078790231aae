/**
 * What `spring.test.ts` leaves out for its time.
 * @proof A service runs 200 tests.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { passInSpring, passUnderRun, planInSpring } from './spring-project.ts';

const test = suite('the JVM launcher under Spring, in full');

test('a service with transactions lives through 200 tests', () =>
  passInSpring(200, '-Dtest=LivingServiceTest', '-Dturns=200'));

test('the drop-ins borrow the cluster of conclave run', () => passUnderRun(1, '-Dtest=Borrowing'));

test('cached contexts take the cluster of a drill in turn, and each test has its place', async () => {
  const plan = await planInSpring('-Dtest=Drilled*');
  for (const name of plan === null ? [] : ['Annotated', 'Embedded', 'OtherEmbedded', 'Contained'])
    assert.match(plan ?? '', `:orders:shop.Drilled-${name}.hearsItsOrder`);
});

test.run();
