/** Brokers whose files are damaged, or whose disks fail: a whole replica always prevails, and a loss is reported. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { fetch } from '../../../../src/kafka/protocol/schemas/records.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { batchOf, makeBatch } from '../../../../src/kafka/protocol/records.ts';
import { splitBatches } from '../../../../src/simulation/replication/batches.ts';
import { BrokerNetwork, contentsOf } from '../broker-network.ts';
import { contentOf } from '../text-batch.ts';

const test = suite('damaged replicas');
const ALL = 'abcdefghi';

/** Each replica has three segments of three messages. */
class Partition extends BrokerNetwork {
  readonly leader: number;
  readonly followers: number[];
  readonly older;

  constructor(brokers: number) {
    super(brokers);
    this.createTopic('t', brokers, 2, { segmentBytes: 220 });
    this.settle();
    this.leader = this.leaderOf('t');
    this.followers = [...this.instances.keys()].filter((id) => id !== this.leader);
    this.write(ALL.slice(0, 4));
    this.older = this.disk(this.leader).copyFolder('logs');
    this.write(ALL.slice(4));
  }

  /** Returns the error code of the last message. */
  write(contents: string): number | undefined {
    let result;
    for (const content of contents)
      this.produce(this.leaderOf('t'), 't', makeBatch(content), (error) => (result = error));
    this.settle();
    return result;
  }

  /** Reads as a consumer does, which tries again after an error. */
  read(): string {
    let contents = '';
    for (let round = 0, fetchOffset = 0; round < 6; round += 1) {
      const leader = this.leaderOf('t');
      fetchOffset = Math.max(fetchOffset, this.replica(leader, 't')?.log.startOffset ?? 0);
      const topics = [
        { topic: 't', topicId: NO_UUID, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000 }] },
      ];
      const { responses } = this.ask(
        leader,
        fetch,
        { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] },
        { version: 12 },
      );
      for (const { batch, lastOffset } of splitBatches(must(responses[0]?.partitions[0]?.records, 'records'))) {
        contents = contents + contentOf(batch);
        fetchOffset = lastOffset + 1;
      }
    }
    return contents;
  }

  path(id: number, base?: number): string {
    return `logs/${this.logs(id).join()}${base === undefined ? '' : `/${String(base).padStart(20, '0')}.log`}`;
  }

  /** Changes the second message of a segment, or cuts the segment off within it. */
  harm(id: number, base: number, how: 'change' | 'cut'): void {
    const file = this.disk(id).open(this.path(id, base), 'write');
    if (how === 'cut') file.truncate(100);
    else file.write([Uint8Array.of(0x55)], 100);
  }

  get problems(): string {
    return [...this.instances.keys()].flatMap((id) => this.broker(id).problems).join('\n');
  }

  assertWhole(expected = ALL): void {
    assert.is(this.read(), expected);
    assert.is(this.write('j'), ErrorCode.NONE);
    for (const id of this.instances.keys()) {
      const replica = must(this.replica(id, 't'), 'a replica');
      assert.equal(
        [[...contentsOf(replica).values()].join(''), replica.state.isr.length],
        [`${expected}j`, this.instances.size],
      );
    }
    assert.match(
      this.problems,
      expected === ALL ? /^$/ : `t-0 has lost the messages of ${ALL.length - expected.length} committed`,
    );
  }
}

const DAMAGES: readonly (readonly [name: string, left: string, damage: (partition: Partition, id: number) => void])[] =
  [
    ['the newest segment is changed', 'abcdefgi', (each, id) => each.harm(id, 6, 'change')],
    ['the newest segment is cut short', 'abcdefg', (each, id) => each.harm(id, 6, 'cut')],
    ['an older segment is changed', 'abcdfghi', (each, id) => each.harm(id, 3, 'change')],
    ['an older segment is cut short', 'abcdghi', (each, id) => each.harm(id, 3, 'cut')],
    ['the first segment is missing', 'defghi', (each, id) => each.disk(id).remove(each.path(id, 0))],
    ['a middle segment is missing', 'abcghi', (each, id) => each.disk(id).remove(each.path(id, 3))],
    ['the newest segment is missing', 'abcdef', (each, id) => each.disk(id).remove(each.path(id, 6))],
    ['the partition is missing', '', (each, id) => each.disk(id).remove(each.path(id))],
    ['the whole folder is missing', '', (each, id) => each.disk(id).remove('logs')],
    ['the folder is an older copy', 'abcd', (each, id) => each.disk(id).putBack('logs', each.older)],
  ];

