/**
 * A broker of the minimal cluster that gives the upper limit (`start.ts`). It sends each batch to both followers, which
 * write it and acknowledge, and then sends a prepared response. Conclave's codecs read the requests, and put the header
 * before the batches of a Fetch.
 */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { must } from '../../../src/errors/assert.js';
import type { RequestOf } from '../../../src/kafka/protocol/api.js';
import { FrameAssembler } from '../../../src/kafka/protocol/frame-assembler.js';
import { readRequest, writeResponse, type Request } from '../../../src/kafka/protocol/frames.js';
import { offsetCommit } from '../../../src/kafka/protocol/schemas/groups.js';
import { fetch, produce } from '../../../src/kafka/protocol/schemas/records.js';
import { endTxn } from '../../../src/kafka/protocol/schemas/transactions.js';
import { Client } from './client.js';
import { FetchSession } from './fetch-session.js';
import { Logs, type Log } from './logs.js';
import { APIS, idOfTopic, PRODUCER, setupResponse, type Setup } from './setup.js';

export interface BrokerRole {
  readonly folder: string;
  /** The broker with the next id, and the one before. */
  readonly peers: readonly [MessagePort, MessagePort];
  readonly node: MessagePort;
  readonly store: MessagePort;
}

/** Frequent messages are numbers and arrays, which cross threads faster than objects. */
type PeerMessage =
  | readonly [topicId: string, partition: number, batches: Uint8Array]
  | typeof ACKNOWLEDGED
  | 'writeMarker'
  | 'markerWritten'
  | { readonly name: string; readonly partitions: number };

const ACKNOWLEDGED = 0;
const MARKER = new Uint8Array(78);

const { folder, peers, node, store } = workerData as BrokerRole;
const logs = new Logs(folder);
const topics = new Map<string, number>();
const sessions = new Set<FetchSession>();
/** What waits for the store, for each follower, and for the leader that writes a marker; each oldest first. */
const proposed: (() => void)[] = [];
const replicating = new Map(peers.map((peer) => [peer, [] as (() => void)[]]));
const marking: (() => void)[] = [];
/** The batches of the requests that have arrived together share one write and one message to each follower. */
const turn = { batches: new Map<Log, Uint8Array[]>(), committed: [] as (() => void)[] };

function afterCalls(count: number, done: () => void): () => void {
  let left = count;
  return () => {
    if ((left -= 1) === 0) done();
  };
}

function propose(done: () => void): void {
  proposed.push(done);
  node.postMessage(null);
}

function replicate(log: Log, bytes: Uint8Array, done: () => void): void {
  log.write(bytes);
  const acknowledged = afterCalls(peers.length, done);
  for (const [peer, waiting] of replicating) {
    waiting.push(acknowledged);
    // Posting a view would copy the whole buffer beneath it.
    const copy = Buffer.allocUnsafeSlow(bytes.length);
    copy.set(bytes);
    peer.postMessage([log.topicId, log.partition, copy] satisfies PeerMessage, [copy.buffer]);
  }
  logs.checkpoint();
}

function endTurn(): void {
  const waiting = turn.committed.splice(0);
  const committed = afterCalls(turn.batches.size, () => waiting.forEach((done) => done()));
  for (const [log, batches] of turn.batches) {
    const { endOffset } = log;
    replicate(log, batches.length === 1 ? must(batches[0], 'a batch') : Buffer.concat(batches), () => {
      log.highWatermark = endOffset;
      for (const session of sessions) session.wake(log);
      committed();
    });
  }
  turn.batches.clear();
}

function resize(name: string, partitions: number): void {
  topics.set(name, partitions);
  if (partitions === 0) logs.remove(idOfTopic(name));
}

