/**
 * The tested clients, each as programs that a user would run: one writes the lines on its input, one reads as a member
 * of a group and prints, and others create and delete topics.
 */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findProgram } from '../../bench/peers/availability.ts';
import { buildWithGo, installWithNpm, installWithPip } from '../support/project/downloads.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { findKafkaJars, kafkaTool } from '../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../support/project/repository.ts';
import type { Words } from './line-process.ts';

export interface KafkaClient {
  /** Creates the topic with three partitions. */
  create(topic: string): Words;
  /** Writes each line of its input, and ends with the input. */
  produce(topic: string): Words;
  /** Reads from the group's committed offset, or from the oldest message without one. Ends after `count` messages. */
  consume(topic: string, group: string, count: number): Words;
  /** Null where the client cannot delete topics. */
  remove(topic: string): Words | null;
}

/** Rejects with the reason where the client is not available. */
type FindClient = (servers: string) => Promise<KafkaClient>;

/** With settings from a file, in the client's own format. */
type FindConfiguredClient = (servers: string, settingsFile: string) => Promise<KafkaClient>;

const scripts = fileURLToPath(new URL('test/clients/', repositoryRoot));

/** A client whose programs are all in one script. */
function scripted(program: Words, servers: string): KafkaClient {
  const run = (...words: string[]): Words => [...program, servers, ...words];
  return {
    create: (topic) => run('create', topic),
    produce: (topic) => run('produce', topic),
    consume: (topic, group, count) => run('consume', topic, group, String(count)),
    remove: (topic) => run('remove', topic),
  };
}

function fromDebian(module: string, script: string, debianPackage: string): FindClient {
  return async (servers) => {
    const python = '/usr/bin/python3';
    await runProgram(scripts, python, ['-c', `import ${module}`]).catch(() => {
      throw new Error(`python3 has no module ${module} (apt-get install ${debianPackage})`);
    });
    return scripted([python, join(scripts, script)], servers);
  };
}

const PYPI_VERSIONS = { 'confluent-kafka': '2.17.0', 'kafka-python': '3.0.13' };

/** Returns the folder with the current release of this client. */
export function installFromPypi(name: keyof typeof PYPI_VERSIONS, extras: string[] = []): Promise<string> {
  return installWithPip(`${name}${extras.length === 0 ? '' : `[${extras.join()}]`}==${PYPI_VERSIONS[name]}`);
}

/** The command that runs the script of this client with that release. */
export async function fromPypi(name: keyof typeof PYPI_VERSIONS): Promise<Words> {
  return ['env', `PYTHONPATH=${await installFromPypi(name)}`, 'python3', join(scripts, `${name}.py`)];
}

export const FRANZ_GO = { module: 'github.com/twmb/franz-go', version: 'v1.22.6' };

const findFranzGo: FindClient = async (servers) => {
  const source = readFileSync(join(scripts, 'franz.go'), 'utf8');
  return scripted([await buildWithGo('franz-go', FRANZ_GO, source)], servers);
};

const findPlatformatic: FindClient = async (servers) => {
  const script = join(await installWithNpm('@platformatic/kafka@2.20.0'), 'platformatic.mjs');
  cpSync(join(scripts, 'platformatic.js'), script);
  return scripted([process.execPath, script], servers);
};

const findKcat = async (servers: string, settings: readonly string[] = []): Promise<KafkaClient> => {
  const kcat = findProgram('kcat');
  if (kcat === null) throw new Error('there is no kcat on PATH (apt-get install kcat)');
  const run = (...words: string[]): Words => [kcat, ...settings, '-b', servers, ...words];
  const fromStart = ['-X', 'auto.offset.reset=earliest'];
  return {
    create: (topic) => run('-L', '-t', topic),
    // The program reads all of its input before it sends anything.
    produce: (topic) => [
      'sh',
      '-c',
      'while read -r line; do echo "$line" | "$@" || exit; done',
      'sh',
      ...run('-P', '-t', topic),
    ],
    consume: (topic, group, count) => run('-q', '-u', ...fromStart, '-c', String(count), '-G', group, topic),
    remove: () => null,
  };
};

const findJava = async (servers: string, settings: readonly string[] = []): Promise<KafkaClient> => {
  const jars = await findKafkaJars();
  const run = (name: string, ...words: string[]): Words => kafkaTool(jars, name, ...words);
  const at = ['--bootstrap-server', servers, ...settings];
  return {
    create: (topic) => run('TopicCommand', ...at, '--create', '--topic', topic, '--partitions', '3'),
    produce: (topic) => run('ConsoleProducer', ...at, '--topic', topic),
    consume: (topic, group, count) => {
      const from = ['--topic', topic, '--group', group, '--from-beginning'];
      return run('consumer.ConsoleConsumer', ...at, ...from, '--max-messages', String(count));
    },
    remove: (topic) => run('TopicCommand', ...at, '--delete', '--topic', topic),
  };
};

export const CLIENTS: Readonly<Record<string, FindClient>> = {
  kafkajs: async (servers) => scripted([process.execPath, join(scripts, 'kafkajs.js')], servers),
  kcat: (servers) => findKcat(servers),
  "Debian's confluent-kafka": fromDebian('confluent_kafka', 'confluent-kafka.py', 'python3-confluent-kafka'),
  "Debian's kafka-python": fromDebian('kafka', 'kafka-python.py', 'python3-kafka'),
  'confluent-kafka': async (servers) => scripted(await fromPypi('confluent-kafka'), servers),
  'kafka-python': async (servers) => scripted(await fromPypi('kafka-python'), servers),
  'franz-go': findFranzGo,
  '@platformatic/kafka': findPlatformatic,
  "Apache Kafka's console": (servers) => findJava(servers),
};

export const CONFIGURED_CLIENTS: Readonly<Record<string, FindConfiguredClient>> = {
  kcat: (servers, file) => findKcat(servers, ['-F', file]),
  "Apache Kafka's console": (servers, file) => findJava(servers, ['--command-config', file]),
};
