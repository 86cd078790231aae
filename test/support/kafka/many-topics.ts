/** A made-up file of the size that companies have: 118 topics with 1,643 partitions, in an OpenShift template. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';

const PARTITIONS = [1, 24, 3, 1, 12, 24, 6, 2, 64, 3, 1, 24, 16];
const CONFIGS = [
  { 'retention.ms': '172800000' },
  { 'retention.ms': '-1', 'retention.bytes': '4294967296' },
  { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '60000' },
  { 'cleanup.policy': 'compact,delete' },
];

const counts = [...Array.from({ length: 9 }, () => PARTITIONS).flat(), 14];
const objects = counts.map((partitions, number) => {
  const name = `team-${number % 7}.events-${number}`;
  const config = { 'min.insync.replicas': 2, ...CONFIGS[number % CONFIGS.length] };
  const metadata = { name, labels: { 'strimzi.io/cluster': '${CLUSTER}' } };
  const spec = { partitions, replicas: 3, topicName: name, config };
  return { apiVersion: 'kafka.strimzi.io/v1beta2', kind: 'KafkaTopic', metadata, spec };
});

const folder = mkdtempSync(join(tmpdir(), 'conclave-topics-'));
process.on('exit', () => rmSync(folder, { recursive: true }));
export const MANY_TOPICS = join(folder, 'topics.yaml');
writeFileSync(
  MANY_TOPICS,
  stringify({ apiVersion: 'v1', kind: 'Template', objects, parameters: [{ name: 'CLUSTER' }] }),
);
