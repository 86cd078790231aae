/**
 * The project of a reader, which has the tests and services that the pages' commands name. Every service is the ledger
 * of the recipe for drills. A test without a service writes one message with kcat, which starts faster than pytest.
 */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { mainFile } from '../../../support/cli/command.ts';
import { repositoryRoot } from '../../../support/project/repository.ts';
import { readSharedFiles } from '../../../support/project/pages.ts';

const root = fileURLToPath(repositoryRoot);
const script = (...lines: string[]): string => ['#!/bin/sh -e', ...lines, ''].join('\n');
const write = (client: string, topic: string): string =>
  `echo tea | kcat -P -b "$KAFKA_BOOTSTRAP_SERVERS" -X client.id=${client} -t ${topic} -p 0`;
const OTHER_RUNNER = script('exec pytest');
const SERVICE = script('kcat -L -b "$KAFKA_BOOTSTRAP_SERVERS" -t payments', 'exec python3 ledger.py');

const FILES: Readonly<Record<string, string>> = {
  'package.json': JSON.stringify({ type: 'module', scripts: { test: 'pytest', start: './serve --port 8080' } }),
  'node_modules/.bin/conclave': script(`exec "${process.execPath}" "${mainFile}" "$@"`),
  'node_modules/.bin/pytest': script(
    '[ -z "$PYTEST_FILE" ] || exec python3 -m pytest -p conclave.pytest_plugin "$PYTEST_FILE" "$@"',
    // kcat cannot log in to Amazon MSK. `clients/msk` tests that with AWS's libraries.
    '[ -z "$AWS_REGION" ] || exit 0',
    write('shop', 'orders'),
  ),
  'node_modules/.bin/go': OTHER_RUNNER,
  'node_modules/.bin/make': OTHER_RUNNER,
  'node_modules/.bin/mvn': OTHER_RUNNER,
  'node_modules/.bin/python': SERVICE,
  ...readSharedFiles(),
  'kcat.conf': '',
  relay: SERVICE,
  serve: script('python3 -m http.server --bind 127.0.0.1 "$2" &', 'exec ./relay'),
  health: '',
  'test_billing.py': `import os\ndef test_refund(kafka_cluster):\n    assert os.system('${write('billing', 'bills')}') == 0\n`,
};

/** Writes the project into `home`. `pythonPackages` has the requirements of the recipe. */
export function writeReaderProject(home: string, pythonPackages: string): { cwd: string; env: NodeJS.ProcessEnv } {
  const cwd = join(home, 'shop');
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text, { mode: 0o755 });
  }
  for (const name of ['ledger.py', 'test_ledger.py']) cpSync(join(root, 'test/recipes/drill', name), join(cwd, name));
  symlinkSync(root, join(cwd, 'node_modules/conclave'));
  for (const name of ['kafkajs', 'zod']) symlinkSync(join(root, 'node_modules', name), join(cwd, 'node_modules', name));
  // The launcher as its wheel has it, with this checkout as its runtime.
  cpSync(join(root, 'src/launchers/python/conclave'), join(cwd, 'conclave'), { recursive: true });
  symlinkSync(root, join(cwd, 'conclave/runtime_files'));
  const env = {
    PATH: [join(cwd, 'node_modules/.bin'), dirname(process.execPath), process.env['PATH']].join(delimiter),
    HOME: home,
    TMPDIR: home,
    REPOSITORY: root,
    PYTHONPATH: pythonPackages,
    KCAT_CONFIG: join(cwd, 'kcat.conf'),
    npm_config_update_notifier: 'false',
  };
  return { cwd, env };
}

/** The file that real pytest runs for a command, or '' if the test with kcat is enough. */
export function pytestFileFor(command: string): string {
  if (/ledger|--service/.test(command)) return 'test_ledger.py';
  return /--each-test|test_refund/.test(command) ? 'test_billing.py' : '';
}
