/**
 * The worked example of the manual: its test passes, the drill breaks it as the page shows, and the fix passes. The
 * page marks the test as `javascript`, since blocks in `js` are run without a cluster.
 * @proof It runs two whole drills.
 * @quick
 */
import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { startCommand, type CommandResult } from '../../support/cli/command.ts';
import { readCodeBlocks } from '../../support/project/pages.ts';
import { readProjectFile, repositoryRoot } from '../../support/project/repository.ts';

const test = suite('the example of a drill');
const blocks = readCodeBlocks(must(readProjectFile('src/docs/guides/drill-example.md'), 'the page'));
const blocksIn = (wanted: string): string[] =>
  blocks.filter(({ language }) => language === wanted).map(({ code }) => code);

async function drill(service: string | undefined): Promise<CommandResult> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-example-'));
  const folder = temporary.path;
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(fileURLToPath(repositoryRoot), join(folder, 'node_modules', 'conclave'));
  symlinkSync(fileURLToPath(new URL('node_modules/kafkajs', repositoryRoot)), join(folder, 'node_modules', 'kafkajs'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'orders.js'), must(service, 'the service'));
  writeFileSync(join(folder, 'orders.test.js'), blocksIn('javascript').join());
  return await startCommand(['drill', '--', process.execPath, join(folder, 'orders.test.js')], {}, 600_000).ended;
}

test('the drill breaks the service as the page shows, and passes the fix', async () => {
  const [faulty, fixed] = blocksIn('js');
  const [before, after] = await Promise.all([drill(faulty), drill(fixed)]);
  assert.equal([before.exitCode, after.exitCode], [1, 0], `${before.stdout}${after.stdout}${after.stderr}`);
  // The other lines depend on the order in which the brokers respond.
  for (const line of blocksIn('text')
    .join()
    .match(/^(FAILED| {2}Fault|not reached) .*/gm) ?? ['no report'])
    assert.ok(before.stdout.includes(line), `${line} is missing in\n${before.stdout}`);
  assert.is(after.stdout.match(/^passed /gm)?.length, 5, after.stdout);
});

test.run();
