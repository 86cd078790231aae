/** Writes that a client sends without waiting for their responses. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import {
  batchOf,
  FrameAssembler,
  NO_UUID,
  produce,
  readResponse,
  writeRequest,
} from '../../../support/kafka/kafka-client.ts';

const VERSION = 7;

const test = suite('writes that arrive together');

function writeOf(value: string): Buffer {
  const partitionData = [{ index: 0, records: batchOf([value], { timestamp: Date.now() }) }];
  const topicData = [{ name: 't', topicId: NO_UUID, partitionData }];
  return Buffer.concat(
    writeRequest(produce, VERSION, { transactionalId: null, acks: -1, timeoutMs: 60_000, topicData }),
  );
}

/** Returns how many of three writes the leader has appended while its follower stood still. */
async function writeThree(cluster: Cluster): Promise<number> {
  await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 2 });
  await cluster.topic('t').send('first');
  const id = (await cluster.store().getPartition('t', 0))?.leader ?? 0;
  const leader = cluster.broker(id);
  const follower = cluster.broker(3 - id);
  const [host, port] = leader.address.split(':');
  const socket = connect(Number(port), host).on('error', () => undefined);
  await once(socket, 'connect');
  const frames = new FrameAssembler();
  const offsets = [] as (number | undefined)[];
  socket.on('data', (chunk: Buffer) => {
    frames.add(chunk);
    for (let frame = frames.take(); frame !== null; frame = frames.take())
      offsets.push(readResponse(produce, VERSION, frame).responses[0]?.partitionResponses[0]?.baseOffset);
  });
  await follower.pause();
  socket.write(Buffer.concat(['a', 'b', 'c'].map(writeOf)));
  const appended = async (): Promise<number> => ((await leader.metrics()).counts?.messagesIn ?? 0) - 1;
  await eventually(async () => (await appended()) > 0, 'the first write');
  const together = await appended();
  assert.equal(offsets, [], 'nothing is acknowledged before the follower has it');
  await follower.resume();
  await eventually(() => offsets.length === 3, 'the responses');
  assert.equal(offsets, [1, 2, 3]);
  socket.destroy();
  return together;
}

const SMALL = { nodes: 1, brokers: { count: 2, strict: false }, brokerSessionTimeoutMs: 60_000 };

test('they share one round of replication', () =>
  withSharedCluster('together', SMALL, async (cluster) => assert.is(await writeThree(cluster), 3)));

test('a strict broker begins each after the response to the one before, as Kafka does', () =>
  withCluster('strict', { ...SMALL, brokers: { count: 2, strict: true } }, async (cluster) =>
    assert.is(await writeThree(cluster), 1),
  ));

test('so does a broker with a fault, which may hold a request back', () =>
  withSharedCluster('fault', SMALL, async (cluster) => {
    await cluster.disturbRequests({ api: 'Produce', topic: 'other', delayMs: 1 });
    assert.is(await writeThree(cluster), 1);
  }));

test.run();
