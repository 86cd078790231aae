/** The course of an `up` without brokers, on either engine: starts within the time limit, serves, and prints events. */
import { ClusterError } from '../../index.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { writeEvents } from './live-events.ts';
import { createProgress, type Progress } from '../output/progress.ts';
import { coloursFor, withPlainText } from '../output/screen.ts';
import { checkAddress, serve } from './serving.ts';
import type { Terminal } from '../output/terminal.ts';
import type { ServingRequest } from './up-command.ts';
import { TimeLimit } from '../time-limit.ts';
import { packageVersion } from '../../base/versions/package-version.ts';
import { describeStall, type NamedStall } from '../../cluster/stalled-machine.ts';
import { type Servable } from '../../service/served.ts';
import { stayUp } from './stay-up.ts';

export interface UpRun<Options extends ServingRequest = ServingRequest> {
  readonly options: Options;
  readonly terminal: Terminal;
  readonly progress: Progress;
  /** Limits every call of the start. */
  readonly wait: TimeLimit['wait'];
  readonly limit: Pick<TimeLimit, 'pauseDuring'>;
  /** Registers a step of the stop, which also runs after a failed start. The last one runs first. */
  readonly defer: (end: () => Promise<void>) => void;
}

/** Returns the exit code. An interrupt rejects with the error of the interrupted call. */
export async function startAndServe<Options extends ServingRequest, Served extends Servable>(
  options: Options,
  onTerminal: Terminal,
  start: (run: UpRun<Options>) => Promise<Served>,
  printState: (run: UpRun<Options>, served: Served, url: string) => Promise<void>,
): Promise<number> {
  const stderr = options.logLevel === null ? onTerminal.stderr : withPlainText(onTerminal.stderr);
  const terminal = { ...onTerminal, stderr };
  await checkAddress(options.listen);
  const limit = new TimeLimit(options.timeoutMs, terminal.interrupt);
  const progress = createProgress(stderr, coloursFor(stderr, terminal.environment));
  const endings: (() => Promise<void>)[] = [];
  const run: UpRun<Options> = {
    options,
    terminal,
    progress,
    wait: limit.wait,
    limit,
    defer: (end) => endings.unshift(end),
  };
  try {
    const served = await start(run);
    progress.stop();
    const service = await serve(served, { ...options, version: packageVersion() }, stderr);
    run.defer(() => service.close());
    await printState(run, served, service.url);
    limit.end();
    const store = served.engine === 'etcd' && served.machine === undefined ? served.handle : null;
    await stayUp(served, options, terminal.interrupt, (signal) => writeEvents(served.handle, store, signal, stderr));
    return ExitCode.ok;
  } catch (error) {
    throw limit.hasTimedOut(error) ? (stalledEntryError(error) ?? limit.error(progress.step, error)) : error;
  } finally {
    limit.end();
    progress.stop();
    for (const end of endings) await end();
  }
}

function stalledEntryError(error: unknown): CommandError | null {
  if (!(error instanceof ClusterError) || error.details['reason'] !== 'stalled') return null;
  const stall = error.details as unknown as NamedStall;
  if (stall.method === 'migrate') {
    const cause = describeStall(stall, 'Check it for an endless loop. If it is only slow, raise --timeout.');
    return new CommandError(`Timed out during the upgrade. ${cause}`, ExitCode.timeout);
  }
  if (stall.method !== 'apply') return null;
  const remedy =
    'If it never returns, correct it in place, under the same version: no replica has a result for that entry yet. If it is only slow, raise --timeout.';
  return new CommandError(`Timed out while applying the log. ${describeStall(stall, remedy)}`, ExitCode.timeout);
}
