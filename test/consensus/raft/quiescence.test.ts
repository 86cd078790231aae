/**
 * A cluster in which nothing happens rests: it sends fewer heartbeats, and still has one leader. The servers are those
 * of the MIT lab, in virtual time, with heartbeats every 50 ms and elections after 250 ms.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Input, RaftMessage, TimerName } from '../../../src/consensus/raft/messages.ts';
import { Quiescence } from '../../../src/consensus/raft/quiescence.ts';
import { createRandom } from '../../../src/base/random/random.ts';
import { checkOneLeader, checkTerms, next, one } from './mit/agreement.ts';
import {
  connect,
  crashServer,
  createCluster,
  disconnect,
  elapse,
  elapseUntil,
  forbidQuiescence,
  idsOf,
  start,
  stateOf,
  type Cluster,
} from './mit/cluster.ts';
import { memberOf } from './support/network.ts';

const test = suite('rest');

/** Virtual time that is long enough for any cluster to begin its rest. */
const QUIET_MS = 5_000;

function quiescedCluster(): { cluster: Cluster; leader: number } {
  const cluster = createCluster(3, { mayQuiesce: true });
  const leader = checkOneLeader(cluster);
  elapse(cluster, QUIET_MS);
  return { cluster, leader };
}

function requestsIn(cluster: Cluster, ms: number): number {
  const before = cluster.requests;
  elapse(cluster, ms);
  return cluster.requests - before;
}

test('a cluster at rest sends a sixteenth of the heartbeats, and keeps its leader and term', () => {
  const { cluster, leader } = quiescedCluster();
  const term = checkTerms(cluster);
  const requests = requestsIn(cluster, 60_000);
  assert.ok(requests >= 148 && requests <= 152, `${requests} heartbeats to two followers, one each 800 ms`);
  assert.is(checkTerms(cluster), term);
  assert.is(checkOneLeader(cluster), leader);
  assert.is(requestsIn(createCluster(3), 60_000) > 2_300, true, 'without rest there are sixteen times as many');
});

test('a write ends the rest at once, and is committed without delay', () => {
  const { cluster, leader } = quiescedCluster();
  const index = start(cluster, leader, 'after the rest');
  elapseUntil(cluster, 'committed', 20, () => stateOf(cluster, leader).commitIndex === index);
  const requests = requestsIn(cluster, 950);
  assert.ok(requests >= 36, `${requests} heartbeats in the second after a write`);
  assert.ok(requestsIn(cluster, 60_000) < 200, 'and then the cluster rests again');
  checkTerms(cluster);
});

test('a leader that dies silently during the rest is replaced within five seconds', () => {
  const { cluster, leader } = quiescedCluster();
  crashServer(cluster, leader);
  elapseUntil(cluster, 'a new leader', 5_000, () =>
    idsOf(cluster).some((id) => id !== leader && stateOf(cluster, id).role === 'leader'),
  );
});

test('without the permission to rest, it is replaced after the usual time-out', () => {
  const { cluster, leader } = quiescedCluster();
  crashServer(cluster, leader);
  forbidQuiescence(cluster);
  elapseUntil(cluster, 'a new leader', 1_000, () =>
    idsOf(cluster).some((id) => id !== leader && stateOf(cluster, id).role === 'leader'),
  );
});

test('a follower that cannot hear the leader does not end the rest of the others', () => {
  const { cluster, leader } = quiescedCluster();
  const lost = next(cluster, leader);
  disconnect(cluster, lost);
  elapse(cluster, 4 * QUIET_MS);
  const term = stateOf(cluster, leader).term;
  connect(cluster, lost);
  elapse(cluster, QUIET_MS);
  assert.is(checkTerms(cluster), term);
  one(cluster, 'all three', 3);
});

// ------------------------------------------------------------ what counts as quiet

const usual = { electionTimeoutMs: 300, heartbeatIntervalMs: 100 };
const self = memberOf(1);
const leader = memberOf(2);
const other = memberOf(3);
const LEADER_BEAT: Input = { kind: 'timer', timer: 'heartbeat' };
const fromLeader = (kind: RaftMessage['kind']): Input =>
  ({ kind: 'message', message: { kind, from: leader, to: self, term: 1 } }) as Input;
const FOLLOWER_BEAT = fromLeader('heartbeat');
const payloads = { count: 0, data: new Uint8Array() };

function quiescenceAfter(beat: Input, count: number): Quiescence {
  const quiescence = new Quiescence(usual, createRandom(1));
  quiescence.onInputs(
    Array.from({ length: count }, () => beat),
    1,
  );
  return quiescence;
}

const begin = (timer: TimerName): { action: 'start'; timer: TimerName; attempt: number } => ({
  action: 'start',
  timer,
  attempt: 0,
});

test('a follower rests after ten quiet heartbeats, and a leader after twenty', () => {
  assert.is(quiescenceAfter(FOLLOWER_BEAT, 9).delayMs(begin('leaderLease')), 300);
  assert.is(quiescenceAfter(FOLLOWER_BEAT, 10).delayMs(begin('leaderLease')), 2_400);
  assert.is(quiescenceAfter(LEADER_BEAT, 19).delayMs(begin('heartbeat')), 100);
  assert.is(quiescenceAfter(LEADER_BEAT, 20).delayMs(begin('heartbeat')), 800);
});

