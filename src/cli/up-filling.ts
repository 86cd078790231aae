/** What `up` adds to a store: a topic file or the sample, and the requested brokers. */

import { fileURLToPath } from 'node:url';
import type { ClusterMetadata } from '../index.js';
import { usageError } from './errors.js';
import { readImportFile, type Filling } from './import-file.js';
import { isOwn, localBrokers } from './provision.js';
import type { ClusterDefaults, UpWork } from './up-command.js';

/** Relative to dist/src/cli. The compiler does not copy YAML, so the package contains the source file. */
const SAMPLE_TOPICS = fileURLToPath(new URL('../../../src/cli/sample-topics.yaml', import.meta.url));

/** Combines the brokers of the topic file, the requested ones, and the topics. */
export async function fillingOf(
  { topics, brokers, brokerOffset }: UpWork,
  defaults: ClusterDefaults,
): Promise<Filling> {
  if (topics === null && !defaults.hasSample) {
    return { brokers: localBrokers(brokers ?? defaults.brokers), fenced: [], topics: [] };
  }
  const path = topics ?? SAMPLE_TOPICS;
  const file = await readImportFile(path, brokerOffset);
  if (file.format === 'reassignment')
    throw usageError(`${path}: a reassignment file contains no topics; use it with conclave import`);
  const { filling } = file;
  const named = new Set(filling.brokers.map(({ id }) => id));
  const local = localBrokers(brokers ?? (named.size === 0 ? defaults.brokers : 0));
  return { ...filling, brokers: [...filling.brokers, ...local.filter(({ id }) => !named.has(id))] };
}

/** True if there are only topics of the sample, since an earlier run may have been interrupted while creating them. */
export function isSample({ topics }: ClusterMetadata, sample: Filling): boolean {
  return Object.keys(topics).every((topic) => sample.topics.some(({ name }) => name === topic));
}

/** True if there are only brokers that `up` registers. */
export function hasLocalBrokers({ brokers }: ClusterMetadata): boolean {
  return Object.values(brokers).every(isOwn);
}
