/**
 * `conclave up --state-machine`: runs a user's state machine on Raft nodes or on etcd, and serves it until Ctrl-C.
 * It writes lines instead of a full screen, which would hide the state machine's own output and its warnings.
 */
import { messageOf } from '../../errors/errors.js';
import { connectStateMachine, startCluster, type Cluster, type ClusterStatus, type EtcdStatus } from '../../index.js';
import { eventsOf } from '../../service/replica-events.js';
import type { ServedMachine } from '../../service/served.js';
import type { Service } from '../../service/service.js';
import { printableJson } from '../../text/printable.js';
import { CommandError, ExitCode, remark } from '../errors.js';
import { readLocation, type EtcdTarget } from '../etcd-options.js';
import { engineFacts, machineFact } from '../output/engine-text.js';
import { logWriter } from '../output/log-lines.js';
import { createProgress } from '../output/progress.js';
import { coloursFor, withPlainText } from '../output/screen.js';
import { factLines, nodeTable } from '../output/tables.js';
import type { Terminal } from '../output/terminal.js';
import { TimeLimit } from '../time-limit.js';
import { packageVersion } from '../version.js';
import { writeEvents } from './live-events.js';
import { programIn } from './live-screen.js';
import { loadMachine } from './machine-module.js';
import { checkAddress, serve } from './serving.js';
import { clusterOptions, settledStatus, startingText, wipeAndReportNodes, type NodesRun } from './start-nodes.js';
import type { UpMachineRequest } from './up-command.js';
import { joinEtcd } from './up-etcd.js';

interface Run extends NodesRun {
  options: UpMachineRequest;
  wait: TimeLimit['wait'];
}

/** What both engines offer once they have started. */
interface Started extends Pick<Cluster, 'events'> {
  readonly runner: ServedMachine['runner'];
  /** Finishes the start, and resolves with the status to print. */
  settle(): Promise<ClusterStatus | EtcdStatus>;
  /** Rejects with the reason, once the events have ended without an interrupt. */
  explainEnd(): Promise<unknown>;
}

/** Returns the exit code. An interrupt rejects with the error of the interrupted call. */
export async function upMachine(options: UpMachineRequest, onTerminal: Terminal): Promise<number> {
  const stderr = options.logLevel === null ? onTerminal.stderr : withPlainText(onTerminal.stderr);
  const terminal = { ...onTerminal, stderr };
  const machine = await loadMachine(options.module);
  await checkAddress(options.listen);
  const limit = new TimeLimit(options.timeoutMs, terminal.interrupt);
  const progress = createProgress(stderr, coloursFor(stderr, terminal.environment));
  const run: Run = { options, isCheck: false, terminal, progress, wait: limit.wait };
  let started: Started | undefined;
  let service: Service | undefined;
  try {
    started = await (options.etcd === null ? startNodes(run) : startReplica(run, options.etcd));
    const status = await started.settle();
    progress.stop();
    const served = { ...machine, runner: started.runner };
    service = await serve(served, { ...options, version: packageVersion() }, stderr);
    printState(run, served, status, service.url);
    limit.end();
    await writeEvents(started, null, terminal.interrupt, stderr);
    if (!terminal.interrupt.aborted) await started.explainEnd();
    return ExitCode.ok;
  } catch (error) {
    throw limit.hasCaused(error) ? (stalledEntryError(error) ?? limit.error(progress.step)) : error;
  } finally {
    limit.end();
    progress.stop();
    await service?.close();
    // This saves the snapshot of a definition's last writes.
    await started?.runner[Symbol.asyncDispose]();
  }
}

/** Both engines begin the error of a start with this sentence, if an entry has blocked it. */
function stalledEntryError(error: unknown): CommandError | null {
  const [stall] = /^The state machine's .* has not returned at log index \d+\./.exec(messageOf(error)) ?? [];
  if (stall === undefined) return null;
  const remedy =
    'If it never returns, correct it in place, under the same version: no replica has a result for that entry yet. If it is only slow, raise --timeout.';
  return new CommandError(`Timed out while applying the log. ${stall} ${remedy}`, ExitCode.timeout);
}

async function startNodes(run: Run): Promise<Started> {
  const { options, terminal, progress, wait } = run;
  const log = logWriter(terminal.stderr, coloursFor(terminal.stderr, terminal.environment));
  progress.begin(startingText(options));
  const cluster = await startCluster({ ...clusterOptions(options, log, wait), stateMachine: new URL(options.module) });
  return {
    runner: cluster,
    events: (given) => cluster.events(given),
    async settle() {
      await wipeAndReportNodes(run, cluster);
      return settledStatus(cluster, wait);
    },
    explainEnd: () => cluster.query(new Uint8Array()),
  };
}

async function startReplica(run: Run, etcd: EtcdTarget): Promise<Started> {
  const stateMachine = new URL(run.options.module);
  const replica = await joinEtcd(run, await readLocation(etcd), (options) =>
    connectStateMachine({ ...options, stateMachine }),
  );
  return { runner: replica, ...eventsOf(replica), settle: () => replica.status(), explainEnd: () => replica.status() };
}

function printState(
  { options, terminal }: Run,
  { name, definition }: ServedMachine,
  status: ClusterStatus | EtcdStatus,
  url: string,
): void {
  const { stdout, stderr, environment } = terminal;
  const own = definition?.version ?? 1;
  if (status.version !== undefined && status.version < own) {
    const advice = `Once every process has version ${own}, run conclave upgrade with --state-machine.`;
    remark(stderr, `Version ${status.version} of "${name}" stays in force. ${advice}`);
  }
  if (options.output === 'json') {
    stdout.write(`${printableJson({ url, stateMachine: name, status })}\n`);
    return;
  }
  const fact = machineFact(name, status.version);
  if ('engine' in status) stdout.write(`${factLines([fact, ...engineFacts(status)])}\n`);
  else stdout.write(`${factLines([fact])}\n\n${nodeTable(status.nodes, coloursFor(stdout, environment))}\n`);
  if (stderr.isTTY !== true) return;
  const verb = definition === null ? 'status' : 'call';
  stderr.write(`\nIn another terminal: ${programIn(environment)} ${verb} --url ${url}\nCtrl-C stops it\n`);
}
