/**
 * What `spring.test.ts` leaves out for its time.
 * @proof A service runs 200 tests, and Maven downloads Quarkus and two more releases of Spring.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { passInQuarkus, passInSpring, passUnderRun, planInSpring, runInTestNg } from './spring-project.js';

const test = suite('the JVM launcher under Spring, in full');

test('a service with transactions lives through 200 tests', () =>
  passInSpring(200, '-Dtest=LivingServiceTest', '-Dturns=200'));

test('the launcher and the drop-ins work with the oldest supported Spring Boot', () =>
  passInSpring(43, '-Dboot=3.4.0'));

test('the launcher and the drop-ins work with the newest supported Spring Boot', () => passInSpring(43, '-Pboot4'));

test('the drop-ins borrow the cluster of conclave run', () => passUnderRun(1, '-Dtest=Borrowing'));

test('cached contexts take the cluster of a drill in turn, and each test has its place', async () => {
  const plan = await planInSpring('-Dtest=Drilled*');
  for (const name of plan === null ? [] : ['Annotated', 'Embedded', 'OtherEmbedded', 'Contained'])
    assert.match(plan ?? '', `:orders:shop.Drilled-${name}.hearsItsOrder`);
});

test('the channels of a Quarkus application are led to the cluster', () => passInQuarkus(1));

test("under TestNG, the manual's hooks isolate tests, and the annotation gets a warning", async () => {
  const output = await runInTestNg();
  if (output === null) return;
  assert.match(output, 'Tests run: 3, Failures: 0, Errors: 0, Skipped: 0');
  assert.equal(output.match(/(?<=cannot isolate the tests of )\w+/g), ['AnnotatedTest']);
});

test.run();
