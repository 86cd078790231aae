/** K1: generated Kafka requests in every version of every API. None ends a broker or stays without a response. */
import { fuzzBroker } from '../malformed/kafka-campaign.ts';
import type { Gate } from './gate.ts';

export const gate: Gate = async ({ size, progress, tell }) => {
  const seeds = { quick: 1, full: 4, long: 200 }[size];
  let answered = 0;
  let refused = 0;
  let failures = 0;
  for (let seed = 1; seed <= seeds; seed += 1) {
    progress(`seed ${seed} of ${seeds}`);
    const report = await fuzzBroker(seed, 20, 10);
    for (const failure of report.failures) tell(failure);
    answered += report.answered;
    refused += report.refused;
    failures += report.failures.length;
  }
  const wanted = seeds * 4_500;
  return [
    {
      gate: 'K1',
      goal: `${wanted.toLocaleString('en')} Kafka requests with a heap of 256 MB: each answered or refused`,
      reached: `${answered.toLocaleString('en')} answered, ${refused.toLocaleString('en')} refused, ${failures} failures`,
      anchor: 'none states one',
      passed: failures === 0 && answered + refused >= wanted,
    },
  ];
};
