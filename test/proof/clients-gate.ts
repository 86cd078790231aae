/** All tests of real clients, on brokers that wait as long as Kafka's, and on eager ones. */
import { EAGER } from '../clients/clusters.ts';
import type { Gate } from './gate.ts';
import { markedFiles, runTests } from './run-tests.ts';

const LIVING_SERVICES = 'clients/living/two-hundred.test.ts';
const SLOW_SERVICES = 'clients/copiers/thousand.test.ts';
/** Each of these files keeps every core busy. Beside other files, the clients of both would miss their deadlines. */
const RUN_ALONE = new Set([LIVING_SERVICES, SLOW_SERVICES]);

export const gate: Gate = async (options) => {
  const marked = markedFiles('clients', options.size).filter((path) => !RUN_ALONE.has(path));
  const run = { gate: 'clients', runner: '../run.ts' };
  const waiting = { ...run, variables: { [EAGER]: 'false' } };
  if (options.size === 'quick')
    return [await runTests({ ...waiting, goal: 'the clients that CI leaves out', words: marked }, options)];
  const words = ['test/clients/', ...marked];
  return [
    await runTests({ ...waiting, goal: "all clients, with Kafka's waits", words }, options),
    await runTests({ ...run, goal: 'services that stay connected', words: [LIVING_SERVICES] }, options),
    await runTests({ ...run, goal: 'slow services, beside a busy CPU', words: [SLOW_SERVICES] }, options),
    await runTests({ ...run, goal: 'all clients, on eager brokers', words }, options),
  ];
};