for (const [name, left, damage] of DAMAGES) {
  test(`${name}: the leader copies from its followers, even without its checkpoints`, () => {
    for (const hasCheckpoints of [true, false]) {
      // Without them, a missing start looks like the work of retention.
      if (!hasCheckpoints && name.includes('first')) continue;
      const partition = new Partition(3);
      partition.restartAll(() => {
        damage(partition, partition.leader);
        if (!hasCheckpoints) partition.disk(partition.leader).remove('offsets-logs');
      });
      partition.assertWhole();
    }
  });

  test(`${name}: the last replica in sync waits for those that stopped before it`, () => {
    const partition = new Partition(3);
    for (const id of [...partition.followers, partition.leader]) partition.kill(id);
    damage(partition, partition.leader);
    partition.start(partition.leader);
    partition.settle();
    assert.throws(() => partition.read(), /a leader/);
    assert.match(partition.problems, /t-0 is damaged here; start broker \d and \d/);
    partition.restartAll();
    for (const id of partition.followers) partition.start(id);
    partition.settle();
    partition.assertWhole();
  });

  test(`${name}: where no replica is whole, the rest stays and the loss is reported`, () => {
    for (const brokers of [1, 3]) {
      const partition = new Partition(brokers);
      partition.restartAll(() => {
        for (let id = 1; id <= brokers; id += 1) damage(partition, id);
      });
      partition.assertWhole(left);
      partition.restartAll();
      assert.equal([partition.read(), partition.problems], [`${left}j`, '']);
    }
  });
}

test('after a power failure, the longest log leads', () => {
  const partition = new Partition(2);
  partition.restartAll(() => {
    partition.disk(partition.leader).putBack('logs', partition.older);
    partition.harm(3 - partition.leader, 6, 'cut');
  });
  partition.assertWhole('abcdefg');
});

test('what was committed can be read from the last leader alone, though it takes no writes', () => {
  const partition = new Partition(3);
  for (const id of partition.followers) partition.kill(id);
  partition.restartAll();
  assert.equal([partition.read(), partition.write('j')], [ALL, ErrorCode.NOT_ENOUGH_REPLICAS]);
});

test('a transaction whose marker is lost does not block its readers', () => {
  const partition = new Partition(1);
  const batch = batchOf(['x'], {
    timestamp: 1,
    producerId: 7,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
  });
  partition.replica(1, 't')?.leadership?.append(batch, { unixMs: 1, transaction: 1 });
  assert.is(partition.replica(1, 't')?.lastStableOffset, 9);
  partition.restartAll();
  assert.is(partition.replica(1, 't')?.lastStableOffset, 11);
});

test('a disk that refuses writes costs these requests, is named, and is used again when it works', () => {
  const partition = new Partition(2);
  for (const id of [partition.leader, ...partition.followers]) {
    partition.disk(id).interfere = ({ operation }) => (operation === 'write' ? 'fail' : null);
    assert.is(partition.write('x'), id === partition.leader ? ErrorCode.KAFKA_STORAGE_ERROR : undefined);
    assert.match(partition.broker(id).problems.join(), /StorageFailed: Could not write/);
    partition.disk(id).interfere = null;
  }
  assert.equal([partition.write('j'), partition.read(), partition.problems], [ErrorCode.NONE, `${ALL}xj`, '']);
});

test('a broker whose memory was full takes messages again once they have expired', () => {
  const partition = new Partition(1);
  partition.maxLogBytes = 600;
  partition.restartAll();
  assert.is(partition.write('x'), ErrorCode.KAFKA_STORAGE_ERROR);
  assert.match(partition.problems, 'memory are full');
  partition.now += 8 * 86_400_000;
  partition.settle();
  assert.equal([partition.write('j'), partition.read(), partition.problems], [ErrorCode.NONE, 'j', '']);
});

test.run();
