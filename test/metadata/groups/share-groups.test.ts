/** Share groups in the metadata: their assignor, their heartbeats, and their place among the other groups. */
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { readConsumerHeartbeat } from '../../../src/metadata/groups/consumer/consumer-input.ts';
import { findGroup, wholeSideOf } from '../../../src/metadata/groups/group-image.ts';
import { answerUnwritten } from '../../../src/metadata/groups/heartbeat.ts';
import type { ConsumerHeartbeat, ConsumerHeartbeatAnswer } from '../../../src/metadata/groups/operations.ts';
import { assignShares } from '../../../src/metadata/groups/share/simple-assignor.ts';
import { InputReader } from '../../../src/metadata/input-reader.ts';
import { entriesOfChange } from '../../../src/metadata/offsets-topic/entries.ts';
import { createTester } from '../metadata-tester.ts';
import { createNewestMachine } from '../newest-machine.ts';
import { must } from '../../../src/base/errors/assert.ts';
import type { ShareWrite } from '../../../src/metadata/groups/share/state-operations.ts';
import { findTopic } from '../../../src/metadata/image.ts';
import { topicIdOf } from '../../../src/metadata/topic-id.ts';

const groupId = 'workers';
const YEAR_MS = 365 * 86_400_000;

function createGroup() {
  const metadata = createTester(1);
  metadata.accept('create_topic', { name: 'jobs', partitions: 2, replicationFactor: 1 });
  const dataOf = (memberId: string, more: Partial<ConsumerHeartbeat>): ConsumerHeartbeat => {
    return { groupType: 'share', groupId, memberId, ...(more.memberEpoch ? {} : { topics: ['jobs'] }), ...more };
  };
  return {
    metadata,
    beat: (memberId: string, more: Partial<ConsumerHeartbeat> = {}) => {
      const answer = metadata.accept('consumer_group_heartbeat', dataOf(memberId, more)) as ConsumerHeartbeatAnswer;
      return [answer.memberEpoch, answer.assignment?.flatMap(({ partitions }) => partitions) ?? null];
    },
    refuse: (memberId: string, more: Partial<ConsumerHeartbeat> = {}) =>
      metadata.reject('consumer_group_heartbeat', dataOf(memberId, more)),
    unwritten: (memberId: string, more: Partial<ConsumerHeartbeat>) =>
      answerUnwritten(metadata.machine.image(), readConsumerHeartbeat(new InputReader(dataOf(memberId, more)))),
  };
}

test('every partition gets a reader and every member a partition of its topics, and a second run moves nothing', async () => {
  const rounds = fc.array(fc.array(fc.subarray(['a', 'b'], { minLength: 1 }), { minLength: 1, maxLength: 9 }));
  const size = fc.integer({ min: 1, max: 7 });
  const property = fc.property(size, size, rounds, (a, b, subscriptions) => {
    const counts = new Map(Object.entries({ a, b }));
    let shares = assignShares([], counts);
    for (const round of subscriptions) {
      const members = () =>
        round.map((topics, at) => ({ memberId: `${at}`, topics, owned: shares.get(`${at}`) ?? {} }));
      shares = assignShares(members(), counts);
      for (const { topics, owned } of members()) {
        assert.ok(Object.values(owned).flat().length > 0);
        assert.ok(Object.keys(owned).every((topic) => topics.includes(topic)));
      }
      for (const topic of new Set(round.flat()))
        assert.is(new Set(members().flatMap(({ owned }) => owned[topic] ?? [])).size, counts.get(topic));
      const again = assignShares(members(), counts);
      for (const { memberId, owned } of members()) {
        for (const [topic, kept] of Object.entries(owned))
          assert.ok(kept.every((partition) => again.get(memberId)?.[topic]?.includes(partition)));
      }
    }
  });
  await fc.assert(property, { seed: 1 });
});

test('members get their partitions at once, share them, and take over those of one that leaves', () => {
  const { beat, refuse } = createGroup();
  assert.equal(beat('a'), [2, [0, 1]]);
  assert.equal(beat('b'), [3, [1]]);
  assert.equal(beat('a', { memberEpoch: 2 }), [3, [0]]);
  assert.equal(beat('a', { memberEpoch: 2, topics: ['jobs'] }), [3, [0]], 'the response was lost');
  assert.equal(beat('c'), [4, [0]]);
  assert.is(refuse('a', { memberEpoch: 4 }), 'StaleMemberEpoch');
  assert.is(refuse('d', { memberEpoch: 4 }), 'UnknownMember');
  for (const memberId of ['a', 'b']) assert.equal(beat(memberId, { memberEpoch: -1 }), [-1, null]);
  assert.equal(beat('c', { memberEpoch: 4 }), [6, [0, 1]]);
});

