/** `conclave down`: finds a cluster that `up --detach` has started, stops it, and waits until its process has ended. */

import { readFile } from 'node:fs/promises';
import { isAbsolute, relative, sep } from 'node:path';
import { killCommand } from '../../base/platform/own-signals.ts';
import { printable } from '../../base/text/printable.ts';
import type { DownRequest } from './detach-command.ts';
import { listDetached, onlyRunning, reach, removeFiles, type Detached } from './detached-files.ts';
import { CommandError, ExitCode, remark, usageError } from '../errors.ts';
import { connect, ServiceError } from '../remote/remote.ts';
import { formatDuration } from '../output/tables.ts';
import type { Terminal } from '../output/terminal.ts';
import { packageVersion } from '../../base/versions/package-version.ts';

const PROBE_MS = 3_000;

/** Returns the exit code. */
export async function down(request: DownRequest, terminal: Terminal): Promise<number> {
  const known = listDetached();
  const meant = meantBy(request, known);
  const running = await onlyRunning(meant);
  if (running.length > 1 && !request.all) {
    throw usageError(`Several clusters are running: ${listed(running)}. Choose one with --url, or use --all.`);
  }
  for (const ended of meant.filter((cluster) => !running.includes(cluster))) await forget(ended, terminal);
  await Promise.all(running.map((cluster) => stop(cluster, request.timeoutMs, terminal)));
  if (running.length === 0 && request.isUrlGiven) await refuseForeground(request, terminal);
  if (meant.length > 0) return ExitCode.ok;
  const others = await onlyRunning(known);
  const place = request.isUrlGiven ? ` at ${request.url}` : ' for this folder';
  const advice = others.length === 0 ? '' : `; --url or --all stops the others: ${listed(others)}`;
  remark(terminal.stderr, `no cluster of up --detach runs${request.all ? '' : place}${advice}`);
  if (!request.isUrlGiven)
    remark(terminal.stderr, 'Nothing was stopped. Stop a cluster in the foreground with Ctrl-C.');
  return ExitCode.ok;
}

function meantBy({ all, url, isUrlGiven }: DownRequest, known: readonly Detached[]): readonly Detached[] {
  if (all) return known;
  const above = isUrlGiven ? [] : known.filter(({ folder }) => contains(folder, process.cwd()));
  const nearest = Math.max(...above.map(({ folder }) => folder.length));
  if (above.length > 0) return above.filter(({ folder }) => folder.length === nearest);
  return known.filter((cluster) => addressOf(cluster.url) === addressOf(url));
}

/** On Windows, `relative` ignores case, and returns an absolute path for another drive. */
function contains(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return way.split(sep)[0] !== '..' && !isAbsolute(way);
}

/** Normalizes a URL, so that the usual names of this machine compare equal. */
function addressOf(url: string): string {
  return new URL(url).host.replace(/^(?:localhost|0\.0\.0\.0|\[::1?\])(?=:|$)/, '127.0.0.1');
}

function listed(clusters: readonly Detached[]): string {
  return clusters.map(({ url, folder }) => `${url} (started in ${folder})`).join(', ');
}

async function stop(cluster: Detached, timeoutMs: number, { stdout, interrupt }: Terminal): Promise<void> {
  const socket = await reach(cluster);
  if (socket !== null) {
    const hasEnded = await new Promise<boolean>((resolve) => {
      socket.on('close', () => resolve(true)).setTimeout(timeoutMs, () => resolve(false));
      interrupt.addEventListener('abort', () => resolve(false));
      socket.write('stop\n');
    });
    socket.destroy();
    if (!hasEnded) {
      const what = `the cluster at ${cluster.url} to stop. To end it, run: ${killCommand(cluster.pid)}`;
      throw new CommandError(`Timed out after ${formatDuration(timeoutMs)} waiting for ${what}`, ExitCode.timeout);
    }
  }
  removeFiles(cluster.files);
  stdout.write(`${printable(`cluster at ${cluster.url} stopped`)}\n`);
}

async function forget({ url, files }: Detached, { stderr }: Terminal): Promise<void> {
  const log = await readFile(files.log, 'utf8').catch(() => '');
  const [, reason] = /^conclave: (.*)$/.exec(log.trimEnd().split('\n').at(-1) ?? '') ?? [];
  remark(stderr, `the cluster at ${url} had ended already${reason === undefined ? '' : `: ${reason}`}`);
  removeFiles(files);
}

/** Fails for a cluster that runs in the foreground, so that a script does not assume that it has stopped. */
async function refuseForeground({ url, token }: DownRequest, { interrupt }: Terminal): Promise<void> {
  const remote = connect({ url, token, interrupt, version: packageVersion(), timeoutMs: PROBE_MS });
  const isThere = await remote.get('/health').then(
    () => true,
    (error: unknown) => error instanceof ServiceError && error.code === 'Unauthorized',
  );
  if (!isThere) return;
  const advice = 'Stop it where it runs, with Ctrl-C or SIGTERM.';
  throw new CommandError(`You did not start the cluster at ${url} with up --detach. ${advice}`, ExitCode.failure);
}
