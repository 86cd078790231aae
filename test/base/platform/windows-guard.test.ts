/**
 * The guard for Windows, in a process that claims to run there. Scripts stand in for the system's programs, and the
 * processes are real. The gate `windows` runs the guard under Wine.
 * @long It waits for listings of processes.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../../src/base/platform/build-if-stale.ts';
import { eventually } from '../../support/deadline.ts';
import { isRunning } from '../../support/runtime/processes.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('the guard on Windows');

/** Prints the ids of a command and of its child, and ends both at a line on its input. */
const OWNER = `
  import { spawn } from 'node:child_process';
  Object.defineProperty(process, 'platform', { value: 'win32' });
  const { startGuard } = await import('${new URL('../../../src/base/platform/command-guard.ts', import.meta.url).href}');
  const guard = startGuard({ environment: process.env, hasOwnGroup: true, sharesOutput: true });
  const stdio = ['ignore', 'inherit', 'ignore'];
  guard.watch(spawn('sh', ['-c', 'sleep 300 & echo $$ $!; wait'], { ...guard.spawnOptions, stdio }));
  process.stdin.once('data', () => guard.endAll(0).then(() => guard.dismiss()));
`;
const LISTER = 'ps -e -o ppid= -o pid= | sed "s/^ *//"; echo >> "$SystemRoot/listed"';

async function startOwner(root: string, program: string, script: string) {
  const path = join(root, 'System32', program);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const env = { ...process.env, SystemRoot: root };
  const owner = spawn(process.execPath, ['--input-type=module', '-e', OWNER], { env });
  const [line] = (await once(owner.stdout, 'data')) as [Buffer];
  const pids = String(line).trim().split(' ');
  assert.equal(pids.map(isRunning), [true, true]);
  return { owner, pids, haveEnded: () => eventually(() => !pids.some(isRunning), 'the end of both processes') };
}

test('it ends a command and its child, which wmic has listed', () =>
  withDataDir(async (root) => {
    const { owner, haveEnded } = await startOwner(root, 'wbem/wmic.exe', LISTER);
    await eventually(() => existsSync(join(root, 'listed')), 'a listing');
    owner.stdin.end('\n');
    await Promise.all([haveEnded(), once(owner, 'exit')]);
  }));

test('it ends them after its owner was killed, with PowerShell where wmic is missing', () =>
  withDataDir(async (root) => {
    const { owner, haveEnded } = await startOwner(root, 'WindowsPowerShell/v1.0/powershell.exe', LISTER);
    await eventually(() => existsSync(join(root, 'listed')), 'a listing');
    owner.kill('SIGKILL');
    await haveEnded();
  }));

test('without a listing, taskkill gets the tree of the command', () =>
  withDataDir(async (root) => {
    const script = 'echo "$@" > "$SystemRoot/words"; kill -s KILL $(ps -o pid= --ppid "$4") "$4"';
    const { owner, pids, haveEnded } = await startOwner(root, 'taskkill.exe', script);
    owner.stdin.end('\n');
    await Promise.all([haveEnded(), once(owner, 'exit')]);
    assert.is(readFileSync(join(root, 'words'), 'utf8'), `/F /T /PID ${pids[0]}\n`);
  }));

test.run();