test('a heartbeat without news stays out of the log, and one after a new partition does not', () => {
  const { metadata, beat, unwritten } = createGroup();
  beat('a');
  assert.equal(unwritten('a', { memberEpoch: 2 }), { value: { memberId: 'a', memberEpoch: 2, assignment: null } });
  metadata.accept('add_partitions', { topic: 'jobs', total: 3 });
  assert.equal(unwritten('a', { memberEpoch: 2 }), { value: null });
  assert.equal(beat('a', { memberEpoch: 2 }), [3, [0, 1, 2]]);
});

test('a delayed member gets new partitions at its next heartbeat, also after a snapshot', () => {
  const { metadata, beat } = createGroup();
  const isDelayed = true;
  assert.equal(beat('a', { isDelayed }), [2, []]);
  const restored = createNewestMachine();
  restored.restore(joinBytes(metadata.machine.capture().serialize()));
  assert.equal(findGroup(restored.image(), groupId)?.group.prepared?.length, 1);
  assert.equal(
    restored.query({ type: 'describe_group', groupId }),
    metadata.machine.query({ type: 'describe_group', groupId }),
  );
  assert.equal(beat('a', { isDelayed, memberEpoch: 2 }), [3, [0, 1]]);
  assert.equal(beat('a', { isDelayed, memberEpoch: 3 }), [3, null]);
  assert.equal(beat('b', { isDelayed }), [4, [1]]);
});

test('the size of a share group is limited, and its members are neither static nor have patterns', () => {
  const { metadata, beat, refuse } = createGroup();
  metadata.accept('alter_settings', {
    kind: 'broker',
    name: '',
    changes: [{ setting: 'group.share.max.size', value: '1' }],
  });
  beat('a');
  assert.is(refuse('b'), 'Overloaded');
  assert.is(refuse('a', { instanceId: 'i' }), 'InvalidArgument');
  assert.is(refuse('a', { pattern: '.*' }), 'InvalidArgument');
});

test('a share group takes no commits or other members, never expires, and is not in __consumer_offsets', () => {
  const { metadata, beat, refuse } = createGroup();
  const offsets = [{ topic: 'jobs', partition: 0, offset: 1 }];
  beat('a');
  assert.equal(metadata.accept('remove_members', { groupId, members: [{ memberId: 'a' }] }), ['unknown']);
  const image = metadata.machine.image();
  assert.equal(
    entriesOfChange(image, { before: undefined, after: wholeSideOf(must(findGroup(image, groupId), 'the group')) }),
    [],
  );
  metadata.accept('fence_consumers', { groupId, members: [{ memberId: 'a', memberEpoch: 2 }] });
  assert.is(metadata.reject('commit_offsets', { groupId, offsets }), 'GroupNotFound');
  assert.is(metadata.reject('delete_offsets', { groupId, offsets }), 'GroupNotFound');
  assert.is(refuse('a', { groupType: 'consumer' }), 'GroupNotFound');
  metadata.accept('expire_offsets', { groupId }, YEAR_MS);
  assert.equal(metadata.ask('list_groups', {}), [{ groupId, state: 'Empty', protocolType: 'share', type: 'share' }]);
  metadata.accept('commit_offsets', { groupId: 'classic', offsets });
  assert.is(refuse('a', { groupId: 'classic' }), 'GroupNotFound');
  assert.is(refuse('a', { groupId: 'gone', memberEpoch: 2 }), 'UnknownMember', 'so a client joins again after a reset');
});

test('a write counts only under its own claim, and never after a later one', () => {
  const { metadata } = createGroup();
  const partition = { topic: 'jobs', partition: 0 };
  const moveTo = (offset: number) =>
    metadata.accept('alter_share_offsets', { groupId, offsets: [{ ...partition, offset }] });
  const topicId = topicIdOf(must(findTopic(metadata.machine.image(), 'jobs'), 'the topic').info);
  const leaderEpoch = findTopic(metadata.machine.image(), 'jobs')?.chunks[0]?.[0]?.leaderEpoch ?? 0;
  const write = (sequence: number, more: Partial<ShareWrite> = {}): unknown => {
    const writes = [{ groupId, ...partition, topicId, leaderEpoch, offset: 0, sequence, ...more }];
    return (metadata.accept('write_share_state', { writes }) as unknown[])[0];
  };
  moveTo(3);
  assert.equal(write(1), { offset: 3, runs: '', claim: 1 });
  assert.ok(write(3, { claim: 1, offset: 7, runs: 'b_' }));
  assert.is(write(2, { claim: 1, offset: 5, runs: '' }), null, 'it was overtaken');
  assert.is(write(4, { claim: 1, offset: 9, runs: '', leaderEpoch: leaderEpoch + 1 }), null);
  assert.equal(write(5), { offset: 7, runs: 'b_', claim: 1 });
  moveTo(0);
  assert.equal([write(6), write(8)], Array(2).fill({ offset: 0, runs: '', claim: 6 }), 'the first answer may be lost');
  assert.is(write(7, { claim: 1, offset: 9, runs: '' }), null);
});

test.run();
