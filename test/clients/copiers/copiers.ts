/**
 * One slow service for each client, with the settings under which a commit means that a message is done.
 *
 * Its arguments are the bootstrap servers, the longest time that a message takes in ms, and one or more routes, each as
 * `GROUP:INPUT:OUTPUT:CLIENT_ID:earliest|latest`. It writes "copy of VALUE" to partition 0 of the output. It prints
 * `received VALUE`, `copied VALUE` before the commit, and `noticed WHAT` for a rebalance or an error.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { javaArguments, SHORT_RUN } from '../../../bench/kafka/jars.ts';
import { buildWithGo } from '../../support/project/downloads.ts';
import { findKafkaJars } from '../../support/kafka/kafka-jars.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { FRANZ_GO, installFromPypi } from '../clients.ts';
import type { Words } from '../line-process.ts';

export const LONGEST_WORK_MS = 2_000;

const sourceOf = (file: string): string => fileURLToPath(new URL(`test/clients/copiers/${file}`, repositoryRoot));

/** Each resolves with the command, or rejects with the reason why the client is not available. */
export const COPIERS = {
  kafkajs: async () => [process.execPath, sourceOf('kafkajs.js')],
  librdkafka: async () => [
    'env',
    `PYTHONPATH=${await installFromPypi('confluent-kafka')}`,
    'python3',
    sourceOf('with-confluent-kafka.py'),
  ],
  java: async () => ['java', ...javaArguments(await findKafkaJars(), SHORT_RUN, [sourceOf('Copier.java')])],
  'franz-go': async () => [await buildWithGo('copier-franz', FRANZ_GO, readFileSync(sourceOf('franz.go'), 'utf8'))],
} satisfies Record<string, () => Promise<Words>>;

export type CopierName = keyof typeof COPIERS;
