/**
 * What `spring.test.ts` leaves out for its time.
 * @proof A service runs 200 tests, and Maven downloads a second release of Spring.
 */
import { suite } from 'uvu';
import { passInSpring } from './spring-project.js';

const test = suite('the JVM launcher under Spring, in full');

test('a service with transactions lives through 200 tests', () =>
  passInSpring(200, '-Dtest=LivingServiceTest', '-Dturns=200'));

test('the launcher works with Spring Boot 4 and JUnit 6', () => passInSpring(26, '-Pboot4'));

test.run();
