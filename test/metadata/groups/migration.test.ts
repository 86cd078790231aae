/**
 * Groups that change their protocol while they have members, and the members of both protocols in between.
 * @long It tries many generated cases.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { bytesToText, textToBytes } from '../../../src/metadata/groups/bytes-as-text.ts';
import { readAssignment, readSubscription, writeAssignment } from '../../../src/metadata/groups/consumer-data.ts';
import type { JoinedGroup } from '../../../src/metadata/groups/queries.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { createTester, type MetadataTester } from '../metadata-tester.ts';
import { runsOf } from '../../support/in-full.ts';
import { ClassicMember } from './classic-member.ts';
import { GROUP, Member } from './consumer-member.ts';

const test = suite('groups: change of protocol');
const ALL = 'orders:0 orders:1 orders:2 orders:3';

function prepared(): MetadataTester {
  const metadata = createTester(1);
  metadata.accept('create_topic', { name: 'orders', partitions: 4, replicationFactor: 1 });
  return metadata;
}

function stateOf(metadata: MetadataTester): string {
  const { state, type = 'classic', members } = must(metadata.ask('describe_group', { groupId: GROUP }), 'a group');
  return `${state} ${type} ${members.length}`;
}

/** All members act until nothing changes any more. */
function settle(members: readonly (ClassicMember | Member)[]): void {
  for (let round = 0; round < 12; round += 1) {
    for (const member of members) {
      if (member instanceof Member) member.follow();
      else member.step();
    }
  }
}

const readsOf = (members: readonly (ClassicMember | Member)[]): string =>
  members
    .flatMap((member) => member.reads().split(' '))
    .filter((each) => each !== '')
    .sort()
    .join(' ');

test('classic members are replaced one by one, and back', () => {
  const metadata = prepared();
  const classic = [new ClassicMember(metadata), new ClassicMember(metadata)] as const;
  settle(classic);
  assert.is(stateOf(metadata), 'Stable classic 2');
  assert.is(readsOf(classic), ALL);

  const first = new Member(metadata, 'one');
  first.follow();
  assert.is(first.reads(), '', 'the others still read everything');
  assert.is(stateOf(metadata), 'Reconciling consumer 3');
  settle([...classic, first]);
  assert.is(stateOf(metadata), 'Stable consumer 3');
  assert.is.not(first.reads(), '');
  assert.is(readsOf([...classic, first]), ALL);
  const types = metadata.ask('describe_group', { groupId: GROUP })?.members.map(({ type }) => type);
  assert.equal(types, ['classic', 'classic', undefined]);

  classic[0].leave();
  classic[1].leave();
  settle([first]);
  assert.is(first.reads(), ALL);

  const next = new ClassicMember(metadata);
  settle([first, next]);
  assert.is(readsOf([first, next]), ALL);
  first.beat({ memberEpoch: -1 });
  assert.is(stateOf(metadata), 'PreparingRebalance classic 1');
  assert.is(next.beat(), 'RebalanceInProgress');
  settle([next]);
  assert.is(stateOf(metadata), 'Stable classic 1');
  assert.is(next.reads(), ALL);
});

test('a member whose silence ends its session also takes the group back', () => {
  const metadata = prepared();
  const first = new Member(metadata, 'one');
  const next = new ClassicMember(metadata);
  settle([first, next]);
  const members = [{ memberId: 'one', memberEpoch: first.epoch }];
  assert.equal(metadata.accept('fence_consumers', { groupId: GROUP, members }), ['one']);
  assert.is(stateOf(metadata), 'PreparingRebalance classic 1');
});

test('a static member changes the protocol, and keeps its partitions', () => {
  const metadata = prepared();
  const before = new ClassicMember(metadata, 'instance');
  const other = new ClassicMember(metadata);
  settle([before, other]);
  const had = before.reads();
  const after = new Member(metadata, 'one', { instanceId: 'instance' });
  settle([after, other]);
  assert.is(after.reads(), had);
  assert.is(before.beat(), 'UnknownMember');
  assert.is(stateOf(metadata), 'Stable consumer 2');

  const last = new ClassicMember(metadata, 'instance');
  settle([last, other]);
  assert.is(readsOf([last, other]), ALL);
  assert.is(stateOf(metadata), 'Stable classic 2');
});

/** As Kafka's newer clients write it: a version, topics, no data, owned partitions, their generation, no rack. */
function subscription(owned: readonly number[], version = 3): string {
  const parts: number[] = [0, version, 0, 0, 0, 1, 0, 6, ...Buffer.from('orders'), 255, 255, 255, 255];
  if (owned.length === 0) parts.push(0, 0, 0, 0);
  else parts.push(0, 0, 0, 1, 0, 6, ...Buffer.from('orders'), 0, 0, 0, owned.length);
  parts.push(...owned.flatMap((number) => [0, 0, 0, number]), 0, 0, 0, 7, 255, 255);
  return bytesToText(Uint8Array.from(parts));
}