function hear(peer: MessagePort, message: PeerMessage): void {
  if (message === ACKNOWLEDGED) replicating.get(peer)?.shift()?.();
  else if (message === 'writeMarker') replicate(logs.of('markers', 0), MARKER, () => peer.postMessage('markerWritten'));
  else if (message === 'markerWritten') marking.shift()?.();
  else if ('name' in message) resize(message.name, message.partitions);
  else {
    const [topicId, partition, batches] = message;
    logs.of(topicId, partition).write(batches);
    logs.checkpoint();
    peer.postMessage(ACKNOWLEDGED);
  }
}

/** The loads write to one topic. The one batch of a transaction waits until the metadata has added its partition. */
function takeBatches(request: Request, client: Client): void {
  const { transactionalId, topicData } = request.message as RequestOf<typeof produce>;
  const { topicId, partitionData } = must(topicData[0], 'a topic');
  const send = client.expect();
  const indexes = partitionData.map(({ index }) => index);
  const response = client.prepared(`${topicId} ${indexes.join()}`, request, () => {
    const partitionResponses = indexes.map((index) => ({ index, errorCode: 0, baseOffset: 0, recordErrors: [] }));
    return { responses: [{ topicId, partitionResponses }] };
  });
  const append = (): void => {
    for (const { index, records } of partitionData) {
      const log = logs.of(topicId, index);
      const batch = must(records, 'a batch');
      log.place(batch);
      turn.batches.set(log, [...(turn.batches.get(log) ?? []), batch]);
    }
    turn.committed.push(() => send(response));
  };
  if (transactionalId === null) append();
  else {
    propose(() => {
      append();
      endTurn();
    });
  }
}

function commitOffsets(request: Request, client: Client): void {
  const send = client.expect();
  propose(() => send(response));
  const response = client.prepared('commit', request, () => ({
    topics: (request.message as RequestOf<typeof offsetCommit>).topics.map(({ partitions, ...topic }) => {
      return { ...topic, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0 })) };
    }),
  }));
}

/**
 * The metadata decides the outcome, the partition gets its marker, and the metadata completes the transaction. The
 * first broker coordinates, and the next one leads the partition of the load.
 */
function endTransaction(request: Request, client: Client): void {
  const send = client.expect();
  propose(() => {
    marking.push(() => propose(() => send(response)));
    peers[0].postMessage('writeMarker');
  });
  const response = client.prepared('end', request, () => PRODUCER);
}

function serve(socket: Socket, setup: Setup): void {
  const frames = new FrameAssembler();
  const client = new Client(socket);
  const session = new FetchSession(logs);
  const handle = (request: Request): void => {
    const { key } = request.api;
    if (key === produce.key) takeBatches(request, client);
    else if (key === offsetCommit.key) commitOffsets(request, client);
    else if (key === endTxn.key) endTransaction(request, client);
    else {
      const send = client.expect();
      const respond = (response: object): void => send(writeResponse(request, response));
      if (key === fetch.key) session.fetch(request.message as RequestOf<typeof fetch>, respond);
      else respond(setupResponse(request, setup));
    }
  };
  sessions.add(session);
  socket.on('error', () => undefined).on('close', () => sessions.delete(session));
  socket.on('data', (chunk: Buffer) => {
    frames.add(chunk);
    for (let frame = frames.take(); frame !== null; frame = frames.take()) handle(readRequest(frame, APIS));
    if (turn.batches.size > 0) endTurn();
  });
}

store.on('message', () => proposed.shift()?.());
for (const peer of peers) peer.on('message', (message: PeerMessage) => hear(peer, message));
const host = must(parentPort, 'a host');
const server = createServer({ noDelay: true }).listen(0, '127.0.0.1');
await once(server, 'listening');
host.postMessage((server.address() as AddressInfo).port);
const [ports] = (await once(host, 'message')) as [number[]];
const resizeAll = (name: string, partitions: number): void => {
  resize(name, partitions);
  for (const peer of peers) peer.postMessage({ name, partitions } satisfies PeerMessage);
};
server.on('connection', (socket) => serve(socket, { ports, logs, topics, resize: resizeAll }));
host.postMessage('up');
