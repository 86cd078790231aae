/**
 * `conclave up --detach`: runs the same command line again in the background, and waits until that process prints its
 * addresses. This file has the parts of both processes.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { must } from '../../assert.js';
import type { Cluster } from '../../index.js';
import { MARKS_VARIABLE } from '../run/descendants.js';
import type { DetachRequest } from './detach-command.js';
import { describe, listDetached, newFiles, onlyRunning, removeFiles, type DetachedFiles } from './detached-files.js';
import { CommandError, ExitCode } from '../errors.js';
import { clientSettings } from '../output/tables.js';
import { createProgress } from '../output/progress.js';
import { coloursFor } from '../output/screen.js';
import type { Terminal } from '../output/terminal.js';

/** Set only for the background process. */
const FILES_VARIABLE = 'CONCLAVE_DETACHED_FILES';

/** Returns the exit code. `runUp` runs a cluster in this process until it is interrupted. */
export async function detach(
  { up }: DetachRequest,
  terminal: Terminal,
  runUp: (request: DetachRequest['up']) => Promise<number>,
): Promise<number> {
  const given = terminal.environment[FILES_VARIABLE];
  if (given === undefined) return startInBackground(up, terminal);
  const files = JSON.parse(given) as DetachedFiles;
  await listenForDown(files);
  try {
    return await runUp({ ...up, output: 'json' });
  } finally {
    // After a failure, the log stays for the command that reports it.
    if (terminal.interrupt.aborted) removeFiles(files);
  }
}

async function listenForDown(files: DetachedFiles): Promise<void> {
  const server = createServer((socket) => {
    socket.unref().on('error', () => undefined);
    socket.once('data', () => process.kill(process.pid, 'SIGTERM'));
  });
  await once(server.listen(files.socket).unref(), 'listening');
}

async function startInBackground({ output }: DetachRequest['up'], terminal: Terminal): Promise<number> {
  const { stdout, stderr, environment } = terminal;
  const files = newFiles();
  const log = openSync(files.log, 'a+');
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], {
    env: { ...environment, [MARKS_VARIABLE]: undefined, [FILES_VARIABLE]: JSON.stringify(files) },
    stdio: ['ignore', 'pipe', log],
    detached: true,
  });
  closeSync(log);
  const exited = once(child, 'exit');
  const line = await firstLine(child, terminal);
  if (line === null || terminal.interrupt.aborted) {
    const [exitCode, signal] = (await exited) as [number | null, string | null];
    if (!terminal.interrupt.aborted) stderr.write(readFileSync(files.log, 'utf8'));
    removeFiles(files);
    if (exitCode !== null) return exitCode;
    throw new CommandError(`${String(signal)} ended the cluster while it started`, ExitCode.failure);
  }
  child.unref();
  const { url, bootstrapServers = [], schemaRegistryUrl } = JSON.parse(line) as { url: string } & Partial<Cluster>;
  const folder = process.cwd();
  const others = await onlyRunning(listDetached().filter((other) => other.folder === folder));
  describe(files, { url, folder, pid: must(child.pid, 'it has printed a line') });
  if (output === 'json') stdout.write(`${line}\n`);
  else if (bootstrapServers.length > 0) stdout.write(clientSettings({ bootstrapServers, schemaRegistryUrl }));
  // Lines that begin with a time are events, which stay in the log.
  stderr.write(readFileSync(files.log, 'utf8').replace(/^\d\d:\d\d:.*\n/gm, ''));
  for (const other of others) stderr.write(`Another cluster of this folder still runs at ${other.url}\n`);
  const down = others.length === 0 ? 'conclave down' : `conclave down --url ${url}`;
  stderr.write(`Running in the background, with the log ${files.log}; stop it with: ${down}\n`);
  return ExitCode.ok;
}

/** Null: the child has ended without one. An interrupt stops the child. */
async function firstLine(child: ChildProcess, { stderr, environment, interrupt }: Terminal): Promise<string | null> {
  const output = must(child.stdout, 'it is a pipe');
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  progress.begin('Starting the cluster');
  if (interrupt.aborted) child.kill();
  interrupt.addEventListener('abort', () => child.kill());
  try {
    for await (const line of createInterface(output)) return line;
    return null;
  } finally {
    progress.stop();
    output.destroy();
  }
}
