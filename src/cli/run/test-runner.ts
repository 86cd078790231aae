/** Where `conclave drill` runs the user's command: its clusters, its processes, and the command that repeats a run. */

import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NOTE_VARIABLE } from '../../cluster/own-cluster-note.ts';
import { excerptOf, isWhole } from '../../drill/output/excerpt.ts';
import { fits } from '../../base/text/wildcards.ts';
import type { Run, TestEnd } from '../../drill/runs/test-executor.ts';
import type { TestRunner } from '../../drill/run-drill.ts';
import { SERVICE_LISTENER, type Owns } from '../../drill/service/service.ts';
import { invalid } from '../../base/errors/errors.ts';
import { commandLine } from '../../base/platform/shell.ts';
import { startGiven, type GivenCluster } from '../launch/cluster-pool.ts';
import type { Terminal } from '../output/terminal.ts';
import { followOutput, GRACE_MS, startChild, type TextSink } from './child.ts';
import type { DrillRequest } from './drill-command.ts';
import type { ReportFolder } from './report-folder.ts';
import { ADDRESS_ADVICE } from './run-command.ts';
import { hiddenIn } from './secrets.ts';
import { serviceOf } from './service-command.ts';

const KEPT_CHARACTERS = 64 * 1024;
/** Matches pipe paths. A pipe cannot be read again, so the replay command shows a placeholder for a file instead. */
const PIPE = /^(?:-|\/dev\/(?:stdin|fd\/\d+)|\/proc\/self\/fd\/\d+)$/;

export interface RunSetting {
  readonly folder: ReportFolder;
  /** Masks the passwords in a string. */
  readonly hide: (text: string) => string;
  /** With a fixed address, the service and the test share one listener. */
  readonly hasFixedAddress: boolean;
}

export function runnerOf(request: DrillRequest, terminal: Terminal, setting: RunSetting): TestRunner {
  const { kafka } = request.cluster;
  const { set = [] } = kafka;
  const isDescribed = kafka.config !== undefined || kafka.configFromEnv === true;
  const isDefault = !isDescribed && !set.some(([name]) => name === 'num.partitions');
  const options = {
    ...request.cluster,
    kafka: isDefault ? { ...kafka, set: [...set, ['num.partitions', '3'] as const] } : kafka,
  };
  // Suppress the cluster start's spinner, which would replace the drill's, and print each warning only once.
  const warned = new Set<string>();
  const write = (text: string): void => {
    if (!warned.has(text)) terminal.stderr.write(text);
    warned.add(text);
  };
  const stderr = options.logLevel === null ? { write } : terminal.stderr;
  const owns = ownerOf(request, setting);
  return {
    owns: request.service === null ? undefined : owns,
    async start(job) {
      const served = await startGiven(
        { ...request, cluster: options, hide: setting.hide },
        { ...terminal, stderr },
        'a drill watches only one',
      );
      const environment = { ...terminal.environment, ...served.variables, CONCLAVE_JOB: String(job) };
      return { ...served, prepare: (id) => runOf(request, served, { ...setting, environment, owns, id }) };
    },
    replayOf(id) {
      const program = terminal.environment['npm_command'] === 'exec' ? ['npx', 'conclave'] : ['conclave'];
      const flags = hiddenIn(request.kept, setting.hide).map((word) => (PIPE.test(word) ? 'FILE' : word));
      return commandLine([...program, 'drill', ...flags, '--only', id, '--', ...hiddenIn(request.words, setting.hide)]);
    },
    addressAdvice: ADDRESS_ADVICE,
    onePartition: isDefault ? '--set num.partitions=1' : null,
  };
}

function ownerOf({ options: { client = '*' } }: DrillRequest, { hasFixedAddress }: RunSetting): Owns {
  const patterns = [client].flat();
  return ({ listener, clientId }) =>
    hasFixedAddress ? patterns.some((pattern) => fits(pattern, clientId ?? '')) : listener === SERVICE_LISTENER;
}

/**
 * Prepares one run. The service and the test write to one log, and an excerpt has the end of each, so that neither
 * pushes the other out.
 */
