/** For tests of the compiled command: a file of topics for it, and what it must print where it fails or succeeds. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import type { CommandResult } from '../support/cli/command.ts';

/** Returns the path. */
export async function writeTopics(folder: string, name: string, ...lines: readonly string[]): Promise<string> {
  const file = join(folder, `${name}.yaml`);
  await writeFile(file, lines.map((line) => `${line}\n`).join(''));
  return file;
}

/** Words for `up` where its six brokers and sample topics are not the subject. */
export async function smallCluster(folder: string): Promise<string[]> {
  const topic = ['kind: KafkaTopic', 'metadata: {name: small}', 'spec: {partitions: 3, replicas: 3}'];
  return ['--brokers', '3', '--topics', await writeTopics(folder, 'small', ...topic)];
}

/** Words for `up` where not even the replication of messages is the subject. */
export const ONE_BROKER = ['--brokers', '1', '--topic', 'small'];

export function assertFailure(result: CommandResult, exitCode: number, line: RegExp): void {
  assert.is(result.exitCode, exitCode, result.stderr);
  assert.match(result.stderr, line);
  assert.is(result.stderr.split('\n').length, 2, `one line and no stack trace: ${result.stderr}`);
  assert.is(result.stdout, '');
}

export interface Summary {
  nodes: number;
  brokers: number;
  topics: number;
  partitions: number;
  failoverMs: number;
  appliedIndex: number;
  stateHash: string;
  equal: boolean;
  leaderBefore: number;
  leaderAfter: number;
}

export function summaryOf(result: CommandResult): Summary {
  assert.is(result.exitCode, 0, result.stderr);
  assert.is(result.stderr, '');
  return JSON.parse(result.stdout) as Summary;
}
