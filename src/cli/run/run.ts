/** `conclave run`: starts a cluster, runs the user's command with its addresses, and stops the cluster. */

import { isatty } from 'node:tty';
import { startChild, type Child, type ChildEnd } from './child.js';
import { remark } from '../errors.js';
import { endBy, type Interrupts } from '../interrupts.js';
import { RUN_DEFAULTS, type RunRequest, type TestCommand } from './run-command.js';
import { relaySignals } from './signal-relay.js';
import type { Terminal } from '../output/terminal.js';
import { startServed, type ServedCluster } from '../up/up.js';

/** Returns the exit code of the command. An interrupt during the start rejects with the error of the interrupted call. */
export async function run(request: RunRequest, terminal: Terminal, interrupts: Interrupts): Promise<number> {
  // A command can use the terminal only from this process group.
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor)) || process.platform === 'win32';
  const served = await startServed(request.cluster, terminal, RUN_DEFAULTS);
  let end: ChildEnd;
  try {
    terminal.interrupt.throwIfAborted();
    const environment = { ...terminal.environment, ...variablesFor(served, request) };
    const start = (): Child => startChild(request.words, { environment, stdio: 'inherit', hasOwnGroup: !hasTerminal });
    interrupts.ignore();
    end = await relaySignals(start, hasTerminal);
    for (const { message } of served.cluster.findings()) remark(terminal.stderr, message);
  } finally {
    await served.stop();
  }
  // A shell leaves its loop or script only if Ctrl-C itself has ended the program.
  if (hasTerminal && end.signal === 'SIGINT') endBy('SIGINT');
  return end.exitCode;
}

export function variablesFor(
  { cluster, url }: ServedCluster,
  { variables, cluster: { token } }: TestCommand,
): NodeJS.ProcessEnv {
  const servers = cluster.bootstrapServers.join();
  return {
    ...Object.fromEntries(['KAFKA_BOOTSTRAP_SERVERS', ...variables].map((name) => [name, servers])),
    CONCLAVE_URL: url,
    ...(cluster.schemaRegistryUrl === undefined ? {} : { SCHEMA_REGISTRY_URL: cluster.schemaRegistryUrl }),
    ...(token === null ? {} : { CONCLAVE_TOKEN: token }),
  };
}