test('longer times of the options stay as they are', () => {
  const quiescence = new Quiescence({ electionTimeoutMs: 5_000, heartbeatIntervalMs: 1_000 }, createRandom(1));
  quiescence.onInputs(
    Array.from({ length: 20 }, () => LEADER_BEAT),
    1,
  );
  assert.equal([quiescence.delayMs(begin('checkQuorum')), quiescence.delayMs(begin('heartbeat'))], [5_000, 1_000]);
});

test('the end of a rest starts exactly the slow timers again that still run', () => {
  const quiescence = quiescenceAfter(LEADER_BEAT, 20);
  for (const timer of ['heartbeat', 'checkQuorum', 'transfer'] as const) quiescence.delayMs(begin(timer));
  assert.is(quiescence.delayMs({ action: 'stop', timer: 'transfer' }), null);
  quiescence.onInputs([{ kind: 'timer', timer: 'checkQuorum' }], 1);
  assert.equal(quiescence.onInputs([{ kind: 'campaign' }], 1), [begin('heartbeat')]);
  assert.equal(quiescence.onInputs([{ kind: 'campaign' }], 1), []);
  assert.is(quiescence.delayMs(begin('heartbeat')), 100);
});

test('heartbeats count only from when a rest is allowed, since a follower may have missed the earlier ones', () => {
  const quiescence = quiescenceAfter(LEADER_BEAT, 20);
  quiescence.delayMs(begin('heartbeat'));
  assert.equal(quiescence.allowQuiescence(false), [begin('heartbeat')]);
  quiescence.onInputs(
    Array.from({ length: 20 }, () => LEADER_BEAT),
    1,
  );
  assert.is(quiescence.delayMs(begin('heartbeat')), 100);
  assert.equal(quiescence.allowQuiescence(true), []);
  assert.is(quiescence.delayMs(begin('heartbeat')), 100);
  quiescence.onInputs(
    Array.from({ length: 20 }, () => LEADER_BEAT),
    1,
  );
  assert.is(quiescence.delayMs(begin('heartbeat')), 800);
});

test('a write ends the rest of a leader that has received a heartbeat of an earlier term', () => {
  const quiescence = quiescenceAfter(LEADER_BEAT, 20);
  quiescence.delayMs(begin('heartbeat'));
  assert.equal(quiescence.onInputs([FOLLOWER_BEAT], 2), []);
  assert.equal(quiescence.onInputs([{ kind: 'propose', admission: 1, payloads }], 2), [begin('heartbeat')]);
});

/** Whether the input ends the rest of a leader, and that of a follower. */
function endsQuiescence(input: Input): [leader: boolean, follower: boolean] {
  const ends = (beat: Input, timer: TimerName): boolean => {
    const quiescence = quiescenceAfter(beat, 20);
    quiescence.delayMs(begin(timer));
    return quiescence.onInputs([input], 1).length > 0;
  };
  return [ends(LEADER_BEAT, 'heartbeat'), ends(FOLLOWER_BEAT, 'leaderLease')];
}

const INPUTS: readonly (readonly [what: string, input: Input, ends: [leader: boolean, follower: boolean]])[] = [
  ['a write', { kind: 'propose', admission: 1, payloads }, [true, false]],
  [
    'a change of members',
    { kind: 'changeMembership', id: 1, change: { kind: 'remove', member: other } },
    [true, false],
  ],
  ['a transfer', { kind: 'transferLeadership', id: 1, to: 3 }, [true, false]],
  ['the end of the leader', { kind: 'peerDown', member: leader }, [true, true]],
  ['a link to the leader', { kind: 'peerUp', member: leader }, [true, true]],
  ['the end of another follower', { kind: 'peerDown', member: other }, [true, false]],
  ['a campaign', { kind: 'campaign' }, [true, true]],
  ['an election time-out', { kind: 'timer', timer: 'election' }, [true, true]],
  ['the end of a transfer', { kind: 'timer', timer: 'transfer' }, [false, false]],
  ['a read', { kind: 'read', id: 1 }, [false, false]],
  ['entries', fromLeader('appendEntries'), [true, true]],
  ['an answer to a heartbeat', fromLeader('heartbeatResponse'), [false, false]],
  ['a read of a follower', fromLeader('readIndexRequest'), [false, false]],
  ['its answer', fromLeader('readIndexResponse'), [false, false]],
  ['a request for a pre-vote', fromLeader('requestPreVote'), [true, false]],
];

for (const [what, input, ends] of INPUTS) {
  const [ofLeader, ofFollower] = ends.map((each) => (each ? 'ends' : 'does not end'));
  test(`${what} ${ofLeader} the rest of a leader, and ${ofFollower} that of a follower`, () => {
    assert.equal(endsQuiescence(input), ends);
  });
}

test.run();
