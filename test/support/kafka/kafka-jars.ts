/**
 * Apache Kafka from its published jars: its own clients and tools, and a broker to compare with. Maven downloads them
 * once, into a cache outside the project.
 */
import { basename } from 'node:path';
import { javaArguments, KAFKA_VERSION, kafkaJarsFolder, SHORT_RUN } from '../../../bench/kafka/jars.ts';
import { findProgram } from '../../../bench/peers/availability.ts';
import { download } from '../project/downloads.ts';

export type Artifact = readonly [group: string, name: string, version: string, classifier?: string];

const AVRO_VERSION = '1.12.2';
const logging: Artifact = ['org.slf4j', 'slf4j-simple', '1.7.36'];
const tools: readonly Artifact[] = [
  ['org.apache.kafka', 'kafka_2.13', KAFKA_VERSION],
  ['org.apache.kafka', 'kafka-tools', KAFKA_VERSION],
  logging,
];
const streams: readonly Artifact[] = [['org.apache.kafka', 'kafka-streams', KAFKA_VERSION], logging];

function projectOf(artifacts: readonly Artifact[]): string {
  const dependencies = artifacts.map(([group, artifact, version, classifier = '']) => {
    const name = `<groupId>${group}</groupId><artifactId>${artifact}</artifactId>`;
    return `<dependency>${name}<version>${version}</version><classifier>${classifier}</classifier></dependency>`;
  });
  return `<project><modelVersion>4.0.0</modelVersion><groupId>conclave</groupId><artifactId>jars</artifactId>
<version>1</version><dependencies>${dependencies.join('\n')}</dependencies></project>`;
}

/** The folder of the jars. Rejects with the reason if they are not available. */
export function findKafkaJars(): Promise<string> {
  return findJars(kafkaJarsFolder(), tools);
}

/** The same for the broker of an older release, such as `3.6.2`. */
export function findBrokerJars(version: string): Promise<string> {
  return findJars(`kafka-${version}`, [['org.apache.kafka', 'kafka_2.13', version], logging]);
}

/** The same for applications of Kafka Streams. */
export function findStreamsJars(): Promise<string> {
  return findJars(`${kafkaJarsFolder()}-streams`, streams);
}

/** The same for Apache Avro. */
export function findAvroJars(): Promise<string> {
  return findJars(`avro-${AVRO_VERSION}`, [['org.apache.avro', 'avro', AVRO_VERSION]]);
}

/** Returns the folder of the cache that has these artifacts and all that they depend on. */
export async function findJars(folder: string, artifacts: readonly Artifact[]): Promise<string> {
  if (findProgram('java') === null) throw new Error('there is no java on PATH (install a JDK 25)');
  const command = [
    'mvn',
    '--batch-mode',
    '--quiet',
    '--update-snapshots',
    'dependency:copy-dependencies',
    '-DoutputDirectory=.',
  ] as const;
  return download(basename(folder), command, { 'pom.xml': projectOf(artifacts) });
}

/** The command that runs one of Apache Kafka's own tools. */
export function kafkaTool(jars: string, name: string, ...words: string[]): [string, ...string[]] {
  return ['java', ...javaArguments(jars, SHORT_RUN, [`org.apache.kafka.tools.${name}`, ...words])];
}
