/** `conclave drill`: gives the drill clusters and the user's command, shows its progress, and prints its report. */

import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { excerptOf } from '../../drill/excerpt.js';
import type { TestEnd } from '../../drill/rehearsals.js';
import { reportText, resultLine } from '../../drill/report-text.js';
import type { DrillProgress, DrillResult } from '../../drill/report.js';
import { runDrill, type Venue } from '../../drill/run-drill.js';
import { ClusterError } from '../../errors.js';
import { printable, printableJson } from '../../printable.js';
import { GRACE_MS, startChild } from './child.js';
import type { DrillRequest } from './drill-command.js';
import { CommandError, describeError, ExitCode, exitCodeOf } from '../errors.js';
import { createProgress, type Progress } from '../output/progress.js';
import { ADDRESS_ADVICE } from './run-command.js';
import { coloursFor } from '../output/screen.js';
import type { Terminal } from '../output/terminal.js';
import { startGiven } from '../launch/lender.js';

const CANNOT_DRILL = 3;
const KEPT_CHARACTERS = 64 * 1024;
/** A process that has left the test's group may keep its output open. */
const LAST_OUTPUT_MS = 200;

/** Returns the exit code. After an interrupt it prints the results so far, and rejects. */
export async function drill(request: DrillRequest, terminal: Terminal): Promise<number> {
  const { stdout, stderr, environment, interrupt } = terminal;
  const progress = createProgress(stderr, coloursFor(stderr, environment));
  const colours = coloursFor(stdout, environment);
  const beganAt = performance.now();
  const results: DrillResult[] = [];
  const state = { hasBegun: false };
  const onProgress = (event: DrillProgress): void => {
    state.hasBegun = true;
    if (event.result !== null) results.push(event.result);
    show(event, progress, terminal);
  };
  try {
    const report = await runDrill(venueOf(request, terminal), { ...request.options, signal: interrupt, onProgress });
    progress.stop();
    stdout.write(request.output === 'json' ? `${printableJson(report)}\n` : `\n${reportText(report, colours)}`);
    return report.ok ? ExitCode.ok : ExitCode.failure;
  } catch (error) {
    progress.stop();
    if (interrupt.aborted && results.length > 0 && request.output === 'table') {
      const partial = { ok: false, results, findings: [], durationMs: performance.now() - beganAt };
      stdout.write(`\n${reportText(partial, colours, false)}`);
    }
    throw cannotDrill(error, state.hasBegun, terminal);
  }
}

/** The exit code 1 is kept for a test that a fault broke. */
function cannotDrill(error: unknown, hasBegun: boolean, { stderr }: Terminal): CommandError {
  if (!(error instanceof ClusterError) || error.code !== 'InvalidArgument') {
    const code = exitCodeOf(error);
    return new CommandError(describeError(error), code === ExitCode.failure ? CANNOT_DRILL : code);
  }
  const { output } = error.details;
  const lines = typeof output === 'string' && output !== '' ? output.split('\n') : [];
  for (const line of lines) stderr.write(`| ${printable(line)}\n`);
  return new CommandError(error.message, hasBegun ? CANNOT_DRILL : ExitCode.usage);
}

/** A terminal gets a spinner, and a log one line for each run. */
function show({ stage, step, steps, id, result }: DrillProgress, progress: Progress, terminal: Terminal): void {
  const { stderr, environment } = terminal;
  const count = `${String(step).padStart(String(steps).length)}/${steps}`;
  const doing = {
    quiet: `Run ${count} without faults`,
    fault: `${count} ${id ?? ''}`,
    repeat: `Repeating ${id ?? ''}`,
  };
  if (result !== null) {
    progress.stop();
    stderr.write(`${count} ${resultLine(result, coloursFor(stderr, environment))}\n`);
  } else if (stderr.isTTY === true) progress.begin(doing[stage].slice(0, (stderr.columns ?? 80) - 3));
  else if (stage !== 'fault') stderr.write(`${printable(doing[stage])}\n`);
}

function venueOf(request: DrillRequest, terminal: Terminal): Venue {
  const { kafka } = request.cluster;
  const { set = [] } = kafka;
  const isDescribed = kafka.config !== undefined || kafka.configFromEnv === true;
  const isDefault = !isDescribed && !set.some(([name]) => name === 'num.partitions');
  const options = {
    ...request.cluster,
    kafka: isDefault ? { ...kafka, set: [...set, ['num.partitions', '3'] as const] } : kafka,
  };
  // The start's spinner would replace that of the drill, and its warnings are wanted only once.
  const warned = new Set<string>();
  const write = (text: string): void => {
    if (!warned.has(text)) terminal.stderr.write(text);
    warned.add(text);
  };
  const stderr = options.logLevel === null ? { write } : terminal.stderr;
  return {
    async start() {
      const served = await startGiven(
        { ...request, cluster: options },
        { ...terminal, stderr },
        'a drill watches only one',
      );
      const environment = { ...terminal.environment, ...served.variables };
      return { ...served, test: (signal) => runCommand(request, environment, signal) };
    },
    replayOf: (id) => {
      const program = terminal.environment['npm_command'] === 'exec' ? ['npx', 'conclave'] : ['conclave'];
      return [...program, 'drill', ...request.kept, '--only', id, '--', ...request.words].map(quoted).join(' ');
    },
    addressAdvice: ADDRESS_ADVICE,
    onePartition: isDefault ? '--set num.partitions=1' : null,
  };
}

function quoted(word: string): string {
  return /^[\w%+,./:@-][\w%+,./:=@-]*$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

async function runCommand(
  { words }: DrillRequest,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<TestEnd> {
  const child = startChild(words, {
    environment,
    stdio: ['ignore', 'pipe', 'pipe'],
    hasOwnGroup: process.platform !== 'win32',
  });
  const streams = [child.process.stdout, child.process.stderr].filter((stream) => stream !== null);
  let [text, at] = ['', 0];
  for (const stream of streams) {
    stream.setEncoding('utf8').on('data', (chunk: string) => (text = (text + chunk).slice(-KEPT_CHARACTERS)));
  }
  const closed = once(child.process, 'close').catch(() => undefined);
  child.process.on('exit', () => (at ||= Date.now()));
  let timer: NodeJS.Timeout | undefined;
  const end = (): void => {
    at ||= Date.now();
    child.kill('SIGTERM');
    timer = setTimeout(() => child.kill('SIGKILL'), GRACE_MS);
  };
  signal.addEventListener('abort', end);
  try {
    const { exitCode } = await child.ended;
    await Promise.race([closed, delay(LAST_OUTPUT_MS, undefined, { ref: false })]);
    return { hasPassed: exitCode === 0, output: excerptOf(text, 'end'), at };
  } finally {
    signal.removeEventListener('abort', end);
    clearTimeout(timer);
    for (const stream of streams) stream.destroy();
  }
}
