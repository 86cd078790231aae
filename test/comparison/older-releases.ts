/** The older releases of Apache Kafka with which brokers of the same `kafkaVersion` are compared. */
import { must } from '../../src/base/errors/assert.ts';
import { findBrokerJars, findKafkaJars } from '../support/kafka/kafka-jars.ts';
import type { Scenario } from './scenario.ts';

interface OlderRelease {
  readonly version: string;
  /** The scenarios that are compared with it, and recorded. */
  readonly scenarios: readonly string[];
}

export const OLDER_RELEASES: Readonly<Record<string, OlderRelease>> = {
  '2.8': { version: '2.8.2', scenarios: ['common-errors'] },
  '3.6': {
    version: '3.6.2',
    scenarios: ['common-errors', 'topics', 'settings', 'produce', 'fetch', 'acls', 'classic-groups', 'transactions'],
  },
};

/** `release`: by default the newest. */
export function scenariosOf(all: readonly Scenario[], release?: string): Scenario[] {
  return all.filter(({ name }) => release === undefined || OLDER_RELEASES[release]?.scenarios.includes(name));
}

export function jarsOf(release?: string): Promise<string> {
  return release === undefined ? findKafkaJars() : findBrokerJars(must(OLDER_RELEASES[release], 'a release').version);
}
