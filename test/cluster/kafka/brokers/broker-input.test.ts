/**
 * Data on a broker's port that no Kafka client sends: the connection is closed or gets a clear answer, the log gets one
 * line, and the broker continues.
 */
import { connect } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually, withDeadline } from '../../../support/deadline.ts';
import * as kafka from '../../../support/kafka/kafka-client.ts';

const test = suite('bad input to a broker');

/** All bytes that arrive until the connection is closed, or until there are `awaited` of them. */
function send(cluster: Cluster, bytes: Uint8Array, awaited = Infinity): Promise<Buffer> {
  const [host = '', port] = must(cluster.bootstrapServers[0], 'a broker').split(':');
  const answer = new Promise<Buffer>((resolve, reject) => {
    const chunks: Buffer[] = [];
    const socket = connect(Number(port), host, () => socket.write(bytes));
    socket.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      if (Buffer.concat(chunks).length >= awaited) socket.destroy();
    });
    socket.on('error', reject);
    socket.on('close', () => resolve(Buffer.concat(chunks)));
  });
  return withDeadline('the connection to end', 60_000, answer);
}

function request(apiKey: number, version: number, body: string): Buffer {
  const header = Buffer.alloc(14);
  header.writeInt32BE(10 + body.length / 2, 0);
  header.writeInt16BE(apiKey, 4);
  header.writeInt16BE(version, 6);
  header.writeInt32BE(7, 8);
  header.writeInt16BE(-1, 12);
  return Buffer.concat([header, Buffer.from(body, 'hex')]);
}

test('malformed and unknown requests close the connection, with a log line, and the broker continues', async () => {
  const lines: { actor?: string; reason?: string }[] = [];
  const write = (line: string): void => void lines.push(JSON.parse(line) as { actor?: string });
  await withCluster('noise', { nodes: 1, brokers: 1, logger: { level: 'warn', write } }, async (cluster) => {
    const twoGigabytes = Buffer.from('7fffffff0000', 'hex');
    const http = Buffer.from('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
    const truncated = request(3, 1, '7fffffff');
    const bad = [
      http,
      twoGigabytes,
      request(999, 0, ''),
      request(3, 99, ''),
      truncated,
      Buffer.from('00000000', 'hex'),
    ];
    for (const [place, bytes] of bad.entries()) {
      assert.is((await send(cluster, bytes)).length, 0, `request ${place}`);
      await eventually(() => lines.length === place + 1, `line ${place + 1}`);
    }
    assert.ok(
      lines.every(({ actor, reason }) => actor === 'broker' && reason !== undefined),
      JSON.stringify(lines),
    );
    // Half a request does not delay other clients.
    const half = send(cluster, request(18, 0, '').subarray(0, 9), 1);
    half.catch(() => undefined);
    const versions = await send(cluster, request(18, 0, ''), 10);
    assert.is(versions.readInt32BE(4), 7, 'its own correlation id');
    assert.is(versions.readInt16BE(8), 0, 'no error');
  });
});

test('damaged messages are refused one by one, and no part of them stays in memory', () =>
  withSharedCluster('damaged', { nodes: 1, brokers: 1 }, async (cluster) => {
    await cluster.store().createTopic('t', { partitions: 1, replicationFactor: 1 });
    const records = kafka.batchOf(['x'.repeat(1_000_000)]);
    records[records.length - 2] = 0;
    const topicData = [{ name: 't', topicId: kafka.NO_UUID, partitionData: [{ index: 0, records }] }];
    const before = process.memoryUsage.rss();
    for (let sent = 0; sent < 200; sent += 1) {
      const message = { acks: -1, timeoutMs: 5_000, topicData };
      const { responses } = await kafka.ask(cluster.bootstrapServers[0], kafka.produce, message, 9);
      assert.is(responses[0]?.partitionResponses[0]?.errorCode, kafka.ErrorCode.CORRUPT_MESSAGE);
    }
    const grownMegabytes = (process.memoryUsage.rss() - before) / 1e6;
    assert.ok(grownMegabytes < 150, `${grownMegabytes} MB more`);
  }));

test('an ApiVersions request of an unknown version is answered in the oldest format', () =>
  withSharedCluster('versions', { nodes: 1, brokers: 1 }, async (cluster) => {
    const answer = await send(cluster, request(18, 99, ''), 14);
    assert.equal([answer.readInt32BE(4), answer.readInt16BE(8)], [7, 35]);
    assert.is(answer.readInt32BE(10), 1, 'as in Kafka, only with the versions of ApiVersions');
  }));

test.run();
