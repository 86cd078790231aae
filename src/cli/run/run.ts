/** `conclave run`: starts a cluster, runs the user's command with its addresses, and stops the cluster. */

import { setTimeout as delay } from 'node:timers/promises';
import { isatty } from 'node:tty';
import type { Service } from '../../drill/service/service.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import type { Cluster, Finding } from '../../index.ts';
import { counted } from '../../base/text/words.ts';
import { GRACE_MS, startChild, type Child, type ChildEnd } from './child.ts';
import { CommandError, ExitCode, remark } from '../errors.ts';
import { endBy, type Interrupts } from '../interrupts.ts';
import { ADDRESS_ADVICE, type RunRequest } from './run-command.ts';
import { beginTrace } from './run-trace.ts';
import { serviceOf } from './service-command.ts';
import { relaySignals } from './signal-relay.ts';
import type { Terminal } from '../output/terminal.ts';
import { startGiven, type GivenCluster } from '../launch/cluster-pool.ts';

const CHECK_INTERVAL_MS = 1_000;
/**
 * A warning, since many suites skip their Kafka tests when they find no broker. Other commands may need only the HTTP
 * service.
 */
const NO_CLIENT = `no Kafka client connected; if the command has one, ${ADDRESS_ADVICE}`;
const LIST_ADVICE = 'the variables hold a list of addresses, so split them at the commas, or pass --brokers 1';

/**
 * Returns the exit code of the command. An interrupt during the start rejects with the error of the interrupted call.
 */
export async function run(request: RunRequest, terminal: Terminal, interrupts: Interrupts): Promise<number> {
  // If there is a terminal, the command must stay in this process group to be able to use it.
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
  const finished = new AbortController();
  const trace = await beginTrace(request, terminal, finished.signal);
  const { served, environment, service } = await startBeside({ ...request, onStart: trace.watch }, terminal);
  let end: ChildEnd;
  let hasDied: boolean;
  try {
    await service?.begin(terminal.interrupt);
    terminal.interrupt.throwIfAborted();
    checkService(service);
    const start = (): Child => {
      const child = startChild(request.words, { environment, stdio: 'inherit', hasOwnGroup: !hasTerminal });
      // The promise rejects if the command ends first.
      endWithCluster(child, served.cluster, service, finished.signal).catch(() => undefined);
      return child;
    };
    interrupts.ignore();
    end = await relaySignals(start, hasTerminal);
    for (const text of summaryOf(served.all().flatMap((cluster) => cluster.findings()))) remark(terminal.stderr, text);
    const causes = await causesOfDeath(served.cluster);
    hasDied = causes.length > 0;
    if (hasDied) remark(terminal.stderr, `the cluster died while the command ran: ${causes.join('; ')}`);
    else if (end.signal === null && !served.all().some((cluster) => cluster.hasHadClients()))
      remark(terminal.stderr, served.cluster.brokerIds.length > 1 ? `${NO_CLIENT}; ${LIST_ADVICE}` : NO_CLIENT);
    await trace.end(end, hasDied, service);
    if (!hasDied) checkService(service);
  } finally {
    finished.abort();
    await service?.stop();
    await served.stop();
  }
  // A shell leaves its loop or script only if Ctrl-C itself has ended the program.
  if (hasTerminal && end.signal === 'SIGINT') endBy('SIGINT');
  return hasDied ? ExitCode.failure : end.exitCode;
}

/** Starts the cluster, and prepares the user's service without starting it. */
async function startBeside(
  request: Parameters<typeof startGiven>[0] & RunRequest,
  terminal: Terminal,
): Promise<{ served: GivenCluster; environment: NodeJS.ProcessEnv; service: Service | null }> {
  const served = await startGiven(request, terminal, request.service === null ? null : 'the service uses only one');
  const environment = { ...terminal.environment, ...served.variables };
  const write = (lines: string): void => void terminal.stderr.write(lines);
  const setting = { environment, write, owns: () => true, hide: String, connectTimeoutMs: request.cluster.timeoutMs };
  return { served, environment, service: serviceOf(request, served, setting) };
}

function checkService(service: Service | null): void {
  service?.check((problem) => new CommandError(problem, ExitCode.failure));
}

/** Ends the command if the cluster dies. Its clients would otherwise keep retrying for minutes, or for ever. */
async function endWithCluster(
  child: Child,
  cluster: Cluster,
  service: Service | null,
  signal: AbortSignal,
): Promise<void> {
  do await delay(CHECK_INTERVAL_MS, undefined, { signal });
  while (service?.failure.aborted !== true && (await causesOfDeath(cluster)).length === 0);
  child.kill('SIGTERM');
  await delay(GRACE_MS, undefined, { signal });
  child.kill('SIGKILL');
}

/**
 * Empty unless the cluster has ended, or half of its nodes or all of its brokers have failed. A kill or a stop is part
 * of a test, and not a failure.
 */
async function causesOfDeath(cluster: Cluster): Promise<string[]> {
  const { nodes, problems } = await cluster.status();
  if (problems.length === 0) return [];
  // A cluster that loses its data folder stops itself, and every call then rejects with the reason.
  const refusal: unknown = await cluster
    .store()
    .listBrokers({ timeoutMs: 1 })
    .catch((error: unknown) => error);
  if (refusal instanceof ClusterError && ['DataDirInUse', 'StorageFailed'].includes(refusal.code))
    return [refusal.message];
  const failed = nodes.filter(({ stopReason = 'stopped' }) => stopReason !== 'killed' && stopReason !== 'stopped');
  const of = (kind: string, id: number): string =>
    problems.find((line) => new RegExp(`^${kind} ${id}\\b`).test(line)) ?? `${kind} ${id} has failed`;
  if (failed.length * 2 >= nodes.length) return failed.map(({ id }) => of('node', id));
  const { brokers } = await cluster.metrics();
  return brokers.every(({ state }) => state === 'failed') ? brokers.map(({ broker }) => of('broker', broker)) : [];
}

/** Summarizes the findings with one sentence per rule, since a suite may give every test its own client id or topic. */
function summaryOf(findings: readonly Finding[]): string[] {
  return Array.from(Map.groupBy(findings, ({ rule }) => rule).values(), (all) => {
    const more = new Set(all.map(({ message }) => message)).size - 1;
    return `${all[0].message}${more === 0 ? '' : ` (and ${counted(more, 'more finding')} of this kind)`}`;
  });
}
