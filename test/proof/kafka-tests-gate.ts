/** Apache Kafka's own tests of requests, tools, Streams and Connect, with Conclave in place of its brokers. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DEFAULT_LANES, runKafkaTests } from '../kafka-tests/run.js';
import type { Gate } from './gate.js';

export const gate: Gate = (output) => {
  const logs = mkdtempSync(join(tmpdir(), 'kafka-tests-'));
  return runKafkaTests({ wanted: ['*'], onKafka: false, lanes: DEFAULT_LANES, logs }, output);
};
