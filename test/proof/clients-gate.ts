/** All tests of real clients, on brokers that wait as long as Kafka's, and the short ones in full on eager brokers. */
import { EAGER } from '../clients/clusters.js';
import type { Gate } from './gate.js';
import { markedFiles, runTests } from './run-tests.js';

export const gate: Gate = (options) => {
  const words = ['test/clients/', ...markedFiles('clients')];
  const run = { runner: '../run.js', words, variables: { [EAGER]: 'false' } };
  const eager = { runner: '../run.js', words: ['test/clients/'] };
  return Promise.resolve([
    runTests({ gate: 'clients', goal: "all clients, with Kafka's waits", ...run }, options),
    runTests({ gate: 'clients', goal: 'all clients, on eager brokers', ...eager }, options),
  ]);
};
