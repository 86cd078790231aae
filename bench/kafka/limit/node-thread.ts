/**
 * A thread of the minimal cluster on the path of a metadata write: from a broker to the leader, over the links to both
 * followers and back, and through the leader's store to the broker. The loads have one such write at a time.
 */
import { fdatasyncSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import type { FileDurability } from '../../../src/consensus/storage/storage.js';

const SEGMENT_BYTES = 16 * 1024 * 1024;
const ENTRY = Buffer.alloc(256, 1);

interface Log {
  readonly path: string;
  readonly durability: FileDurability;
}

/** `proposals` and `results` have a port for each broker. */
export type NodeRole =
  | { kind: 'leader'; log: Log; proposals: MessagePort[]; links: MessagePort[]; store: MessagePort }
  | { kind: 'follower'; log: Log; link: MessagePort }
  | { kind: 'link'; ends: [MessagePort, MessagePort] }
  | { kind: 'store'; node: MessagePort; results: MessagePort[] };

/** Returns a function that stores one entry. Like a segment of a node, the file has its full size from the start. */
function openLog({ path, durability }: Log): () => void {
  const file = openSync(path, 'w');
  ftruncateSync(file, SEGMENT_BYTES);
  let position = 0;
  return () => {
    writeSync(file, ENTRY, 0, ENTRY.length, position);
    if (durability === 'fsync') fdatasyncSync(file);
    position = (position + ENTRY.length) % SEGMENT_BYTES;
  };
}

/** An entry leaves for the followers before the leader stores it. The first acknowledgement then makes a majority. */
function lead({ log, proposals, links, store }: Extract<NodeRole, { kind: 'leader' }>): void {
  const persist = openLog(log);
  const proposers = new Map<number, number>();
  let lastIndex = 0;
  for (const [broker, port] of proposals.entries()) {
    port.on('message', () => {
      proposers.set((lastIndex += 1), broker);
      for (const link of links) link.postMessage(lastIndex);
      persist();
    });
  }
  for (const link of links) {
    link.on('message', (index: number) => {
      const broker = proposers.get(index);
      if (proposers.delete(index)) store.postMessage(broker);
    });
  }
}

function play(role: NodeRole): void {
  switch (role.kind) {
    case 'leader':
      lead(role);
      return;
    case 'follower': {
      const persist = openLog(role.log);
      role.link.on('message', (index: number) => {
        persist();
        role.link.postMessage(index);
      });
      return;
    }
    case 'link': {
      const [near, far] = role.ends;
      near.on('message', (index: number) => far.postMessage(index));
      far.on('message', (index: number) => near.postMessage(index));
      return;
    }
    case 'store':
      role.node.on('message', (broker: number) => role.results[broker]?.postMessage(null));
  }
}

play(workerData as NodeRole);
parentPort?.postMessage('up');
