/**
 * A minimal cluster that gives the upper limit for the warm loads: the threads of a cluster on disk, with the same
 * hops, writes and syncs, and nothing else. They check no request, keep no metadata and survive no fault. They serve
 * only the loads of `Loads.java`.
 */
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { MessageChannel, MessagePort, Worker } from 'node:worker_threads';
import type { FileDurability } from '../../../src/consensus/storage/storage.js';
import type { BrokerRole } from './broker-thread.js';
import type { NodeRole } from './node-thread.js';

export interface Limit extends AsyncDisposable {
  readonly addresses: readonly string[];
}

export async function startLimit(folder: string, durability: FileDurability): Promise<Limit> {
  mkdirSync(folder);
  const proposals = [0, 1, 2].map(() => ({ toNode: new MessageChannel(), fromStore: new MessageChannel() }));
  const nodes = nodeRoles(folder, durability, {
    proposals: proposals.map(({ toNode }) => toNode.port2),
    results: proposals.map(({ fromStore }) => fromStore.port2),
  }).map((role) => startThread('node-thread.js', role));
  const ring = [new MessageChannel(), new MessageChannel(), new MessageChannel()];
  const brokers = proposals.map(({ toNode, fromStore }, place) => {
    const [next, previous] = [ring[place], ring.at(place - 1)] as [MessageChannel, MessageChannel];
    return startThread('broker-thread.js', {
      folder: join(folder, `broker-${place + 1}`),
      peers: [next.port1, previous.port2],
      node: toNode.port1,
      store: fromStore.port1,
    });
  });
  const stop = async (): Promise<void> => {
    await Promise.all([...brokers, ...nodes].map((thread) => thread.terminate()));
  };
  try {
    // Each thread reports that it is up, and a broker does so with its port.
    const reports = await Promise.all([...brokers, ...nodes].map((thread) => once(thread, 'message')));
    const ports = reports.slice(0, brokers.length).map(([port]) => port as number);
    for (const thread of brokers) thread.postMessage(ports);
    await Promise.all(brokers.map((thread) => once(thread, 'message')));
    return { addresses: ports.map((port) => `127.0.0.1:${port}`), [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** The link between the followers and their stores are left out, since no write waits for them. */
function nodeRoles(
  folder: string,
  durability: FileDurability,
  { proposals, results }: Readonly<Record<'proposals' | 'results', MessagePort[]>>,
): NodeRole[] {
  const logOf = (id: number) => ({ path: join(folder, `node-${id}`), durability });
  const committed = new MessageChannel();
  const followers = [2, 3].map((id) => ({ id, near: new MessageChannel(), far: new MessageChannel() }));
  return [
    {
      kind: 'leader',
      log: logOf(1),
      proposals,
      links: followers.map(({ near }) => near.port1),
      store: committed.port1,
    },
    { kind: 'store', node: committed.port2, results },
    ...followers.flatMap(({ id, near, far }): NodeRole[] => [
      { kind: 'link', ends: [near.port2, far.port1] },
      { kind: 'follower', log: logOf(id), link: far.port2 },
    ]),
  ];
}

function startThread(file: string, role: BrokerRole | NodeRole): Worker {
  const transferList = Object.values(role)
    .flat()
    .filter((member): member is MessagePort => member instanceof MessagePort);
  return new Worker(new URL(file, import.meta.url), { workerData: role, transferList });
}
