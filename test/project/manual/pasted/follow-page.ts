/**
 * A program that pastes the commands of one page into a shell, in their order, and exits with 1 if one ends otherwise
 * than the page says. Its arguments are the page, an empty folder, and a folder of Python packages. It must run in
 * namespaces of its own, which keep the pages' ports private and end what the commands leave running.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../../../src/base/errors/assert.ts';
import { eventually, withDeadline } from '../../../support/deadline.ts';
import { isInFull } from '../../../support/in-full.ts';
import { readProjectFile } from '../../../support/project/repository.ts';
import { readPageCommands } from './page-commands.ts';
import { notesFor } from './page-notes.ts';
import { pytestFileFor, writeReaderProject } from './reader-project.ts';

interface Terminal {
  output(): string;
  isRunning(): boolean;
  exitCode(): Promise<number | null>;
  pressCtrlC(): void;
}

const DEADLINE_MS = 300_000;
const STOPPED_BY_CTRL_C = 130;
const RUNS_UNTIL_CTRL_C = /conclave up\b(?!.* --(detach|check))/;
/** Before these, a reader stops the cluster that runs in the foreground. */
const NEEDS_NO_CLUSTER = /conclave (up|repair)\b/;

const [path = '', home = '', pythonPackages = ''] = process.argv.slice(2);
const { cwd, env } = writeReaderProject(home, pythonPackages);

/** A drill ends after its first fault. A benchmark measures briefly, so its comparison is only noise. */
function shortened(command: string): string {
  if (command.includes('conclave drill ')) return command.replace(' -- ', ' --budget 1ms -- ');
  if (!command.includes('conclave bench ')) return command;
  const threshold = /--(against|compare|checkout)/.test(command) ? ' --threshold 100000' : '';
  return `${command} --warm-up-ms 0 --run-ms 20 --repeats 1${threshold}`;
}

function paste(script: string): Terminal {
  // With a trap, the shell waits for its command after Ctrl-C, and ends with that command's exit code.
  const child = spawn('sh', ['-ec', `trap : INT\n${script}`], {
    cwd,
    env: { ...env, PYTEST_FILE: pytestFileFor(script) },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes) => (output += String(bytes)));
  const closed = once(child, 'close');
  return {
    output: () => `$ ${script}\n${output}`,
    isRunning: () => (child.exitCode ?? child.signalCode) === null,
    exitCode: () => withDeadline(script, DEADLINE_MS, closed).then(() => child.exitCode),
    pressCtrlC: () => process.kill(-must(child.pid, 'the shell has started'), 'SIGINT'),
  };
}

function report(problem: string, terminal: Terminal): void {
  console.log(`${path}: ${problem}:\n${terminal.output()}`);
  process.exitCode = 1;
}

async function expectExit(terminal: Terminal, expected = 0): Promise<void> {
  const exitCode = await terminal.exitCode();
  if (exitCode !== expected) report(`exit code ${String(exitCode)} instead of ${expected}`, terminal);
  else if (terminal.output().includes('no cluster of up --detach')) report('down has stopped nothing', terminal);
}

/** Resolves with null if the cluster does not start. */
async function startInForeground(script: string): Promise<Terminal | null> {
  const terminal = paste(script);
  await eventually(() => /^Serving /m.test(terminal.output()) || !terminal.isRunning(), script, DEADLINE_MS);
  if (terminal.isRunning()) return terminal;
  report(`it ends at once, with exit code ${String(await terminal.exitCode())}`, terminal);
  return null;
}

let foreground: Terminal | null = null;

async function stopForeground(): Promise<void> {
  if (foreground === null) return;
  if (foreground.isRunning()) foreground.pressCtrlC();
  await expectExit(foreground, STOPPED_BY_CTRL_C);
  foreground = null;
}

async function run(script: string, exitCode?: number): Promise<void> {
  if (NEEDS_NO_CLUSTER.test(script)) await stopForeground();
  if (RUNS_UNTIL_CTRL_C.test(script)) foreground = await startInForeground(script);
  else await expectExit(paste(script), exitCode);
}

const commands = readPageCommands(must(readProjectFile(path), 'the page exists'));
const notes = notesFor(
  path,
  commands.map(({ text }) => text),
);
for (const [at, { text, exports, files }] of commands.entries()) {
  const { cannotRun, before, exitCode } = notes[at] ?? {};
  if (cannotRun !== undefined || (!isInFull && text.startsWith('conclave run '))) continue;
  for (const [name, code] of Object.entries(files)) writeFileSync(join(cwd, name), code);
  if (before !== undefined) await run(before);
  await run([...exports, shortened(text)].join('\n'), exitCode);
}
await stopForeground();
