/** Where `conclave drill` runs the user's command: its clusters, its processes, and the command that repeats a run. */

import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { excerptOf, isWhole } from '../../drill/excerpt.js';
import type { TestEnd } from '../../drill/rehearsals.js';
import type { Venue } from '../../drill/run-drill.js';
import { startGiven } from '../launch/lender.js';
import type { Terminal } from '../output/terminal.js';
import { GRACE_MS, startChild } from './child.js';
import type { DrillRequest } from './drill-command.js';
import type { ReportFolder } from './report-folder.js';
import { ADDRESS_ADVICE } from './run-command.js';
import { hiddenIn } from './secrets.js';

const KEPT_CHARACTERS = 64 * 1024;
/** A process that has left the test's group may keep its output open. */
const LAST_OUTPUT_MS = 200;
/** What the drill has read from a pipe is gone, so a replay can only say that a file belongs there. */
const PIPE = /^\/(?:dev\/(?:stdin|fd\/\d+)|proc\/self\/fd\/\d+)$/;

export interface Keeping {
  readonly folder: ReportFolder;
  /** Replaces the passwords in a text. */
  readonly hide: (text: string) => string;
}

export function venueOf(request: DrillRequest, terminal: Terminal, keeping: Keeping): Venue {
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
    async start(job) {
      const served = await startGiven(
        { ...request, cluster: options },
        { ...terminal, stderr },
        'a drill watches only one',
      );
      const environment = { ...terminal.environment, ...served.variables, CONCLAVE_JOB: String(job) };
      return { ...served, test: (signal, id) => runCommand(request.words, environment, signal, { ...keeping, id }) };
    },
    replayOf(id) {
      const program = terminal.environment['npm_command'] === 'exec' ? ['npx', 'conclave'] : ['conclave'];
      const flags = hiddenIn(request.kept, keeping.hide).map((word) => (PIPE.test(word) ? 'FILE' : word));
      return [...program, 'drill', ...flags, '--only', id, '--', ...hiddenIn(request.words, keeping.hide)]
        .map(quoted)
        .join(' ');
    },
    addressAdvice: ADDRESS_ADVICE,
    onePartition: isDefault ? '--set num.partitions=1' : null,
  };
}

function quoted(word: string): string {
  return /^[\w%+,./:@-][\w%+,./:=@-]*$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

async function runCommand(
  words: DrillRequest['words'],
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
  { folder, hide, id }: Keeping & { id: string },
): Promise<TestEnd> {
  let [text, at] = ['', 0];
  const log = folder.openLog(id, hide, (lines) => (text = (text + lines).slice(-KEPT_CHARACTERS)));
  const child = startChild(words, {
    environment,
    stdio: ['ignore', 'pipe', 'pipe'],
    hasOwnGroup: process.platform !== 'win32',
  });
  const streams = [child.process.stdout, child.process.stderr].filter((stream) => stream !== null);
  const writers = streams.map((stream) => {
    const writer = log.stream();
    stream.setEncoding('utf8').on('data', writer);
    return writer;
  });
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
    for (const writer of writers) writer(null);
    const isNeeded = folder.isKept || (exitCode !== 0 && !isWhole(text));
    return {
      hasPassed: exitCode === 0,
      output: excerptOf(text, 'end'),
      outputFile: isNeeded ? log.path : undefined,
      at,
    };
  } finally {
    signal.removeEventListener('abort', end);
    clearTimeout(timer);
    for (const stream of streams) stream.destroy();
  }
}
