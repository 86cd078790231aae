/** The suites of Apache Kafka's own tests: their jars, and the stand-in compiled against those. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KAFKA_VERSION, SHORT_RUN } from '../../bench/kafka/jars.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { findJars, type Artifact } from '../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../support/project/repository.ts';

export interface Release {
  readonly version: string;
  /** Kafka's modules, each as `name` or `name:classifier`. */
  readonly modules: readonly string[];
  /** The binding of SLF4J to the logger that the tests read. */
  readonly logger: Artifact;
}

export interface Suite {
  readonly name: string;
  readonly release: Release;
  /** The modules whose test jars are searched for classes. */
  readonly tested: readonly string[];
}

const WITH_FIXTURES = [
  'kafka-clients',
  'kafka-server',
  'kafka-server-common',
  'kafka-storage',
  'kafka-metadata',
  'kafka-group-coordinator',
  'kafka-streams',
  'connect-runtime',
];

export const CURRENT: Release = {
  version: KAFKA_VERSION,
  logger: ['org.apache.logging.log4j', 'log4j-slf4j-impl', '2.25.5'],
  modules: [
    ...['kafka_2.13', 'kafka-server', 'kafka-tools', 'connect-runtime'].flatMap((name) => [name, `${name}:test`]),
    ...WITH_FIXTURES.map((name) => `${name}:test-fixtures`),
    'kafka-streams',
    'kafka-test-common-runtime',
    'kafka-test-common-internal-api',
  ],
};

/** Later releases do not publish the integration tests of Streams. */
const STREAMS: Release = {
  version: '3.9.1',
  logger: ['org.slf4j', 'slf4j-reload4j', '1.7.36'],
  modules: [
    ...['kafka_2.13', 'kafka-clients', 'kafka-streams', 'kafka-server-common'].flatMap((name) => [
      name,
      `${name}:test`,
    ]),
    'kafka-tools',
    'kafka-streams-test-utils',
  ],
};

export const SUITES: readonly Suite[] = [
  { name: 'requests', release: CURRENT, tested: ['kafka_2.13', 'kafka-server'] },
  { name: 'tools', release: CURRENT, tested: ['kafka-tools'] },
  { name: 'streams', release: STREAMS, tested: ['kafka-streams'] },
  { name: 'connect', release: CURRENT, tested: ['connect-runtime'] },
];

const LIBRARIES: readonly Artifact[] = [
  ['org.junit.jupiter', 'junit-jupiter', '5.14.4'],
  ['org.junit.platform', 'junit-platform-launcher', '1.14.4'],
  ['junit', 'junit', '4.13.2'],
  ['org.hamcrest', 'hamcrest', '2.2'],
  ['org.mockito', 'mockito-junit-jupiter', '5.20.0'],
  ['org.bouncycastle', 'bcpkix-jdk18on', '1.80'],
];

export const FOLDER = fileURLToPath(new URL('test/kafka-tests/', repositoryRoot));

/** Returns the folder of the jars, which Maven downloads once. */
export function findTestJars({ version, modules, logger }: Release): Promise<string> {
  const artifacts = modules.map((module): Artifact => {
    const [name = '', classifier = ''] = module.split(':');
    return ['org.apache.kafka', name, version, classifier];
  });
  const all = [...LIBRARIES, logger, ...artifacts];
  return findJars(`kafka-${version}-tests-${createHash('sha256').update(all.join()).digest('hex').slice(0, 8)}`, all);
}

/** Compiles the stand-in into a new folder in `scratch`, and returns a class path on which it comes first. */
export async function buildStandIn(release: Release, scratch: string): Promise<string> {
  const classes = join(scratch, release.version);
  mkdirSync(classes);
  const jars = await findTestJars(release);
  const classPath = [classes, FOLDER, join(jars, '*')].join(':');
  const sources = ['common', release.version.replace(/\.\d+$/, '')]
    .map((name) => join(FOLDER, 'java', name))
    .flatMap((folder) => readdirSync(folder).map((file) => join(folder, file)));
  const flags = [...SHORT_RUN.map((flag) => `-J${flag}`), '-proc:none', '-Xlint:all,-path,-classfile', '-Werror'];
  await runProgram(scratch, 'javac', [...flags, '-cp', classPath, '-d', classes, ...sources]);
  if (release === CURRENT)
    await runProgram(scratch, 'java', [...SHORT_RUN, '-cp', classPath, 'standin.Patches', classes]);
  return classPath;
}
