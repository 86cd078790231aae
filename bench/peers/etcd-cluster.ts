/**
 * Three `etcd` processes on loopback and a client of their leader. Nothing is tuned: they sync before they acknowledge,
 * and reads are linearizable, as by default.
 */
import type * as etcd3 from 'etcd3';
import { etcdArguments, etcdEnvironment, staticMembers } from './etcd-members.ts';
import { findFreePorts } from './free-ports.ts';
import { ServerProcesses, untilListening } from './server-processes.ts';

const members = 3;

type Etcd3Module = typeof etcd3;

export interface InstalledEtcd {
  readonly program: string;
  readonly library: Etcd3Module;
}

export interface EtcdCluster extends AsyncDisposable {
  readonly client: etcd3.Etcd3;
  /** The client address of the leader. */
  readonly endpoint: string;
  readonly processes: ServerProcesses;
  readonly version: string;
  /** From the start of the processes to the first acknowledged write. */
  readonly readyMs: number;
}

export async function startEtcd({ program, library }: InstalledEtcd): Promise<EtcdCluster> {
  const ports = await findFreePorts(2 * members);
  const processes = new ServerProcesses('etcd');
  try {
    const startedAt = performance.now();
    const urls = startMembers(processes, program, ports);
    await processes.whenReady((signal) => writeFirst(library, urls, signal));
    const readyMs = performance.now() - startedAt;
    const { client, endpoint, version } = await connectToLeader(library, urls);
    const dispose = async (): Promise<void> => {
      client.close();
      await processes[Symbol.asyncDispose]();
    };
    return { client, endpoint, processes, version, readyMs, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await processes[Symbol.asyncDispose]();
    throw error;
  }
}

/** Returns the URLs for clients. */
function startMembers(processes: ServerProcesses, program: string, ports: readonly number[]): string[] {
  return staticMembers(processes.folder, ports).map(({ clientUrl, settings }) => {
    processes.start(program, etcdArguments(settings), etcdEnvironment);
    return clientUrl;
  });
}

async function writeFirst(library: Etcd3Module, urls: string[], signal: AbortSignal): Promise<void> {
  for (const url of urls) await untilListening(Number(new URL(url).port), signal);
  const client = new library.Etcd3({ hosts: urls });
  try {
    await client.put('ready').value('yes');
  } finally {
    client.close();
  }
}

/**
 * Connects to the leader alone, which is a third faster on two cores: followers would spend CPU time on forwarding
 * requests.
 */
async function connectToLeader(
  library: Etcd3Module,
  urls: readonly string[],
): Promise<{ client: etcd3.Etcd3; endpoint: string; version: string }> {
  for (const url of urls) {
    const client = new library.Etcd3({ hosts: url });
    const { header, leader, version } = await client.maintenance.status();
    if (header.member_id === leader) return { client, endpoint: url, version };
    client.close();
  }
  throw new Error('No etcd process reports that it is the leader.');
}
