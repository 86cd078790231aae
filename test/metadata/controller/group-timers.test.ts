/**
 * The timers of groups on a clock that only the test moves: the proposals that become due, and the answers to
 * heartbeats.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { GroupTimers } from '../../../src/metadata/controller/group-timers.ts';
import { createGroupTester, GROUP, REBALANCE_MS, SESSION_MS, type GroupTester } from '../groups/group-tester.ts';

interface Scenario {
  readonly group: GroupTester;
  /**
   * Lets time pass, with heartbeats of these members in between. Applies all proposals that are then due, and returns
   * them.
   */
  readonly pass: (ms: number, beating?: readonly string[]) => unknown[];
  /** Lets time pass, and returns the proposals that are then due without applying them. */
  readonly poll: (ms: number) => unknown[];
  readonly beat: (memberId: string, generation?: number) => string;
  /** Another node becomes the leader. */
  readonly changeLeader: () => void;
}

/** The calendar time at the start, in Unix ms. The clock of the timers is independent of it. */
const STARTED_AT = 1_700_000_000_000;

function createScenario(): Scenario {
  const group = createGroupTester();
  let now = 50;
  let timers = new GroupTimers(now);
  const image = () => group.metadata.machine.image();
  const beat = (memberId: string, generation = group.describe().generation): string =>
    timers.heartbeat(image(), { groupId: GROUP, memberId, generation }, now)?.code ?? 'ok';
  const poll = (ms: number) => {
    now += ms;
    return timers.due(image(), now, STARTED_AT + now);
  };
  return {
    group,
    beat,
    poll,
    pass(ms, beating = []) {
      const start = now;
      for (const each of [ms / 2, ms]) {
        now = start + each;
        for (const memberId of beating) beat(memberId);
      }
      const proposals = poll(0);
      for (const { type, data } of proposals) group.metadata.applyAny({ type, data, timestamp: STARTED_AT + now });
      return proposals.map(({ type, data }) => [
        type,
        'memberIds' in data ? data.memberIds : 'phase' in data && data.phase,
      ]);
    },
    changeLeader() {
      timers = new GroupTimers(now);
    },
  };
}

const sessions = suite('group timers: sessions');

sessions('a member that was silent for its session is removed, and others stay', () => {
  const { group, pass } = createScenario();
  const [first = '', second = ''] = group.settle(2);
  assert.equal(pass(0), []);
  assert.equal(pass(SESSION_MS - 1, [first]), []);
  assert.equal(pass(1, [first]), [['expire_group_members', [second]]]);
  assert.is(group.state(), 'PreparingRebalance 2');
});

sessions('each member has its own session', () => {
  const { group, pass } = createScenario();
  const { metadata } = group;
  const data = { groupId: GROUP, memberId: '', rebalanceTimeoutMs: REBALANCE_MS, protocolType: 'consumer' };
  const protocols = [{ name: 'text', metadata: '' }];
  const join = (sessionTimeoutMs: number) =>
    (metadata.accept('join_group', { ...data, protocols, sessionTimeoutMs }) as { memberId: string }).memberId;
  const short = join(100);
  const long = join(1_000);
  group.join(short);
  group.sync(short, 2, {});
  group.sync(long, 2);
  pass(0);
  assert.equal(pass(100), [], 'the rejoin of the first gave it the session of all others');
  assert.equal(pass(SESSION_MS), [['expire_group_members', [short, long]]]);
});

sessions('a new leader gives every member a full session', () => {
  const { group, pass, changeLeader } = createScenario();
  const [first = ''] = group.settle(1);
  pass(0);
  pass(SESSION_MS - 1);
  changeLeader();
  assert.equal(pass(SESSION_MS - 1), [], 'it hears of the group for the first time');
  assert.equal(pass(SESSION_MS - 1), []);
  assert.equal(pass(1), [['expire_group_members', [first]]]);
});

sessions('members that wait for others do not expire before the rebalance time-out', () => {
  const { group, pass } = createScenario();
  const [first = '', second = ''] = group.settle(2);
  pass(0);
  const third = group.join();
  assert.equal(pass(SESSION_MS * 3, [first, second]), []);
  group.join(first);
  assert.equal(pass(SESSION_MS, [second]), [], 'neither the first nor the third');
  group.join(second);
  assert.is(group.state(), 'CompletingRebalance 3');
  assert.equal(pass(0), []);
  assert.equal(pass(SESSION_MS - 1), [], 'the new generation is a new start for all');
  assert.equal(pass(1), [['expire_group_members', [first, second, third]]]);
});

