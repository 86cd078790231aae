/**
 * Performs a verb on a running cluster and prints the result, once or after each change. Data goes to stdout, and
 * everything else to stderr.
 */

import { resultText } from './verb-result.ts';
import { CommandError, ExitCode } from '../errors.ts';
import { blockPainter } from '../output/painters.ts';
import { createProgress } from '../output/progress.ts';
import { connect, NotConclave, type Remote } from './remote.ts';
import { coloursFor } from '../output/screen.ts';
import type { Terminal } from '../output/terminal.ts';
import type { RemoteOptions, RemoteRequest } from './verbs.ts';
import { packageVersion } from '../../base/versions/package-version.ts';

const POLL_INTERVAL_MS = 1_000;
/** The progress line appears only after this time. */
const PATIENCE_MS = 300;

interface Shown {
  text: string;
  exitCode: number;
}

/** Returns the exit code. */
export async function workRemote(request: RemoteRequest, terminal: Terminal): Promise<number> {
  const { watch, untilHealthy } = request.options;
  const remote = connect({ ...request.options, version: packageVersion(), interrupt: terminal.interrupt });
  const show = createShow(request.options, terminal);
  for (;;) {
    const shown = await poll(request, remote, terminal);
    if (shown === null) return ExitCode.ok;
    show(shown.text);
    if (!watch || (untilHealthy && shown.exitCode === ExitCode.ok)) return shown.exitCode;
    await remote.pause(POLL_INTERVAL_MS);
  }
}

async function poll({ options, work }: RemoteRequest, remote: Remote, terminal: Terminal): Promise<Shown | null> {
  const { stdout, stderr, environment } = terminal;
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  const timer = setTimeout(() => progress.begin(`Waiting for ${remote.url}`), PATIENCE_MS);
  const takeOver = (): Terminal => {
    clearTimeout(timer);
    progress.stop();
    return terminal;
  };
  const print = (line: string): void => {
    takeOver().stdout.write(`${line}\n`);
  };
  try {
    const response = await work(remote, print, takeOver);
    if (response === null) return null;
    const style = {
      colours: coloursFor(stdout, environment),
      wide: options.output === 'wide',
      headers: options.headers,
    };
    return { text: resultText(response, options.output, style), exitCode: response.exitCode ?? ExitCode.ok };
  } catch (error) {
    // The JSON of another server has an unexpected form.
    throw remote.isForeign === true && !(error instanceof CommandError) ? new NotConclave(remote.url) : error;
  } finally {
    clearTimeout(timer);
    progress.stop();
  }
}

/** Prints output unless it equals the previous output, which it replaces on a terminal and follows elsewhere. */
function createShow({ watch, output }: RemoteOptions, { stdout }: Terminal): (text: string) => void {
  const draw = watch && output !== 'json' && stdout.isTTY === true ? blockPainter(stdout) : undefined;
  let before: string | undefined;
  return (text) => {
    if (text === before) return;
    before = text;
    if (draw === undefined) stdout.write(text === '' ? '' : `${text}\n`);
    else draw(text.split('\n'));
  };
}
