/**
 * The options of `up` that give the brokers Kafka's own settings, and the short ones for ports, topics and the release.
 */
import { InvalidArgumentError, type Command } from 'commander';
import { findRelease, RELEASE_FORM } from '../../kafka/protocol/releases.ts';
import { expandHome } from '../options.ts';
import { repeatable } from '../remote/verbs.ts';

/** A topic given as `NAME[:PARTITIONS[:REPLICAS[:CLEANUP_POLICY]]]`. Undefined fields take the brokers' defaults. */
export interface NamedTopic {
  name: string;
  partitions: number | undefined;
  replicas: number | undefined;
  cleanupPolicy: string | undefined;
}

/** The options as Commander returns them. */
export interface BrokerConfigOptions {
  /** One file for each broker. */
  config?: string[];
  set?: (readonly [name: string, value: string])[];
  configFromEnv?: boolean;
  port?: number;
  firstBrokerId?: 0 | 1;
  kafkaVersion?: string;
  racks?: string[];
  empty?: boolean;
  topic?: NamedTopic[];
  /** The defaults of the container image that a drop-in replaces. All other settings take precedence. */
  ofImage?: readonly (readonly [name: string, value: string])[];
  /** That image has a release of Kafka before 4.0. */
  isOldImage?: boolean;
}

const FLAGS = {
  config: '--config',
  set: '--set',
  configFromEnv: '--config-from-env',
  port: '--port',
  firstBrokerId: '--first-broker-id',
  kafkaVersion: '--kafka-version',
  racks: '--racks',
  empty: '--empty',
  topic: '--topic',
  ofImage: '--like',
  isOldImage: '--like',
} as const satisfies Record<keyof BrokerConfigOptions, string>;

export const TOPIC_FORM = 'NAME[:PARTITIONS[:REPLICAS]], such as orders:6:1';

export function addBrokerConfigOptions(command: Command): Command {
  return command
    .option(
      '--topic <name:partitions:replicas>',
      'a topic to create; the numbers are optional (may be repeated)',
      repeatable(parseTopic),
    )
    .option('--empty', 'create no sample topics')
    .option(
      '--port <port>',
      'port of the first broker; the others take the next free ones; 0: any (default: 9092 with up, else any)',
      parsePort,
    )
    .option(
      '--first-broker-id <id>',
      "with 0, Kafka's clients see each broker's id lower by 1 (default: 1)",
      parseFirstId,
    )
    .option('--racks <names>', 'racks that new brokers take in turn, such as east,west', parseRacks)
    .option(
      '--kafka-version <release>',
      'offer only the APIs of this release of Kafka, such as 3.6 (default: 4.4)',
      parseRelease,
    )
    .option(
      '--config <properties>',
      "Kafka's server.properties for one broker (may be repeated for more)",
      repeatable(expandHome),
    )
    .option('--config-from-env', "read the settings of one broker from the KAFKA_* variables of Kafka's images")
    .option('--set <name=value>', "a setting of Kafka's brokers (may be repeated)", repeatable(parseSetting));
}

/** Picks the broker options that were given. */
export function brokerConfigOf(options: BrokerConfigOptions): BrokerConfigOptions {
  return Object.fromEntries(Object.entries(options).filter(([name]) => name in FLAGS));
}

/** The flag of the first of these options that was given. */
export function givenFlag(
  options: BrokerConfigOptions,
  names: readonly (keyof BrokerConfigOptions)[],
): string | undefined {
  const given = names.find((name) => options[name] !== undefined);
  return given === undefined ? undefined : FLAGS[given];
}

/** Returns null if `text` does not have the form of a `NamedTopic`. */
export function namedTopic(text: string): NamedTopic | null {
  const [, name, partitions, replicas, cleanupPolicy] =
    /^([^:\s]+)(?::([1-9]\d{0,8})?(?::([1-9]\d{0,3})?(?::([a-z,]+))?)?)?$/.exec(text) ?? [];
  if (name === undefined) return null;
  const countOf = (digits?: string): number | undefined => (digits === undefined ? undefined : Number(digits));
  return { name, partitions: countOf(partitions), replicas: countOf(replicas), cleanupPolicy };
}

function parseTopic(text: string): NamedTopic {
  const topic = namedTopic(text);
  if (topic === null) throw new InvalidArgumentError(`It must be ${TOPIC_FORM}.`);
  return topic;
}

function parseRacks(text: string): string[] {
  const racks = text.split(',').map((rack) => rack.trim());
  if (racks.includes(''))
    throw new InvalidArgumentError('It must be names with commas between them, such as east,west.');
  return racks;
}

function parseRelease(text: string): string {
  const release = findRelease(text);
  if (release === undefined) throw new InvalidArgumentError(`It must be ${RELEASE_FORM}.`);
  return release;
}

function parsePort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError('It must be a port from 0 to 65535.');
}

function parseFirstId(text: string): number {
  if (text === '0' || text === '1') return Number(text);
  throw new InvalidArgumentError('It must be 0 or 1.');
}

export function parseSetting(text: string): readonly [string, string] {
  const [, name, value] = /^\s*([^\s=]+)\s*=(.*)$/s.exec(text) ?? [];
  if (name !== undefined && value !== undefined) return [name, value.trim()];
  throw new InvalidArgumentError('It must be NAME=VALUE, such as num.partitions=3.');
}
