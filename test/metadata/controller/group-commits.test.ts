/** A member that commits offsets counts as alive, whether or not it sends heartbeats. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ControllerTester } from './controller-tester.ts';

const test = suite('controller: group commits');

test('a commit renews the session of its member, once', () => {
  const tester = new ControllerTester(1);
  const { metadata } = tester;
  metadata.accept('create_topic', { name: 't', partitions: 1, replicationFactor: 1 });
  const member = { groupId: 'g', memberId: '', sessionTimeoutMs: 6_000, rebalanceTimeoutMs: 60_000 };
  const protocols = [{ name: 'x', metadata: '' }];
  const joined = metadata.accept('join_group', { ...member, protocolType: 'consumer', protocols });
  const { memberId } = joined as { memberId: string };
  const place = { groupId: 'g', memberId, generation: 1 };
  metadata.accept('sync_group', { ...place, assignments: [{ memberId, assignment: 'all' }] });
  tester.settle();
  const memberCount = (): number | undefined => metadata.ask('describe_group', { groupId: 'g' })?.members.length;
  for (let offset = 0; offset < 4; offset += 1) {
    tester.pass(5_000);
    assert.is(memberCount(), 1, `after ${offset} commits`);
    metadata.accept('commit_offsets', { ...place, offsets: [{ topic: 't', partition: 0, offset }] });
    tester.settle();
  }
  tester.pass(5_000);
  assert.is(memberCount(), 1);
  tester.pass(2_000);
  assert.is(memberCount(), 0, 'silent for a whole session');
});

test.run();
