/**
 * Runs a `conclave` command in the test's own process, which saves the start of Node and the loading of the command.
 * Use `command.ts` where the process is the subject: its signals, streams or end, or a user's module that it loads.
 */
import { setImmediate } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import { rewordWarningsWith } from '../../../src/base/errors/warn.ts';
import { parseCommandLine, type Request } from '../../../src/cli/command-line.ts';
import { describeError, ExitCode, exitCodeOf, remark } from '../../../src/cli/errors.ts';
import type { Terminal } from '../../../src/cli/output/terminal.ts';
import { warningInCommandTerms } from '../../../src/cli/rewording.ts';
import { withDeadline } from '../deadline.ts';
import type { CommandResult } from './command.ts';

type Environment = Readonly<Record<string, string>>;

const DEADLINE_MS = 120_000;

/** Process warnings count as output on stderr, so the test must not run anything else meanwhile that warns. */
export async function runInProcess(words: readonly string[], environment: Environment = {}): Promise<CommandResult> {
  let stdout = '';
  let stderr = '';
  const interrupt = new AbortController();
  const terminal: Terminal = {
    stdout: { write: (text) => (stdout += text) },
    stderr: { write: (text) => (stderr += text) },
    environment,
    interrupt: interrupt.signal,
  };
  const printWarning = ({ name, message }: Error): unknown => terminal.stderr.write(`${name}: ${message}\n`);
  // Node emits a warning in the next tick, so earlier ones may still be pending.
  await setImmediate();
  process.on('warning', printWarning);
  rewordWarningsWith(warningInCommandTerms);
  try {
    const exitCode = await withDeadline(`conclave ${words.join(' ')}`, DEADLINE_MS, run(words, terminal));
    await setImmediate();
    return { exitCode, signal: null, stdout, stderr };
  } finally {
    interrupt.abort();
    rewordWarningsWith((message) => message);
    process.off('warning', printWarning);
  }
}

/** The stdout of a command that must succeed and print nothing on stderr. */
export async function printedInProcess(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runInProcess(words);
  assert.equal([exitCode, stderr], [0, ''], `${words.join(' ')}: ${stderr}`);
  return stdout;
}

async function run(words: readonly string[], terminal: Terminal): Promise<number> {
  try {
    const request = parse(words, terminal);
    return request === undefined ? ExitCode.ok : await answer(request, terminal);
  } catch (error) {
    remark(terminal.stderr, describeError(error));
    return exitCodeOf(error);
  }
}

/** The parser reads variables such as `CONCLAVE_URL` from the process. */
function parse(words: readonly string[], { stdout, environment }: Terminal): Request | undefined {
  const before = Object.keys(environment).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, environment);
  try {
    return parseCommandLine(words, { stdout: (text) => void stdout.write(text), columns: 80 });
  } finally {
    for (const [name, value] of before) {
      if (value === undefined) Reflect.deleteProperty(process.env, name);
      else process.env[name] = value;
    }
  }
}

async function answer(request: Request, terminal: Terminal): Promise<number> {
  switch (request.command) {
    case 'bench':
    case 'simulate':
    case 'completion':
    case 'run':
    case 'drill':
    case 'launch':
    case 'down':
    case 'up detach':
    case 'up etcd':
    case 'up machine':
      throw new Error(`${request.command} needs a process of its own.`);
    case 'up':
      return (await import('../../../src/cli/up/up.ts')).up(request, terminal);
    case 'remote':
      return (await import('../../../src/cli/remote/work-remote.ts')).workRemote(request, terminal);
    default:
      return (await import('../../../src/cli/data/offline.ts')).workOffline(request, terminal);
  }
}