test('a member that gives up partitions while it reads others joins twice', () => {
  const metadata = prepared();
  const first = new Member(metadata, 'one');
  first.follow();
  const join = (owned: readonly number[]): [generation: number, partitions: readonly number[]] => {
    const protocols = [{ name: 'cooperative-sticky', metadata: subscription(owned) }];
    const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000 };
    const member = { groupId: GROUP, memberId: 'classic' };
    metadata.accept('join_group', { ...member, ...times, protocolType: 'consumer', protocols });
    const joined = metadata.machine.query({ type: 'await_join', ...member }) as { value: JoinedGroup };
    const { generation } = joined.value;
    const synced = metadata.machine.query({ type: 'await_sync', ...member, generation });
    const { assignment } = (synced as { value: { assignment: string } }).value;
    return [generation, readAssignment(assignment)?.['orders'] ?? []];
  };
  assert.equal(join([]), [3, []]);
  first.follow();
  first.follow();
  assert.equal(join([]), [3, [2, 3]]);
  const second = new Member(metadata, 'two');
  second.follow();
  const [generation, kept] = join([2, 3]);
  assert.is(generation, 3, 'it stays in its generation until it has given up');
  assert.is(kept.length, 1);
  second.follow();
  assert.is(second.reads(), '');
  assert.equal(join(kept), [4, kept]);
  second.follow();
  assert.is(second.reads(), kept[0] === 2 ? 'orders:3' : 'orders:2');
});

test('a group stays as it is if its members are no consumers, or have data of an own assignor', () => {
  const first = { groupId: GROUP, memberId: 'one', rebalanceTimeoutMs: 60_000, topics: ['orders'], owned: [] };
  const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000 };
  const tryWith = (protocolType: string, metadataText: string, assignment: string): string => {
    const metadata = prepared();
    const protocols = [{ name: 'own', metadata: metadataText }];
    const joined = metadata.accept('join_group', { groupId: GROUP, memberId: '', ...times, protocolType, protocols });
    const { memberId } = joined as { memberId: string };
    const assignments = [{ memberId, assignment }];
    metadata.accept('sync_group', { groupId: GROUP, memberId, generation: 1, assignments });
    const answer = metadata.apply('consumer_group_heartbeat', first);
    return 'error' in answer ? `${answer.error.code}: ${answer.error.message}` : 'accepted';
  };
  const none = writeAssignment({ orders: [1] }, subscription([]));
  const withData = bytesToText(Uint8Array.from([...textToBytes(none).subarray(0, -4), 0, 0, 0, 1, 9]));
  assert.is(tryWith('consumer', subscription([]), none), 'accepted');
  assert.match(tryWith('connect', subscription([]), none), /^GroupNotFound: .* protocol type is connect/);
  assert.match(tryWith('consumer', 'own text', none), /^GroupNotFound: .* subscription of a member cannot be read/);
  assert.match(tryWith('consumer', subscription([]), withData), /^GroupNotFound: .* custom assignor/);
});

test('subscriptions and assignments are read in every version', () => {
  assert.equal(readSubscription(subscription([1, 2])), { topics: ['orders'], owned: { orders: [1, 2] } });
  assert.equal(readSubscription(subscription([1], 0)), { topics: ['orders'], owned: {} });
  const short = bytesToText(textToBytes(subscription([])).subarray(0, 18));
  assert.equal(readSubscription(short), { topics: ['orders'], owned: {} }, 'kafkajs writes this');
  assert.is(readSubscription(bytesToText(textToBytes(subscription([1])).subarray(0, 21))), null);
  for (const metadata of ['{"topics":[]}', subscription([])]) {
    const partitions = { a: [0, 70_000], b: [] };
    assert.equal(readAssignment(writeAssignment(partitions, metadata)), partitions);
  }
});

test('no partition has two readers while members of both protocols come and go', async () => {
  const actions = fc.array(fc.tuple(fc.nat(5), fc.nat(9)), { maxLength: 60 });
  await fc.assert(
    fc.property(actions, (steps) => {
      const metadata = prepared();
      const members = [0, 1, 2].map((place) => new Member(metadata, `consumer ${place}`));
      const classic = [0, 1, 2].map(() => new ClassicMember(metadata));
      const active = new Set<ClassicMember | Member>();
      for (const [place, action] of steps) {
        const member = must([...members, ...classic][place], 'a member');
        if (action > 0 || !active.has(member)) {
          active.add(member);
          settleOnce(member);
        } else {
          active.delete(member);
          leave(member);
        }
        const read = readsOf([...active]).split(' ');
        assert.is(new Set(read).size, read.length, `two read the same of ${read.join(' ')}`);
      }
      settle([...active]);
      if (active.size > 0) assert.is(readsOf([...active]), ALL);
      const machine = createMetadataMachine();
      machine.restore(joinBytes(metadata.machine.capture().serialize()));
      assert.is(machine.digest(), metadata.machine.digest());
    }),
    { numRuns: runsOf(300) },
  );
});

function settleOnce(member: ClassicMember | Member): void {
  if (member instanceof Member) member.follow();
  else member.step();
}

function leave(member: ClassicMember | Member): void {
  if (!(member instanceof Member)) {
    if (member.id !== '') member.leave();
    return;
  }
  if (member.epoch > 0) member.beat({ memberEpoch: -1 });
  member.epoch = 0;
  member.owned = [];
}

test.run();