sessions('a member that waits for its assignment does not expire, but a leader that has not sent it does', () => {
  const { group, pass } = createScenario();
  const leader = group.join();
  const follower = group.join();
  group.join(leader);
  group.sync(follower, 2);
  pass(0);
  assert.equal(pass(SESSION_MS), [['expire_group_members', [leader]]]);
  assert.is(group.describe().leader, follower);
});

sessions('the assignment starts every session again, and so does a sync', () => {
  const { group, pass } = createScenario();
  const leader = group.join();
  const follower = group.join();
  group.join(leader);
  pass(0);
  pass(SESSION_MS - 1);
  group.sync(leader, 2, {});
  assert.equal(pass(SESSION_MS - 2), [], 'seen only now');
  group.sync(follower, 2);
  assert.equal(pass(1), []);
  assert.equal(pass(SESSION_MS - 1, [leader]), []);
  assert.equal(pass(1, [leader]), [['expire_group_members', [follower]]]);
});

sessions('a proposal is repeated only after a while, and not once it had an effect', () => {
  const { group, poll, pass } = createScenario();
  group.settle(1);
  poll(0);
  assert.is(poll(SESSION_MS).length, 1);
  assert.is(poll(999).length, 0);
  assert.is(poll(1).length, 1);
  assert.is(poll(1).length, 0);
  assert.is(pass(999).length, 1);
  assert.is(group.state(), 'Empty 2');
  assert.is(poll(1_000).length, 0);
});

sessions.run();

const rebalances = suite('group timers: rebalances');

rebalances('a rebalance waits as long as any member allows, and then continues without the missing ones', () => {
  const { group, pass } = createScenario();
  const [first = '', second = ''] = group.settle(2);
  pass(0);
  const third = group.join();
  pass(0);
  assert.equal(pass(REBALANCE_MS - 1, [first, second]), []);
  group.join(second);
  assert.equal(pass(1, [first]), [['complete_rebalance', 'join']]);
  assert.is(group.state(), 'CompletingRebalance 3');
  assert.equal(
    group.describe().members.map(({ memberId }) => memberId),
    [second, third],
  );
});

rebalances('the longest rebalance time-out counts, not that of the member who started it', () => {
  const { group, pass } = createScenario();
  const { metadata } = group;
  const [first = ''] = group.settle(1);
  pass(0);
  const times = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS * 2, protocolType: 'consumer' };
  const protocols = [{ name: 'text', metadata: '' }];
  metadata.accept('join_group', { groupId: GROUP, memberId: '', ...times, protocols });
  pass(0);
  assert.equal(pass(REBALANCE_MS * 2 - 1, [first]), []);
  assert.equal(pass(1, [first]), [['complete_rebalance', 'join']]);
});

rebalances('a member that sends heartbeats but never syncs is removed', () => {
  for (const isStable of [false, true]) {
    const { group, pass } = createScenario();
    const leader = group.join();
    const follower = group.join();
    group.join(leader);
    pass(0);
    if (isStable) group.sync(leader, 2, {});
    else group.sync(follower, 2);
    assert.equal(pass(REBALANCE_MS - 1, [leader, follower]), []);
    assert.equal(pass(1, [leader, follower]), [['complete_rebalance', 'sync']]);
    assert.is(group.state(), 'PreparingRebalance 2');
    assert.is(group.describe().leader, isStable ? leader : follower);
  }
});

rebalances('a group in which every member has synced has no time-out', () => {
  const { group, pass } = createScenario();
  const members = group.settle(2);
  pass(0);
  assert.equal(pass(REBALANCE_MS * 10, members), []);
});

rebalances('a new leader gives a rebalance its full time', () => {
  const { group, pass, changeLeader } = createScenario();
  const [first = ''] = group.settle(1);
  group.join();
  pass(0);
  pass(REBALANCE_MS - 1, [first]);
  changeLeader();
  pass(0);
  assert.equal(pass(REBALANCE_MS - 1, [first]), []);
  assert.equal(pass(1, [first]), [['complete_rebalance', 'join']]);
});

rebalances('the next rebalance has its own time', () => {
  const { group, pass } = createScenario();
  const [first = ''] = group.settle(1);
  const second = group.join();
  pass(0);
  pass(REBALANCE_MS - 1, [first]);
  group.join(first);
  group.sync(first, 2, {});
  group.sync(second, 2);
  group.join();
  pass(0);
  assert.equal(pass(REBALANCE_MS - 1, [first, second]), []);
});

rebalances.run();

const beats = suite('group timers: heartbeats');

