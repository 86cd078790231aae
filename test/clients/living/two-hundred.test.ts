/**
 * A service of each client lives through many tests, in full 200, with `clear()` between them. It prints the median
 * times.
 * @proof It takes minutes, and downloads the clients once.
 */
import { suite } from 'uvu';
import { median } from '../../../bench/report/figure.ts';
import { must } from '../../../src/base/errors/assert.ts';
import { isInFull } from '../../support/in-full.ts';
import { liveThrough, type TestTime } from './driver.ts';
import { SERVICES } from './services.ts';

const test = suite('a living service');
const PLAN = { tests: isInFull ? 200 : 15, carelessEvery: 5 };

const inMs = (times: readonly number[]): string => `${Math.round(median(times))} ms`;

const lives = new Map<string, Promise<TestTime[]>>();

// The services mostly wait. One after another, they would take longer than a test file may.
test.before(async () => {
  // A download or a build would take the CPU from the services that are already starting.
  await Promise.allSettled(Object.values(SERVICES).map((service) => service.find()));
  for (const [name, service] of Object.entries(SERVICES)) {
    const life = service.find().then((words) => liveThrough(words, service, PLAN));
    life.catch(() => undefined); // reported by its test
    lives.set(name, life);
  }
});

for (const name of Object.keys(SERVICES)) {
  test(`${name}: each of ${PLAN.tests} tests gets exactly its own bills`, async () => {
    const times = await must(lives.get(name), 'a life');
    const firstDeath = times.findIndex(({ found }) => found?.killsBroker);
    const [before, after] = [times.slice(0, firstDeath), times.slice(firstDeath)].map((part) =>
      inMs(part.filter(({ found }) => found === undefined).map(({ testMs }) => testMs)),
    );
    const ofClears = times.filter(({ found }) => found?.killsBroker).map(({ clearMs }) => clearMs);
    console.log(
      `${name}: a test takes ${before} before the first dead broker and ${after} after it, and a clear() that restarts one ${inMs(ofClears)}`,
    );
  });
}

test.run();
