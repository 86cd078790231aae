/**
 * Services that stay connected live through each kind of leftover, with `clear()` between the tests.
 * @long Each test starts a service. In full, it starts a JVM, and downloads the clients once.
 */
import { suite } from 'uvu';
import { isInFull } from '../../support/in-full.ts';
import { liveThrough } from './driver.ts';
import { LEFTOVERS } from './leftovers.ts';
import { SERVICES } from './services.ts';

const test = suite('a living service');
const PLAN = { tests: 2 * LEFTOVERS.length, carelessEvery: 2 };

for (const name of ['kafkajs', ...(isInFull ? (['confluent-kafka', 'Java', 'franz-go'] as const) : [])] as const) {
  test(`${name}: every test gets exactly its own bills`, async () => {
    const service = SERVICES[name];
    const words = await service.find().catch((error: unknown) => {
      console.log(`skipped: ${name}: ${String(error)}`);
      return null;
    });
    if (words !== null) await liveThrough(words, service, PLAN);
  });
}

test.run();
