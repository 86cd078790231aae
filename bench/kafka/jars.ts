/** Finds the published jars of Apache Kafka, and runs a class of them. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

export const KAFKA_VERSION = '4.4.0';

/** The folder is either complete or missing. The tests fetch the jars into it; `--jars` names another folder. */
export function kafkaJarsFolder(): string {
  const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
  return join(cache, 'conclave', `kafka-${KAFKA_VERSION}`);
}

/** Null where this machine has no jars. */
export function installedKafkaJars(): string | null {
  const folder = kafkaJarsFolder();
  return existsSync(folder) ? folder : null;
}

/** Flags of the JVM for a short run. It starts faster without the compiler and the collector meant for long runs. */
export const SHORT_RUN = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'] as const;
/** The flags of Kafka's own `kafka-server-start.sh`. */
export const LONG_RUN = [
  '-Xmx1G',
  '-Xms1G',
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-Djava.awt.headless=true',
] as const;

/** Arguments of `java` that run a class of the jars. */
export function javaArguments(jars: string, flags: readonly string[], words: readonly string[]): string[] {
  return [...flags, '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', '-cp', `${jars}/*`, ...words];
}
