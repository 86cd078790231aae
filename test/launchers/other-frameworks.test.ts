/**
 * The JVM launcher under other releases of Spring Boot, Quarkus and TestNG.
 * @proof Maven downloads each of them.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { passInQuarkus, passInSpring, runInTestNg } from './spring-project.ts';

const test = suite('the JVM launcher under other frameworks');

test('the launcher and the drop-ins work with the newest supported Spring Boot', () => passInSpring(43, '-Pboot4'));

test('the channels of a Quarkus application are led to the cluster', () => passInQuarkus(1));

test("under TestNG, the manual's hooks isolate tests, and the annotation gets a warning", async () => {
  const output = await runInTestNg();
  if (output === null) return;
  assert.match(output, 'Tests run: 3, Failures: 0, Errors: 0, Skipped: 0');
  assert.equal(output.match(/(?<=cannot isolate the tests of )\w+/g), ['AnnotatedTest']);
});

test.run();