beats('heartbeats are answered as Kafka answers them', () => {
  const { group, beat } = createScenario();
  assert.is(beat('stranger', 1), 'UnknownMember');
  const [first = '', second = ''] = group.settle(2);
  assert.is(beat('stranger', 9), 'UnknownMember');
  assert.is(beat(first, 1), 'IllegalGeneration');
  assert.is(beat(first, 3), 'IllegalGeneration');
  assert.is(beat(first), 'ok');
  group.join(second, [{ name: 'text', metadata: 'new' }]);
  assert.is(beat(first), 'RebalanceInProgress');
  assert.is(beat(second), 'RebalanceInProgress');
  group.join(first);
  assert.is(beat(first), 'ok', 'members may beat before they sync');
  group.leave(first);
  group.leave(second);
  assert.is(beat(first), 'UnknownMember');
});

beats('heartbeats of another generation do not count', () => {
  const { group, pass, beat } = createScenario();
  const [first = ''] = group.settle(1);
  pass(0);
  pass(SESSION_MS - 1);
  beat(first, 0);
  assert.equal(pass(1), [['expire_group_members', [first]]]);
});

beats.run();

const consumers = suite('group timers: consumer protocol');

/** Members at once, each with its own clock of heartbeats. */
function createConsumers() {
  const { metadata } = createGroupTester();
  let now = 0;
  const timers = new GroupTimers(now);
  const beat = (memberId: string, more: object = {}) => {
    const data = { groupId: GROUP, memberId, sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS, ...more };
    timers.onConsumerHeartbeat(metadata.machine.image(), GROUP, memberId, now);
    return metadata.accept('consumer_group_heartbeat', data) as { memberEpoch: number };
  };
  return {
    beat,
    metadata,
    /** What is due after this time: the members that are fenced. */
    pass: (ms: number) => {
      now += ms;
      return timers.due(metadata.machine.image(), now, STARTED_AT + now).map(({ type, data }) => {
        return [type, 'members' in data && data.members.map(({ memberId }) => memberId)];
      });
    },
  };
}

consumers('a silent member is fenced, whatever the others do', () => {
  const { beat, pass } = createConsumers();
  beat('one', { topics: ['orders'] });
  const { memberEpoch } = beat('two', { topics: ['orders'] });
  assert.equal(pass(0), []);
  assert.equal(pass(SESSION_MS / 2), []);
  beat('two', { memberEpoch, topics: ['payments'] });
  assert.equal(pass(SESSION_MS / 2), [['fence_consumers', ['one']]]);
});

consumers('a member that does not give up partitions in time is fenced, although it is heard', () => {
  const { beat, pass } = createConsumers();
  const { memberEpoch } = beat('one', { topics: ['orders'] });
  const next = beat('two', { topics: ['orders'] }).memberEpoch;
  beat('one', { memberEpoch });
  assert.equal(pass(0), []);
  for (let passed = 0; passed < REBALANCE_MS - SESSION_MS / 2; passed += SESSION_MS / 2) {
    assert.equal(pass(SESSION_MS / 2), []);
    beat('one', { memberEpoch });
    beat('two', { memberEpoch: next });
  }
  assert.equal(pass(SESSION_MS / 2), [['fence_consumers', ['one']]]);
});

consumers.run();

const retention = suite('group timers: retention');

const WEEK_MS = 604_800_000;
const CHECK_MS = 600_000;

retention('every ten minutes, groups with something to expire are named, and no others', () => {
  const { group, pass } = createScenario();
  const { metadata } = group;
  const offsets = [{ topic: 'orders', partition: 0, offset: 1 }];
  metadata.accept('commit_offsets', { groupId: 'old', offsets }, STARTED_AT);
  metadata.accept('commit_offsets', { groupId: 'young', offsets }, STARTED_AT + WEEK_MS);
  const times = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS };
  const protocols = [{ name: 'text', metadata: '' }];
  const left = { groupId: 'left', memberId: '', ...times, protocolType: 'consumer', protocols };
  const { memberId } = metadata.accept('join_group', left) as { memberId: string };
  metadata.accept('leave_group', { groupId: 'left', memberId });
  const names = () => metadata.ask('list_groups', {}).map(({ groupId }) => groupId);
  assert.equal(pass(CHECK_MS - 1), []);
  assert.equal(pass(1), [['expire_offsets', false]], 'the empty one');
  assert.equal(names(), ['old', 'young']);
  assert.equal(pass(WEEK_MS), [['expire_offsets', false]]);
  assert.equal(names(), ['young']);
  assert.equal(pass(CHECK_MS), [], 'the other has a week from when it was committed');
  assert.equal(pass(WEEK_MS), [['expire_offsets', false]]);
  assert.equal(names(), []);
});

retention.run();
