/**
 * A service of each client lives through 200 tests, with `clear()` between them. It prints the median times.
 * @proof It takes minutes, and downloads the clients once.
 */
import { suite } from 'uvu';
import { median } from '../../../bench/report/figure.js';
import { liveThrough } from './driver.js';
import { SERVICES } from './services.js';

const test = suite('a living service');
const PLAN = { tests: 200, carelessEvery: 5 };

const inMs = (times: readonly number[]): string => `${Math.round(median(times))} ms`;

for (const [name, service] of Object.entries(SERVICES)) {
  test(`${name}: each of ${PLAN.tests} tests gets exactly its own bills`, async () => {
    const times = await liveThrough(await service.find(), service, PLAN);
    const ofTests = times.map(({ testMs }) => testMs);
    const ofClears = times.filter(({ found }) => found?.killsBroker).map(({ clearMs }) => clearMs);
    console.log(`${name}: a test takes ${inMs(ofTests)}, and a clear() after a dead broker ${inMs(ofClears)}`);
  });
}

test.run();
