/**
 * `conclave up --detach`: runs the request in a background process, and waits until that sends its addresses. The
 * request goes through stdin, since other users can see the arguments of a process. So does the content of all files,
 * since that process could not read the pipes of this one. This file has the parts of both processes.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { relative } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { deserialize, serialize } from 'node:v8';
import { must } from '../../base/errors/assert.ts';
import type { Cluster } from '../../index.ts';
import { MARKS_VARIABLE } from '../../base/platform/descendants.ts';
import { keptFiles } from '../../base/input/kept-files.ts';
import { askSelfToStop } from '../../base/platform/own-signals.ts';
import type { DetachRequest } from './detach-command.ts';
import { describe, listDetached, newFiles, onlyRunning, removeFiles, type DetachedFiles } from './detached-files.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { readLocation } from '../etcd-options.ts';
import { clientSettings } from '../output/tables.ts';
import { createProgress } from '../output/progress.ts';
import { coloursFor } from '../output/screen.ts';
import type { Terminal } from '../output/terminal.ts';
import { UP_DEFAULTS } from './up-command.ts';
import { readClusterInput, readEtcdInput } from './up-input.ts';

/** Set only for the background process. */
const FILES_VARIABLE = 'CONCLAVE_DETACHED_FILES';

interface Handover {
  readonly up: DetachRequest['up'];
  readonly kept: ReadonlyMap<string, Uint8Array>;
}

/** Returns the exit code. `runUp` runs a cluster in this process until it is interrupted. */
export async function detach(
  { up }: DetachRequest,
  terminal: Terminal,
  runUp: (request: DetachRequest['up'], terminal: Terminal) => Promise<number>,
): Promise<number> {
  const given = terminal.environment[FILES_VARIABLE];
  if (given === undefined) return startInBackground(up, terminal);
  const files = JSON.parse(given) as DetachedFiles;
  const handed = deserialize(await buffer(process.stdin)) as Handover;
  for (const [path, bytes] of handed.kept) keptFiles.set(path, Buffer.from(bytes));
  await listenForDown(files);
  try {
    // The real stdout goes to the log, since a user's state machine may write to it at any time.
    const stdout = {
      write: (line: string) => process.send?.({ conclaveLine: line.trimEnd() }, () => undefined) ?? false,
    };
    return await runUp({ ...handed.up, output: 'json' }, { ...terminal, stdout });
  } finally {
    // After a failure, the log stays for the command that reports it.
    if (terminal.interrupt.aborted) removeFiles(files);
  }
}

async function listenForDown(files: DetachedFiles): Promise<void> {
  const server = createServer((socket) => {
    socket.unref().on('error', () => undefined);
    socket.once('data', askSelfToStop);
  });
  await once(server.listen(files.socket).unref(), 'listening');
}

/** Reads the input as the background process will, which then also prints the warnings. */
async function handoverOf(up: DetachRequest['up'], environment: NodeJS.ProcessEnv): Promise<Handover> {
  // The sample topics need no handover: the background process reads them from the package.
  const defaults = { ...UP_DEFAULTS, hasSample: false };
  if (up.command === 'up') await readClusterInput(up, environment, defaults, () => undefined);
  else if (up.command === 'up etcd') await readEtcdInput(up, defaults, () => undefined);
  else if (up.etcd !== null) await readLocation(up.etcd);
  return { up, kept: keptFiles };
}

async function startInBackground(up: DetachRequest['up'], terminal: Terminal): Promise<number> {
  const { stdout, stderr, environment } = terminal;
  const files = newFiles();
  const handover = serialize(await handoverOf(up, environment));
  const log = openSync(files.log, 'a+');
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1, 2), 'up', '--detach'], {
    env: {
      ...environment,
      CONCLAVE_TOKEN: undefined,
      CONCLAVE_CALL_TOKEN: undefined,
      // Under `node --watch`, the child would report each import on its IPC channel, and die once that has closed.
      WATCH_REPORT_DEPENDENCIES: undefined,
      [MARKS_VARIABLE]: undefined,
      [FILES_VARIABLE]: JSON.stringify(files),
    },
    stdio: ['pipe', log, log, 'ipc'],
    detached: true,
  });
  closeSync(log);
  // If the child ends before it has read this, its exit is reported below.
  child.stdin?.on('error', () => undefined).end(handover);
  const exited = once(child, 'exit');
  const line = await firstLine(child, terminal);
  if (line === null || terminal.interrupt.aborted) {
    const [exitCode, signal] = (await exited) as [number | null, string | null];
    if (!terminal.interrupt.aborted) stderr.write(readFileSync(files.log, 'utf8'));
    removeFiles(files);
    if (exitCode !== null) return exitCode;
    throw new CommandError(`The cluster was ended by ${String(signal)} while it was starting.`, ExitCode.failure);
  }
  child.unref();
  const { url, bootstrapServers = [], schemaRegistryUrl } = JSON.parse(line) as { url: string } & Partial<Cluster>;
  const folder = process.cwd();
  const others = await onlyRunning(listDetached().filter((other) => relative(other.folder, folder) === ''));
  describe(files, { url, folder, pid: must(child.pid, 'it has sent a line') });
  if (up.output === 'json') stdout.write(`${line}\n`);
  else if (bootstrapServers.length > 0) stdout.write(clientSettings({ bootstrapServers, schemaRegistryUrl }));
  // Lines that begin with a time are events, which stay in the log.
  stderr.write(readFileSync(files.log, 'utf8').replace(/^\d\d:\d\d:.*\n/gm, ''));
  for (const other of others)
    stderr.write(`Another cluster that was started from this working directory still runs at ${other.url}\n`);
  const down = others.length === 0 ? 'conclave down' : `conclave down --url ${url}`;
  stderr.write(`Running in the background, with the log ${files.log}; stop it with: ${down}\n`);
  return ExitCode.ok;
}

/** Resolves with the line that the child sends once it serves, or null if it ends first. An interrupt stops it. */
async function firstLine(child: ChildProcess, { stderr, environment, interrupt }: Terminal): Promise<string | null> {
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  progress.begin('Starting the cluster');
  if (interrupt.aborted) child.kill();
  interrupt.addEventListener('abort', () => child.kill());
  try {
    return await new Promise((resolve) => {
      // A user's module may send messages too, such as 'ready' for a process manager.
      child.on('message', (message: { conclaveLine?: string } | null) => {
        if (message?.conclaveLine !== undefined) resolve(message.conclaveLine);
      });
      child.once('exit', () => resolve(null));
    });
  } finally {
    progress.stop();
    if (child.connected) child.disconnect();
  }
}
