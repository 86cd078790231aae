/** The `conclave` command. Turns words and signals into an exit code. Every error ends here as one line on stderr. */

import { endWithReader } from '../base/platform/closed-output.ts';
import { parseCommandLine, type Request } from './command-line.ts';
import { describeError, ExitCode, exitCodeOf, remark } from './errors.ts';
import { createInterrupts, endBy, type Interrupts } from './interrupts.ts';
import { screenOf } from './output/screen.ts';
import type { Terminal } from './output/terminal.ts';
import { warningInCommandTerms } from './rewording.ts';
import { rewordWarningsWith } from '../base/errors/warn.ts';

const LAST_WORK_MS = 500;

export async function main(): Promise<number> {
  const interrupts = createInterrupts(() => performance.now(), endBy);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => interrupts.receive(signal));
  }
  interrupts.signal.addEventListener('abort', () => {
    // Deferred, so that it is printed after the full-screen view has closed.
    if (process.stderr.isTTY) setImmediate(() => process.stderr.write('\nStopping; Ctrl-C again ends it at once\n'));
  });
  // A closed pipe ends the work as cleanly as Ctrl-C does.
  const outputLost = new AbortController();
  const ended = Promise.withResolvers<void>();
  endWithReader('conclave', () => {
    outputLost.abort();
    return ended.promise;
  });
  const interrupt = AbortSignal.any([interrupts.signal, outputLost.signal]);
  try {
    const request = parseCommandLine(process.argv.slice(2), {
      stdout: (text) => process.stdout.write(text),
      columns: process.stdout.columns,
    });
    if (!request) return ExitCode.ok;
    // The user of a launcher has its methods.
    if (request.command !== 'launch') rewordWarningsWith(warningInCommandTerms);
    const { env } = process;
    const stdout = screenOf(process.stdout, env);
    const stderr = screenOf(process.stderr, env);
    const terminal = { stdout, stderr, environment: env, interrupt };
    return await answer(request, terminal, interrupts);
  } catch (error) {
    if (!interrupt.aborted) remark(process.stderr, describeError(error));
    return exitCodeOf(error);
  } finally {
    if (interrupts.received !== undefined) endBy(interrupts.received);
    ended.resolve();
    void exitAfterOutput();
  }
}

/**
 * Exits once the output is flushed. Otherwise the timers of an agent that NODE_OPTIONS has loaded would keep the
 * process alive.
 */
async function exitAfterOutput(): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) {
    if (stream.writableLength > 0) await new Promise((resolve) => stream.write('', resolve));
  }
  setTimeout(() => process.exit(), LAST_WORK_MS).unref();
}

/**
 * Runs a request. Each command imports only what it needs, since the cluster's code is ten times as large as the HTTP
 * client's.
 */
async function answer(request: Request, terminal: Terminal, interrupts: Interrupts): Promise<number> {
  switch (request.command) {
    case 'up': {
      const { up } = await import('./up/up.ts');
      return up(request, terminal);
    }
    case 'up etcd': {
      const { upOnEtcd } = await import('./up/up-etcd.ts');
      return upOnEtcd(request, terminal);
    }
    case 'up machine': {
      const { upMachine } = await import('./up/up-machine.ts');
      return upMachine(request, terminal);
    }
    case 'up detach': {
      const { detach } = await import('./up/detach.ts');
      return detach(request, terminal, (up, own) => answer(up, own, interrupts));
    }
    case 'down': {
      const { down } = await import('./up/down.ts');
      return down(request, terminal);
    }
    case 'run': {
      const { run } = await import('./run/run.ts');
      return run(request, terminal, interrupts);
    }
    case 'drill': {
      const { drill } = await import('./run/drill.ts');
      return drill(request, terminal);
    }
    case 'launch': {
      const { launch } = await import('./launch/launch.ts');
      return launch(request, terminal);
    }
    case 'remote': {
      const { workRemote } = await import('./remote/work-remote.ts');
      return workRemote(request, terminal);
    }
    case 'bench':
    case 'simulate': {
      const { programs, runProgram } = await import('./programs.ts');
      return runProgram(programs[request.command], request.flags, terminal.interrupt);
    }
    case 'completion':
      terminal.stdout.write(request.script);
      return ExitCode.ok;
    default: {
      const { workOffline } = await import('./data/offline.ts');
      return workOffline(request, terminal);
    }
  }
}
