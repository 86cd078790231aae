/** The commands make of a topic file what Kafka would, and print its warnings. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile, runCommand } from '../../support/cli/command.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('the warnings of a topic file');
const resourceOf = (name: string): string =>
  `kind: KafkaTopic\nmetadata: { name: ${name} }\nowner: ann\n---\n` +
  'kind: KafkaTopic\nmetadata: { name: __transaction_state }\nspec: { partitions: 1 }\n';

test('strict brokers skip an internal topic of --topics, and an import creates it', () =>
  withDataDir(async (folder) => {
    const fileOf = async (name: string): Promise<string> => {
      await writeFile(join(folder, `${name}.yaml`), resourceOf(name));
      return join(folder, `${name}.yaml`);
    };
    const flags = ['--strict', '--nodes=1', '--brokers=1', '--topics', await fileOf('first')];
    const command = [process.execPath, mainFile, 'import', await fileOf('second')];
    const { stdout, stderr } = await runCommand(['run', ...flags, '--', ...command]);
    for (const name of ['first', 'second']) assert.match(stderr, `${name}.yaml:3: The field "owner" is ignored`);
    assert.match(stderr, /"__transaction_state" of the file is skipped[^]*"__transaction_state" .*ordinary topic/);
    assert.match(stdout, '2 topics created');
  }));

test('a topic without counts gets the settings of the brokers, from --topics and from an import', () =>
  withDataDir(async (folder) => {
    for (const name of ['first', 'second'])
      await writeFile(join(folder, name), `kind: KafkaTopic\nmetadata: { name: ${name} }\n`);
    const settings = ['--set=num.partitions=4', '--set=default.replication.factor=2'];
    const flags = ['--nodes=1', '--brokers=2', ...settings, '--topics', join(folder, 'first')];
    const script = '"$0" "$1" import "$2" >&2 && "$0" "$1" topic list -o json';
    const command = ['sh', '-c', script, process.execPath, mainFile, join(folder, 'second')];
    const { stdout } = await runCommand(['run', ...flags, '--', ...command]);
    const topics = JSON.parse(stdout) as { name: string; numPartitions: number; replicationFactor: number }[];
    assert.equal(
      topics.map(({ name, numPartitions, replicationFactor }) => `${name} ${numPartitions} ${replicationFactor}`),
      ['first 4 2', 'second 4 2'],
    );
  }));

test.run();
