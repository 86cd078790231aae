/** `conclave up` with Kafka's metadata on Raft nodes: starts the cluster, and then serves it or runs the check. */
import type { Cluster } from '../../index.ts';
import type { Lending } from '../../service/parts.ts';
import type { Service } from '../../service/service.ts';
import { ExitCode } from '../errors.ts';
import { showUntil } from './live-status.ts';
import { coloursFor, type Screen } from '../output/screen.ts';
import { serve } from './serving.ts';
import type { Terminal } from '../output/terminal.ts';
import { UP_DEFAULTS, type ClusterDefaults, type ClusterRequest, type UpRequest } from './up-command.ts';
import { packageVersion } from '../../base/versions/package-version.ts';
import type { KafkaRun } from './fill-cluster.ts';
import { noteNewFolder } from './new-state.ts';
import { printState } from './print-cluster.ts';
import { startKafka } from './start-kafka.ts';
import { runCheck } from './up-check.ts';
import { stayUp } from './stay-up.ts';

/** A cluster that clients can use, and the address of its HTTP service. */
export interface ServedCluster {
  cluster: Cluster;
  url: string;
  service: Service;
  /** Stops the service and the cluster. */
  stop: () => Promise<void>;
}

/** Returns the exit code. An interrupt rejects with the error of the interrupted call. */
export async function up(options: UpRequest, onTerminal: Terminal): Promise<number> {
  if (options.check) {
    // The check uses free ports: no client needs to find the brokers, and another `up` could take a fixed port while
    // its broker is down.
    const setup = { defaults: { ...UP_DEFAULTS, hasFreePorts: true }, isCheck: true };
    const checked = await startKafka(options, onTerminal, setup, (run, started) =>
      runCheck(run, started, options.output),
    );
    await checked.stop();
    return checked.result;
  }
  const setup = { defaults: UP_DEFAULTS, isCheck: false };
  const { result, stop } = await startKafka(options, onTerminal, setup, async (run, started) => {
    noteNewFolder(run.terminal.stderr, run.newFolder);
    const { url } = await serveUntilStop(run, started.cluster, run.terminal.stderr);
    await printState(run, started, url, options.output);
    return { shown: { cluster: started.cluster, store: started.store, url }, terminal: run.terminal };
  });
  const { shown, terminal } = result;
  try {
    const colours = coloursFor(terminal.stderr, terminal.environment);
    const show = (signal: AbortSignal): Promise<void> => showUntil(signal, shown, terminal.stderr, colours);
    await stayUp({ engine: 'embedded', handle: shown.cluster }, options, terminal.interrupt, show);
    return ExitCode.ok;
  } finally {
    await stop();
  }
}

/** Starts, fills and serves a cluster, and prints nothing on stdout. If it rejects, nothing runs any more. */
export async function startServed(
  options: ClusterRequest,
  terminal: Terminal,
  defaults: ClusterDefaults,
  lending?: Lending,
): Promise<ServedCluster> {
  const { result, stop } = await startKafka(
    options,
    terminal,
    { defaults, isCheck: false },
    async (run, { cluster }) => {
      const service = await serveUntilStop(run, cluster, { write: () => true }, lending);
      return { cluster, url: service.url, service };
    },
  );
  return { ...result, stop };
}

async function serveUntilStop(run: KafkaRun, cluster: Cluster, stderr: Screen, lending?: Lending): Promise<Service> {
  const listen = run.options.listen ?? (run.defaults.hasFreePorts ? { host: '127.0.0.1', port: 0 } : null);
  const service = await serve(
    { engine: 'embedded', handle: cluster },
    { ...run.options, listen, version: packageVersion(), lending },
    stderr,
  );
  run.endings.unshift(() => service.close());
  return service;
}