function runOf(
  request: DrillRequest,
  served: GivenCluster,
  { folder, hide, id, ...setting }: RunSetting & { environment: NodeJS.ProcessEnv; owns: Owns; id: string },
): Run {
  const texts = { service: '', test: '' };
  let writer: keyof typeof texts = 'test';
  const log = folder.openLog(id, hide, (lines) => (texts[writer] = (texts[writer] + lines).slice(-KEPT_CHARACTERS)));
  const sinkOf = (own: typeof writer): TextSink => {
    const sink = log.stream();
    return (text) => {
      writer = own;
      sink(text);
    };
  };
  const connectTimeoutMs = request.cluster.timeoutMs;
  const service = serviceOf(request, served, { ...setting, hide, connectTimeoutMs, write: sinkOf('service') });
  const isUnclear = id === 'quiet' && setting.hasFixedAddress && request.options.client === undefined;
  const note = join(tmpdir(), `conclave-start-${randomUUID()}`);
  const environment = { ...setting.environment, [NOTE_VARIABLE]: id === 'quiet' ? note : '' };
  const runTest = async (given: AbortSignal): ReturnType<typeof runCommand> => {
    const run = (signal: AbortSignal): ReturnType<typeof runCommand> =>
      runCommand(request.words, environment, signal, () => sinkOf('test'));
    if (service === null) return run(given);
    const signal = AbortSignal.any([given, service.failure]);
    if (await service.begin(given)) return isUnclear ? withoutOtherClients(served, () => run(signal)) : run(signal);
    const at = Date.now();
    // The service's last line may lack a line break until it has stopped.
    await service.stop();
    return { hasPassed: false, at };
  };
  return {
    service,
    async test(signal) {
      const end = await runTest(signal);
      const hasOwnCluster = existsSync(note);
      rmSync(note, { force: true });
      const parts = [texts.service, texts.test];
      const isNeeded = folder.isKept || (!end.hasPassed && !parts.every(isWhole));
      const excerpts = parts.map((text) => excerptOf(text, 'end')).filter((text) => text !== '');
      return { ...end, hasOwnCluster, output: excerpts.join('\n'), outputFile: isNeeded ? log.path : undefined };
    },
  };
}

/**
 * Runs the test, and throws if new client ids wrote or read during it. At a fixed address and without `--client`, every
 * client counts as part of the service, so the test's own clients would be misattributed.
 */
async function withoutOtherClients<End>({ cluster }: GivenCluster, test: () => Promise<End>): Promise<End> {
  const known = new Set((await cluster.clients()).map(({ clientId }) => clientId));
  const end = await test();
  const others = (await cluster.clients()).filter(
    ({ clientId, writes, reads }) => !known.has(clientId) && writes.length + reads.length > 0,
  );
  if (others.length === 0) return end;
  const listed = (ids: Iterable<string | null>): string =>
    Array.from(new Set(ids), (id) => JSON.stringify(id)).join(', ');
  throw invalid(
    `At a fixed address, only --client can tell the service's clients from the test's. Clients before the test: ${listed(known)}. New clients: ${listed(others.map(({ clientId }) => clientId))}.`,
  );
}

async function runCommand(
  words: DrillRequest['words'],
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
  createSink: () => TextSink,
): Promise<Pick<TestEnd, 'hasPassed' | 'at'>> {
  let at = 0;
  const child = startChild(words, {
    environment,
    stdio: ['ignore', 'pipe', 'pipe'],
    hasOwnGroup: true,
  });
  child.process.on('exit', () => (at ||= Date.now()));
  let timer: NodeJS.Timeout | undefined;
  const end = (): void => {
    at ||= Date.now();
    child.kill('SIGTERM');
    timer = setTimeout(() => child.kill('SIGKILL'), GRACE_MS);
  };
  if (signal.aborted) end();
  signal.addEventListener('abort', end);
  try {
    const { exitCode } = await followOutput(child, createSink);
    return { hasPassed: exitCode === 0, at };
  } finally {
    signal.removeEventListener('abort', end);
    clearTimeout(timer);
  }
}
