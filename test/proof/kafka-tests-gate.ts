/** Apache Kafka's own tests of requests, tools, Streams and Connect, with Conclave in place of its brokers. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DEFAULT_LANES, runKafkaTests } from '../kafka-tests/run.ts';
import type { Gate } from './gate.ts';

/** One short class of each suite. */
const QUICK_CLASSES = [
  'requests/OffsetFetchRequestTest',
  'tools/GetOffsetShellTest',
  'streams/JoinWithIncompleteMetadataIntegrationTest',
  'connect/TransformationIntegrationTest',
];

export const gate: Gate = (options) => {
  const wanted = options.size === 'quick' ? QUICK_CLASSES : ['*'];
  const logs = mkdtempSync(join(tmpdir(), 'kafka-tests-'));
  return runKafkaTests({ wanted, onKafka: false, lanes: DEFAULT_LANES, logs }, options);
};
