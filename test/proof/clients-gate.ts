/** All tests of real clients, on brokers that wait as long as Kafka's, and the short ones in full on eager brokers. */
import { EAGER } from '../clients/clusters.js';
import type { Gate } from './gate.js';
import { markedFiles, runTests } from './run-tests.js';

/** This file keeps every core busy, so the clients of other files would miss their deadlines beside it. */
const WITH_BUSY_CPU = 'clients/copiers/thousand.test.ts';

export const gate: Gate = async (options) => {
  const marked = markedFiles('clients', options.size).filter((path) => path !== WITH_BUSY_CPU);
  const run = { gate: 'clients', runner: '../run.js' };
  const waiting = { ...run, variables: { [EAGER]: 'false' } };
  if (options.size === 'quick')
    return [await runTests({ ...waiting, goal: 'the clients that CI leaves out', words: marked }, options)];
  return [
    await runTests(
      { ...waiting, goal: "all clients, with Kafka's waits", words: ['test/clients/', ...marked] },
      options,
    ),
    await runTests({ ...run, goal: 'slow services, beside a busy CPU', words: [WITH_BUSY_CPU] }, options),
    await runTests({ ...run, goal: 'all clients, on eager brokers', words: ['test/clients/'] }, options),
  ];
};
