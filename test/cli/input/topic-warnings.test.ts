/** The commands print the warnings of a topic file. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile, runCommand } from '../../support/cli/command.js';
import { withDataDir } from '../../support/storage/data-dirs.js';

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
    const flags = ['--strict', '--nodes=1', '--brokers=1', '--set=num.partitions=4', '--topics', await fileOf('first')];
    const command = [process.execPath, mainFile, 'import', await fileOf('second')];
    const { stdout, stderr } = await runCommand(['run', ...flags, '--', ...command]);
    for (const name of ['first', 'second']) {
      assert.match(stderr, `${name}.yaml:3: The field "owner" is ignored`);
      assert.match(stderr, `${name}.yaml:1: Topic "${name}" has no spec.partitions`);
    }
    assert.match(stderr, /"__transaction_state" of the file is skipped[^]*"__transaction_state" .*ordinary topic/);
    assert.match(stdout, '2 topics created');
  }));

test.run();
