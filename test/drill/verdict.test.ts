/** How a drill judges a run, and what it says that the brokers saw. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { Account } from '../../src/drill/evidence/account.ts';
import { earlyCommits } from '../../src/drill/evidence/early-commits.ts';
import { runOf } from '../../src/drill/evidence/groups.ts';
import type { ServiceClients } from '../../src/drill/evidence/output-topics.ts';
import { fails, gated, isUnproven } from '../../src/drill/verdicts/gate.ts';
import { SERVICE_LISTENER } from '../../src/drill/service/service.ts';
import { reportText } from '../../src/drill/output/report-text.ts';
import type { Hit, Recording } from '../../src/drill/recording.ts';
import { check, withRun, type Trial } from '../../src/drill/verdicts/verdict.ts';
import type { ClientRequest, DrillResult } from '../../src/index.ts';
import { commit, fetch, plan, QUIET, request, recordingOf, write } from './records.ts';

const test = suite('the verdict of a drill');
const HIT = { fault: 1 };
const REFUSED = { error: 'NOT_ENOUGH_REPLICAS' };
const READ = QUIET.requests.slice(0, 2);
/** A member asks for the offsets of its topics, which shows what its group reads. */
const ASKING = request(0, 'OffsetFetch', { request: { groupId: 'g', topics: [{ name: 'orders' }] } });
const WORKED = QUIET.requests.slice(0, 4);

function checked(
  fault: string,
  requests: ClientRequest[],
  more: {
    end?: Trial['end'];
    at?: number;
    hit?: Partial<Hit> | null;
    quiet?: Recording;
    earlier?: Recording;
    tests?: Recording['tests'];
    topics?: Recording['topics'];
    calls?: Recording['calls'];
    lookups?: number[];
    service?: ServiceClients | undefined;
    hasServiceFailed?: boolean;
  } = {},
): DrillResult {
  const { quiet = QUIET, earlier = quiet, topics = quiet.topics } = more;
  const { steps, namings } = plan([quiet, quiet], { only: [fault] });
  const step = must(steps[0], 'step');
  const { subject } = step.place;
  const at = requests.find((each) => each.fault === 1)?.at ?? 0;
  const who = { faultId: 1, broker: 1, clientId: 'billing', subject, group: subject === 'g' ? 'g' : null };
  const hit =
    more.hit === null
      ? null
      : {
          ...who,
          listener: 'PLAINTEXT',
          ended: [],
          at,
          overAt: at,
          killedAt: null,
          planted: [],
          ...more.hit,
        };
  const trial = {
    end: more.end ?? 'failed',
    output: 'wrong',
    hasServiceFailed: more.hasServiceFailed,
    recording: {
      ...recordingOf([ASKING, ...requests], more.at),
      topics,
      calls: more.calls ?? [],
      tests: more.tests ?? [],
      lookups: more.lookups,
    },
    hit,
    problem: null,
  };
  return check(step, trial, {
    quiet,
    earlier,
    namings,
    service: more.service,
    outageMs: 4_000,
    replayOf: (id) => `again ${id}`,
  });
}

function compacted(name: string): Recording['topics'] {
  const extra = { 'cleanup.policy': 'compact' };
  return QUIET.topics.map((topic) => (topic.name === name ? { ...topic, config: { ...topic.config, extra } } : topic));
}

function assertSeen({ evidence, permitted }: DrillResult, words: string, label: DrillResult['permitted']): void {
  const text = evidence.join('\n');
  assert.match(text, words, `${words} is missing in: ${text}`);
  assert.is(permitted, label, text);
}

test('a duplicate is permitted, and the repetition of an idempotent producer is none', () => {
  const run = (offset: number): ClientRequest[] => [
    ...READ,
    write(10, 'a', { offset: 0, producerId: 7 }, { ...HIT, closed: true }),
    write(20, 'a', { offset, producerId: 7 }),
    write(30, 'b', { offset: offset + 1 }),
    commit(31, 2),
  ];
  assertSeen(checked('ack-lost', run(1)), '1 message was written twice to bills', 'duplicates');
  assert.equal(checked('ack-lost', run(0)).evidence, []);
});

test('what was written in an aborted transaction is no duplicate, and in a committed one it is not permitted', () => {
  const ofTransaction = { request: { acks: -1, transactionalId: 't' } };
  const end = (at: number, committed: boolean): ClientRequest =>
    request(at, 'EndTxn', { request: { transactionalId: 't', committed } });
  const run = (committed: boolean): ClientRequest[] => [
    ...READ,
    write(10, 'ab', { offset: 0 }, { ...ofTransaction, ...HIT }),
    end(11, committed),
    write(20, 'ab', { offset: 3 }, ofTransaction),
    end(21, true),
    commit(22, 2),
  ];
  assert.equal(checked('ack-lost', run(false)).evidence, []);
  assertSeen(checked('ack-lost', run(false).slice(0, 4)), 'in a transaction that was not committed', null);

  assertSeen(checked('ack-lost', run(true)), '2 messages were written twice', null);
});

test('the remedy for a write with acks=0 names no change of leader, since a refusal has none', () => {
  const unheard = write(10, 'ab', {}, { ...HIT, request: { acks: 0 }, closed: true });
  const { remedy } = checked('write-refused', [...READ, unheard]);
  assert.match(remedy ?? '', 'acks=all');
  assert.not.match(remedy ?? '', 'leader');
});

test('losses and a changed order are not permitted', () => {
  const dropped = [...READ, write(10, 'a', REFUSED, HIT), write(11, 'b', { offset: 0 }), commit(12, 2)];
  assertSeen(
    checked('write-refused', dropped),
    '1 message was refused and never stored, although the input was committed',
    null,
  );
  const late = [write(10, 'a', REFUSED, HIT), write(11, 'b', { offset: 0 }), write(12, 'a', { offset: 1 })];
  assertSeen(checked('write-refused', late), 'The order changed in topic bills', null);
  const lost = [
    write(10, 'a', { offset: 0 }, { ...HIT, request: { acks: 1 } }),
    write(99, 'b', { offset: 0 }, { broker: 2 }),
  ];
  assertSeen(checked('leader-lost', lost, { hit: { killedAt: 50 } }), '1 message was acknowledged and lost', null);
});

test('a message that is still tried during the fault is late, but only if nothing else is missing', () => {
  const attempts = [10, 1_000, 3_000].map((at) => write(at, 'a', REFUSED, HIT));
  const during = { at: 3_500, hit: { overAt: null }, quiet: recordingOf([write(10, 'a', { offset: 0 })]) };
  assertSeen(
    checked('outage', attempts, during),
    'still trying. It was for partition 0. The last attempt got NOT_ENOUGH_REPLICAS, 3 s after',
    'delay',
  );
  assertSeen(
    checked('outage', [...READ, ...attempts], { ...during, quiet: QUIET }),
    'bills has 0 messages, and 2 without',
    null,
  );
  assertSeen(checked('outage', attempts, { ...during, hit: { overAt: 3_400 } }), 'had not been stored', null);
  const calls = [{ name: 'messages', subject: 'bills', at: 3_200, endedAt: 3_300, error: null }];
  assertSeen(checked('outage', attempts, { ...during, calls }), '1 message was refused', null);
  const silent = { at: 15_000, hit: { overAt: null } };
  assertSeen(checked('outage', attempts, { ...during, ...silent }), '12 s before the run ended', null);
  assertSeen(checked('outage', [...READ, ...attempts, commit(4_000, 2)], silent), 'never stored', null);
});

test('after an early commit, a refused message is lost only once its producer has stopped trying', () => {
  const run = [...READ, commit(5, 2), ...[10, 110, 210].map((at) => write(at, 'a', REFUSED, HIT))];
  const hasLossAt = (at: number) => checked('outage', run, { at, hit: { overAt: null } }).hasLoss;
  assert.equal([300, 600].map(hasLossAt), [false, true]);
});

test('a consumer that has left for good is never permitted, although it worked on for a while', () => {
  const closing = [
    commit(12, 2, 'UNKNOWN_MEMBER_ID'),
    request(500, 'JoinGroup'),
    fetch(600, 0, 2),
    request(2_500, 'LeaveGroup'),
  ];
  const result = checked('evicted', [...WORKED, ...closing], { at: 15_000 });
  assertSeen(result, 'Its last member left 2.5 s after the fault began, and 12.5 s before the run ended', null);
  assertSeen(checked('evicted', [...WORKED, ...closing], { at: 4_500 }), 'delivered again', 'duplicates');
  const ofService = (all: readonly ClientRequest[]) => all.map((each) => ({ ...each, listener: SERVICE_LISTENER }));
  const quiet = recordingOf(ofService(QUIET.requests));
  assertSeen(
    checked('evicted', ofService([...WORKED, ...closing]), { at: 4_500, quiet }),
    'Its last member left',
    null,
  );
});

test('a group that begins again at the end for lack of an offset is named as that', () => {
  const listing = (timestamp: number, offset: number): ClientRequest => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp, offset }] }];
    return request(60, 'ListOffsets', { request: { topics }, answer: { topics } });
  };
  const killed = [...WORKED, { ...commit(12, 2), ...HIT, answer: null, closed: true }, request(50, 'JoinGroup')];
  const hit = { ended: [{ at: 13, how: 'killed' as const }] };
  const fetchAt = (fetchOffset: number): ClientRequest =>
    request(65, 'Fetch', { request: { topics: [{ partitions: [{ partition: 0, fetchOffset }] }] } });
  // Sarama asks for both ends.
  const asking = [...killed, listing(-1, 2), listing(-2, 0)];
  const result = checked('evicted', [...asking, fetchAt(2)], { hit });
  assertSeen(
    result,
    'Group g asked for the end of the log and went on from there, without a commit of 2 messages of topic orders',
    null,
  );
  assert.match(result.remedy ?? '', 'auto.offset.reset=earliest');
  for (const others of [[fetchAt(0)], [fetch(70, 0, 2), fetchAt(2)]])
    assert.not.match(checked('evicted', [...asking, ...others], { hit }).evidence.join(), 'the end of');
});

test('one request in flight is advised only if two were in flight together', () => {
  const quiet = recordingOf([write(10, 'ab', { offset: 0 })]);
  const remedyOf = (answeredAt: number): string => {
    const run = [
      write(10, 'a', REFUSED, { ...HIT, answeredAt }),
      write(20, 'b', { offset: 0 }),
      write(200, 'a', { offset: 1 }),
    ];
    return checked('write-refused', run, { quiet }).remedy ?? '';
  };
  assert.match(remedyOf(160), 'one request in flight');
  assert.is(remedyOf(11), '');
});

test('a lost message fails the drill, although the test has passed or ended early', () => {
  const quiet = recordingOf([write(10, 'a', { offset: 0 })]);
  const taken = write(10, 'a', { offset: 0 }, { ...HIT, request: { acks: 1 } });
  const result = checked('leader-lost', [taken], { quiet, hit: { killedAt: 50 }, end: 'passed' });
  const outcomes = (['any', 'harm'] as const).map((failOn) => gated([result], { failOn, known: new Set() }).map(fails));
  assert.equal([result.outcome, outcomes], ['ended-before-recovery', [[true], [true]]]);
  assert.equal(gated([result], { failOn: 'any', known: new Set([result.id]) }).map(fails), [false]);
  const unexplained = {
    ...result,
    outcome: 'failed',
    failures: 1,
    hasLoss: false,
    hasEvidence: false,
    evidence: [],
  } as const;
  const [merged] = gated([withRun(unexplained, result)], { failOn: 'any', known: new Set() });
  assert.equal([merged?.outcome, merged?.evidence], ['failed', result.evidence]);
  assert.equal([isUnproven(unexplained), isUnproven({ ...unexplained, hasLoss: true })], [true, false]);
  assertSeen(result, 'acknowledged and lost', null);
});

test('a permitted run does not stand for a later one in which something is missing', () => {
  const refused = [...WORKED, commit(12, 2, 'UNKNOWN_MEMBER_ID')];
  const permitted = checked('evicted', [...refused, request(20, 'JoinGroup'), fetch(30, 0, 2), commit(40, 2)]);
  assert.equal([permitted.permitted, withRun(permitted, checked('evicted', refused)).permitted], ['duplicates', null]);
});

test('the evidence distinguishes a consumer that returns, one that leaves, and one that is stuck', () => {
  const refused = commit(12, 2, 'UNKNOWN_MEMBER_ID');
  const again = [...WORKED, refused, request(20, 'JoinGroup'), fetch(30, 0, 2), commit(40, 2)];
  assertSeen(checked('evicted', again), '2 messages were delivered again', 'duplicates');
  assertSeen(checked('evicted', [...WORKED, refused, request(20, 'LeaveGroup')]), 'Its last member left', null);
  const alive = (offset: number): ClientRequest[] => [
    ...WORKED,
    commit(12, offset, 'NOT_COORDINATOR'),
    request(8_000, 'Heartbeat'),
  ];
  assertSeen(checked('coordinator-moved', alive(2), { at: 9_000 }), 'got NOT_COORDINATOR for OffsetCommit', null);
  const inVain = [
    ...alive(2),
    ...[8_001, 8_002].map((at) => ({ ...commit(at, 2, 'NOT_COORDINATOR'), fault: null })),
    fetch(8_003, 0, 2),
  ];
  assertSeen(checked('coordinator-moved', inVain, { at: 9_000 }), 'left 2 messages uncommitted', null);
  assertSeen(checked('coordinator-moved', alive(1), { at: 9_000 }), 'left 2 messages uncommitted', null);
});

test('nothing is late once everything is committed, and duplicates do not excuse a hang', () => {
  const done = [...WORKED, commit(12, 2, 'NOT_COORDINATOR'), commit(3_000, 2)];
  assertSeen(checked('coordinator-moved', done, { at: 3_100 }), 'got NOT_COORDINATOR for OffsetCommit', null);
  assertSeen(checked('evicted', [...done, fetch(3_001, 0, 2)], { end: 'timed-out' }), 'delivered again', null);
});

test('the remedy follows from the cause of a duplicate, and there is none without evidence', () => {
  const remedyOf = (...given: Parameters<typeof checked>): string => checked(...given).remedy ?? 'none';
  const lostAck = (first: object, second: object): ClientRequest[] => [
    ...READ,
    write(10, 'a', { offset: 0, ...first }, { ...HIT, closed: true }),
    write(20, 'ab', { offset: 1, ...first, ...second }),
    commit(30, 2),
  ];
  assert.match(remedyOf('ack-lost', lostAck({}, {})), 'Make the producer idempotent');
  assert.match(remedyOf('ack-lost', lostAck({ producerId: 7 }, { partition: 1 })), 'Give each message a key');
  const again = [
    ...WORKED,
    commit(12, 2, 'UNKNOWN_MEMBER_ID'),
    fetch(30, 0, 2),
    write(31, 'ab', { offset: 2 }),
    commit(40, 2),
  ];
  assertSeen(checked('evicted', again), 'written twice to bills by client billing.', 'duplicates');
  const repeated = [write(10, 'a', { offset: 0 }, HIT), write(99, 'ab', { offset: 0 }, { broker: 2 })];
  assert.is(remedyOf('leader-lost', repeated, { hit: { killedAt: 50 } }), 'none');
});

test('two readers get a message once each, also if they share an id', () => {
  const readers = (ids: string[], to: number): ClientRequest[] =>
    ids.map((clientId, at) => ({ ...fetch(20, 0, to), clientId, connection: `reader ${at % 2}` }));
  for (const ids of [
    ['shop', 'audit'],
    ['rdkafka', 'rdkafka'],
  ]) {
    const quiet = recordingOf([...QUIET.requests, ...readers(ids, 2)]);
    const { evidence } = checked('ack-lost', [...QUIET.requests, ...readers(ids, 3)], { quiet });
    assert.equal(evidence, []);
    const twice = checked('ack-lost', [...QUIET.requests, ...readers([...ids, ids[0] ?? ''], 2)], { quiet });
    assertSeen(twice, `2 messages were delivered again from orders to client ${ids[0] ?? ''}`, 'duplicates');
  }
});

test('a further delivery counts although the test itself reads one message twice', () => {
  const quiet = recordingOf([...READ, commit(12, 1), fetch(20, 1, 2)]);
  const run = [...READ, commit(12, 1, 'UNKNOWN_MEMBER_ID'), fetch(20, 0, 2), commit(30, 1)];
  assertSeen(checked('evicted', run, { quiet }), '1 message was delivered again', null);
});

test('commits that come before the writes are a finding, unless another client or an earlier test made them', () => {
  const findingsOf = (...requests: ClientRequest[]): string[] => {
    const run = recordingOf(requests);
    const account = runOf(new Account(run, plan([run, run]).namings));
    return earlyCommits([account, account]).map(({ rule, clientId }) => `${rule} ${String(clientId)}`);
  };
  const first = write(6, 'a', { offset: 0 });
  const second = write(8, 'b', { offset: 1 });
  assert.equal(findingsOf(...READ, commit(5, 1), first, commit(7, 2), second), ['commit-before-write billing']);
  assert.equal(findingsOf(...READ, commit(5, 2), first, second), ['commit-before-write billing']);
  assert.equal(findingsOf(...READ, first, commit(7, 1), second, commit(9, 2)), []);
  assert.equal(findingsOf(...READ, commit(4, 2), request(5, 'LeaveGroup'), first, second), []);
  assert.equal(findingsOf(...READ, commit(5, 2), { ...first, clientId: 'test' }), []);
  const ofOther = (each: ClientRequest): ClientRequest => ({ ...each, request: { groupId: 'h' } });
  assert.equal(findingsOf(ofOther(request(1, 'JoinGroup')), ...READ, ofOther(commit(4, 2)), first, commit(9, 2)), []);
});

test('a refused write is no delay once the test has come to read it', () => {
  const reader = (at: number, to: number): ClientRequest => {
    const delivered = to === 0 ? [] : [{ topic: 'bills', partition: 0, from: 0, to }];
    return request(at, 'Fetch', { clientId: 'test', connection: '2', delivered });
  };
  const quiet = recordingOf([write(10, 'a', { offset: 0 }), reader(20, 1)]);
  const attempts = [10, 300, 700].map((at) => write(at, 'a', REFUSED, HIT));
  const after = checked('outage', [...attempts, reader(1_300, 0)], { quiet, at: 1_400, hit: { overAt: null } });
  assertSeen(after, '1 message was refused', null);
  assertSeen(
    checked('outage', [reader(5, 0), ...attempts], { quiet, at: 1_400, hit: { overAt: null } }),
    'still trying',
    'delay',
  );
});

test('a consumer whose record ends at a refused commit is not late, with either protocol', () => {
  const refused = [...WORKED, commit(12, 2, 'NOT_COORDINATOR')];
  const died = checked('coordinator-moved', [
    ...refused,
    { ...commit(400, 2, 'COORDINATOR_LOAD_IN_PROGRESS'), fault: 2 },
  ]);
  assertSeen(died, 'The last sign of life of a member came before the fault', null);
  const beat = (at: number, memberEpoch: number): ClientRequest =>
    request(at, 'ConsumerGroupHeartbeat', { request: { groupId: 'g', memberEpoch } });
  assertSeen(checked('coordinator-moved', [...refused, beat(20, 3)]), 'uncommitted', null);
  assertSeen(checked('coordinator-moved', [...refused, beat(20, 0)]), 'uncommitted', 'delay');
});

test('the loss of one among equal messages is named, and is no delay', () => {
  const quiet = recordingOf([0, 1, 2].map((offset) => write(10 + offset, 'a', { offset })));
  const rest = [write(2_000, 'a', { offset: 0 }, { broker: 2 }), write(2_001, 'a', { offset: 1 }, { broker: 2 })];
  const taken = write(10, 'a', { offset: 0 }, { ...HIT, request: { acks: 1 } });
  const hit = { killedAt: 50 };
  assertSeen(checked('leader-lost', [taken, ...rest], { quiet, hit }), '1 message was acknowledged and lost', null);
  assertSeen(checked('outage', [write(10, 'a', REFUSED, HIT), ...rest], { quiet }), '1 message was refused', null);
});

test('only an acknowledged write that the fault has held is known to be lost with its leader', () => {
  const held = write(10, 'a', {}, { ...HIT, closed: true });
  const seen = (more: Partial<ClientRequest>): string =>
    checked(
      'leader-lost',
      [...READ, held, write(11, 'b', { offset: 0, partition: 1 }, more), write(90, 'a', { offset: 0 }), commit(99, 2)],
      {
        hit: { killedAt: 50 },
      },
    ).evidence.join();
  assert.is(seen({}), '');
  assert.not.match(seen({ request: { acks: 1 }, closed: true }), 'acknowledged');
});

test('a message that goes to a dead-letter topic is not called lost', () => {
  const denied = [...READ, write(10, 'a', { error: 'TOPIC_AUTHORIZATION_FAILED' }, HIT)];
  const rest = [write(12, 'b', { offset: 0 }), commit(13, 2)];
  const result = checked('write-denied', [...denied, write(11, 'x', { topic: 'dead', offset: 0 }), ...rest]);
  assertSeen(result, 'Topic dead has 1 message, and 0 without the fault', null);
  assert.is(result.remedy, null);
});

test('duplicates do not excuse missing output of a producer that has another id than its consumer', () => {
  const apart = (requests: readonly ClientRequest[]): ClientRequest[] =>
    requests.map((each) => (each.api === 'Produce' ? { ...each, clientId: 'producer-1' } : each));
  const run = [...WORKED.slice(0, 3), commit(12, 1, 'UNKNOWN_MEMBER_ID'), fetch(20, 0, 2), commit(30, 2)];
  const result = checked('evicted', apart(run), { quiet: recordingOf(apart(QUIET.requests)) });
  assertSeen(result, 'Topic bills has 1 message, and 2 without the fault.', null);
});

test('a transactional service is not blamed for a duplicate in its input', () => {
  const own = { request: { acks: -1, transactionalId: 't' } };
  const feed = (at: number, offset: number, more = {}): ClientRequest =>
    write(at, 'o', { topic: 'orders', offset }, { clientId: 'shop', ...more });
  const bill = (letters: string): ClientRequest[] => [
    write(30, letters, { offset: 0 }, own),
    request(31, 'EndTxn', { request: { transactionalId: 't', committed: true } }),
  ];
  const run = [feed(1, 0, { ...HIT, closed: true }), feed(2, 1), ...bill('aa')];
  assertSeen(
    checked('ack-lost', run, { quiet: recordingOf([feed(1, 0), ...bill('a')]) }),
    'twice to bills',
    'duplicates',
  );
});

test('a commit past messages that were never delivered is named, unless compaction may have removed them', () => {
  const run = [request(1, 'JoinGroup'), fetch(2, 0, 1), commit(12, 1, 'UNKNOWN_MEMBER_ID'), commit(20, 2)];
  const quiet = recordingOf([...READ, commit(12, 2)]);
  assertSeen(checked('evicted', run, { quiet }), 'went past 1 message of topic orders that it never got', null);
  assert.not.match(checked('evicted', run, { quiet, topics: compacted('orders') }).evidence.join(), 'went past');
});

test('a recreated topic has new messages at its old offsets', () => {
  const round = (at: number, partition: number, more = {}): ClientRequest[] => [
    write(at, 'a', { partition, offset: 0 }, more),
    request(at + 1, 'Fetch', { delivered: [{ topic: 'bills', partition, from: 0, to: 1 }] }),
  ];
  for (const [usual, now] of [
    [0, 1],
    [1, 0],
  ] as const) {
    const quiet = recordingOf([...round(10, 0), ...round(20, usual)]);
    assert.equal(checked('leader-moved', [...round(10, 0, HIT), ...round(20, now)], { quiet }).evidence, []);
  }
});

test('a reader is compared with itself, although a later group with its id is missing from the run', () => {
  const twice = [...WORKED, fetch(12, 0, 2), commit(13, 2)];
  const later = {
    ...commit(30, 1),
    request: { groupId: 'h' },
    commits: [{ topic: 'other', partition: 0, offset: 1, error: null }],
  };
  const run = twice.map((each, at) => (at === 2 ? { ...each, ...HIT } : each));
  assert.equal(checked('leader-moved', run, { quiet: recordingOf([...twice, later]) }).evidence, []);
});

test('a record that lacks requests or digests proves nothing', () => {
  const run = [...READ, write(10, 'a', { offset: 0 }, HIT), write(11, 'b', { offset: 1, digests: [] }), commit(12, 2)];
  assertSeen(checked('leader-moved', run), 'does not have all requests and messages', null);
  const short = run.filter(({ at }) => at !== 11);
  assertSeen(checked('leader-moved', short, { quiet: { ...QUIET, isCut: true } }), 'cannot be compared', null);
});

test('a hang without a cause in the record still says what the clients last did', () => {
  const run = [...READ, write(10, 'a', {}, { ...HIT, closed: true }), write(600, 'ab', { offset: 0 })];
  const { evidence, hasEvidence } = checked('ack-lost', run, { end: 'timed-out', at: 20_600 });
  assert.equal(evidence, [
    'Group g left 2 messages uncommitted. The last sign of life of a member came before the fault, and 20.6 s before the run ended.',
  ]);
  assert.not(hasEvidence);
});

test('a duplicate elsewhere does not explain a group that waited in vain for a message in the log', () => {
  const feed = write(3, 'o', { topic: 'orders', offset: 0 });
  const quiet = recordingOf([
    request(1, 'JoinGroup'),
    write(2, 'a', { offset: 0 }),
    feed,
    fetch(4, 0, 1),
    commit(5, 1),
  ]);
  const twice = [
    request(0, 'JoinGroup'),
    write(1, 'a', { offset: 0 }, { ...HIT, closed: true }),
    write(2, 'a', { offset: 1 }),
  ];
  const leavingAt = (at: number): DrillResult =>
    checked('ack-lost', [...twice, feed, request(at, 'LeaveGroup')], { quiet, at });
  const missed = leavingAt(10_000);
  assertSeen(missed, 'Group g did not get 1 message that', null);
  assert.equal(missed.remedy, null);
});

test('the evidence stays short for a test with many topics', () => {
  const round = (at: number, offset: number): ClientRequest[] =>
    Array.from({ length: 50 }, (_, number) => write(at, 'a', { topic: `t${number}`, offset }, offset === 0 ? {} : HIT));
  assert.is(
    checked('ack-lost', [...round(1, 0), ...round(2, 1)], { quiet: recordingOf(round(1, 0)) }).evidence.length,
    5,
  );
});

test('a write that dies with its service was not refused, and the early commit is to blame', () => {
  const run = [
    ...READ,
    commit(5, 1),
    write(10, 'a', {}, { ...HIT, closed: true }),
    write(50, 'b', { offset: 0 }),
    commit(60, 2),
  ];
  const result = checked('ack-lost', run, { hit: { ended: [{ at: 20, how: 'killed' }] } });
  assertSeen(result, '1 message was sent and never stored', null);
  assertSeen(checked('ack-lost', run), 'although the input was committed', null);
});

test('a service that commits its offsets in the transaction is not told to do so', () => {
  const ofTransaction = (at: number, offset: number, memberId: string): ClientRequest[] => [
    write(at, 'ab', { offset }, { request: { acks: -1, transactionalId: 't' } }),
    { ...commit(at + 1, 2), api: 'TxnOffsetCommit', request: { transactionalId: 't', groupId: 'g', memberId } },
    request(at + 2, 'EndTxn', { request: { transactionalId: 't', committed: true } }),
  ];
  const remedyOf = (memberId: string): string =>
    checked('evicted', [...READ, ...ofTransaction(10, 0, 'm'), ...ofTransaction(20, 3, memberId)]).remedy ?? 'none';
  assert.match(remedyOf(''), 'current group metadata');
  assert.is(remedyOf('m'), 'none');
});

test('messages that differ between the quiet runs permit nothing, and the report says why', () => {
  const earlier = recordingOf([...READ, write(10, 'pq', { offset: 0 }), commit(12, 2)]);
  const run = [...READ, write(10, 'xy', { offset: 0 }, { ...HIT, closed: true }), write(20, 'xy', { offset: 2 })];
  const result = checked('ack-lost', [...run, commit(30, 2)], { earlier });
  assertSeen(result, 'cannot be compared, since the messages of topic bills', null);
  assert.ok(result.hasEvidence, 'such a failure is not flaky if it does not repeat');
  const dropped = [...READ, write(10, 'x', REFUSED, HIT), write(20, 'y', { offset: 0 }), commit(30, 2)];
  assertSeen(checked('write-refused', dropped, { earlier }), '1 message was refused and had not been stored', null);
});

test('a repeated delivery does not permit messages that no quiet run has', () => {
  const again = [...WORKED, commit(12, 2, 'UNKNOWN_MEMBER_ID'), request(20, 'JoinGroup'), fetch(30, 0, 2)];
  const result = checked('evicted', [...again, write(31, 'x', { topic: 'dead', offset: 0 }), commit(40, 2)]);
  assertSeen(result, 'Topic dead has 1 message, and 0 without the fault. No quiet run has 1 of them.', null);
});

test('the order counts for each key, also among equal messages, and not between keys', () => {
  const keyed = (letters: string, more = {}): ClientRequest =>
    write(10, letters, { offset: 0, keyDigests: Array.from(letters, (each) => (each < 'x' ? 'tea' : 'jam')) }, more);
  const verdicts = (usual: string, ...runs: string[]): unknown[] =>
    runs.map((run) => checked('ack-lost', [keyed(run, HIT)], { quiet: recordingOf([keyed(usual)]) }).permitted);
  assert.equal(verdicts('abxy', 'xyaab', 'abxyab', 'baaxy', 'aabyx'), ['duplicates', 'duplicates', null, null]);
  assert.equal(verdicts('aba', 'aaba', 'aabb'), ['duplicates', null]);
});

test('a beginning is a delay while its group is at work, and not after a gap or a long pause', () => {
  const back = [commit(12, 1, 'UNKNOWN_MEMBER_ID'), request(20, 'JoinGroup'), fetch(30, 0, 2)];
  const verdictOn = (letter: string, at: number): DrillResult =>
    checked('evicted', [...READ, write(10, letter, { offset: 0 }), ...back, request(at, 'Heartbeat')], { at });
  assertSeen(verdictOn('a', 1_500), 'Topic bills has 1 message, and 2 without', 'delay');
  assertSeen(verdictOn('b', 1_500), 'They are not the first ones', null);
  assertSeen(verdictOn('a', 15_000), 'Topic bills has 1 message, and 2 without', null);
});

test('a passed test loses a refused message only if its input is committed, and nothing may stand for it', () => {
  const hasLoss = (...rest: ClientRequest[]): boolean =>
    checked('write-refused', [...READ, write(10, 'a', REFUSED, HIT), write(11, 'b', { offset: 0 }), ...rest], {
      end: 'passed',
    }).hasLoss;
  assert.ok(hasLoss(commit(20, 2)));
  assert.not(hasLoss());
  assert.not(hasLoss(fetch(15, 0, 2), commit(20, 2)));
  for (const letter of 'ax') assert.not(hasLoss(write(15, letter, { topic: 'dead', offset: 0 }), commit(20, 2)));
});

test('larger batches are a difference in numbers, and no loss', () => {
  const result = checked(
    'outage',
    [...READ, write(10, 'x', REFUSED, HIT), write(900, 'x', { offset: 0 }), commit(901, 2)],
    { end: 'passed' },
  );
  assert.equal(
    [result.hasLoss, result.evidence],
    [false, ['Topic bills has 1 message, and 2 without the fault. No quiet run has 1 of them.']],
  );
});

test('a delivery belongs to no group if two with its client id read the topic', () => {
  const ofOther = (each: ClientRequest): ClientRequest => ({ ...each, connection: '2', request: { groupId: 'h' } });
  const other = [request(1, 'JoinGroup'), fetch(3, 0, 2), commit(13, 2)].map(ofOther);
  const run = [...WORKED, ...other, commit(14, 2, 'UNKNOWN_MEMBER_ID'), fetch(20, 0, 2), commit(30, 2)];
  const result = checked('evicted', run, { quiet: recordingOf([...QUIET.requests, ...other]) });
  assertSeen(result, '2 messages were delivered again from orders to client billing', 'duplicates');
  const silent = checked('evicted', run.slice(0, -1), {
    quiet: recordingOf([...QUIET.requests, ...other]),
    at: 15_000,
  });
  assertSeen(silent, 'Group g left 2 messages uncommitted', null);
  const row = { test: null, topic: 'orders', step: 'delivered', party: 'client billing' };
  assert.equal(
    result.accounts?.find(({ step }) => step === 'delivered'),
    { ...row, connections: 2, count: 6, quiet: [4, 4] },
  );
});

test('a group that fetches again over a new connection keeps its commits, and shows no false zero', () => {
  const run = [...WORKED, { ...fetch(20, 0, 2), connection: '2', ...HIT }, commit(30, 2)];
  const rows = checked('leader-lost', run).accounts?.map(({ step, party, count, quiet }) =>
    [step, party, count, quiet[0]].join(),
  );
  assert.equal(rows, ['written,client billing,2,2', 'delivered,client billing,4,2', 'committed,group g,2,2']);
});

test('a message with the sequence number of another is acknowledged and lost', () => {
  const numbered = { offset: 0, producerId: 7, sequence: 0 };
  const run = [...READ, write(10, 'a', numbered, { ...HIT, closed: true }), write(20, 'b', numbered)];
  const result = checked('ack-lost', [...run, write(30, 'a', { ...numbered, offset: 1, sequence: 1 }), commit(40, 2)]);
  assertSeen(result, '1 message was acknowledged and lost: the producer had used that sequence number', null);
  assert.equal([result.hasLoss, result.remedy], [true, null]);
});

test('a copy in one test does not make up for an equal message that another test lacks', () => {
  const tests = ['one', 'two'].map((name, at) => ({ name, startedAt: 100 * at, endedAt: 100 * at + 99 }));
  const quiet = { ...recordingOf([write(10, 'a', { offset: 0 }), write(110, 'a', { offset: 1 })]), tests };
  const run = [write(10, 'a', { offset: 0 }, { ...HIT, closed: true }), write(20, 'a', { offset: 1 })];
  assertSeen(checked('ack-lost', run, { quiet, tests }), 'Topic bills in the test two has 0 messages, and 1', null);
});

test('nothing is permitted unless the service itself writes a topic that is not its input', () => {
  const verdictWith = (writes: ClientRequest[], service?: ServiceClients): DrillResult => {
    const before = [...READ, ...writes].sort((one, other) => one.at - other.at);
    const run = [
      ...before,
      commit(12, 2, 'UNKNOWN_MEMBER_ID'),
      request(20, 'JoinGroup'),
      fetch(30, 0, 2),
      commit(40, 2),
    ];
    return checked('evicted', run, { quiet: recordingOf([...before, commit(12, 2)]), service });
  };
  const ofOther = (at: number, topic: string): ClientRequest[] => [
    write(at, 'ab', { topic, offset: 0 }, { clientId: 'other' }),
  ];
  assertSeen(verdictWith([]), 'The service writes no output topic', null);
  assertSeen(verdictWith(ofOther(1, 'orders')), 'no output topic', null);
  assertSeen(verdictWith(ofOther(1, 'prices')), 'no output topic', null);
  assertSeen(verdictWith(ofOther(5, 'bills')), 'delivered again', 'duplicates');
  for (const isExact of [true, false]) {
    const service: ServiceClients = { includes: ({ clientId }) => clientId === 'billing', isExact };
    assertSeen(verdictWith(ofOther(5, 'bills'), service), 'no output topic', null);
    assertSeen(verdictWith([write(5, 'ab', { offset: 0 })], service), 'delivered again', 'duplicates');
  }
});

test('the output of another test permits nothing', () => {
  const tests = ['one', 'two'].map((name, at) => ({ name, startedAt: 100 * at, endedAt: 100 * at + 99 }));
  const bill = write(110, 'a', { offset: 0 });
  const quiet = { ...recordingOf([...READ, commit(12, 2), bill]), tests };
  const run = [...READ, commit(12, 2, 'UNKNOWN_MEMBER_ID'), fetch(30, 0, 2), commit(40, 2), bill];
  assertSeen(checked('evicted', run, { quiet, tests }), 'no output topic', null);
});

test('a run that had to be ended is not permitted', () => {
  const late = [...READ, write(10, 'a', REFUSED, HIT), write(2_000, 'ab', { offset: 0 }), commit(2_001, 2)];
  assert.equal(
    [{}, { end: 'timed-out' as const }, { hasServiceFailed: true }].map(
      (more) => checked('outage', late, { at: 2_100, ...more }).permitted,
    ),
    ['delay', null, null],
  );
});

test('heartbeats alone do not show that a consumer is at work', () => {
  const denied = [...READ, write(10, 'a', REFUSED, HIT), request(2_000, 'Heartbeat')];
  assertSeen(checked('write-refused', denied, { at: 2_100 }), 'left 2 messages uncommitted', null);
  const resumed = [...denied, write(2_050, 'a', { offset: 0 })];
  assertSeen(checked('write-refused', resumed, { at: 2_100 }), 'left 2 messages uncommitted', 'delay');
});

test('the write that a kill drops is lost although the rest of its fetch is delivered again', () => {
  const killed = [...READ, commit(5, 1), write(10, 'a', {}, { ...HIT, closed: true })];
  const rest = [request(40, 'JoinGroup'), fetch(50, 1, 2), commit(55, 2), write(60, 'b', { offset: 0 })];
  const hit = { at: 15, ended: [{ at: 15, how: 'killed' as const }] };
  const result = checked('ack-lost', [...killed, ...rest], { end: 'passed', hit });
  assert.ok(result.hasLoss);
  assertSeen(result, 'although the input was committed', null);
  assertSeen(result, 'The last attempt came 0 s after the fault began', null);
});

test('a missing message is not late if its service commits before it writes', () => {
  const quiet = recordingOf([
    ...READ,
    commit(5, 1),
    write(10, 'a', { offset: 0 }),
    commit(11, 2),
    write(12, 'b', { offset: 1 }),
  ]);
  const killed = [...READ, { ...commit(5, 1), ...HIT, closed: true }, request(40, 'JoinGroup'), fetch(50, 1, 2)];
  assertSeen(checked('evicted', killed, { quiet, at: 60 }), 'Topic bills has 0 messages, and 2 without', null);
});

test('an outage of the registry shows its lookups and the commits during it, also if the test passes', () => {
  const quiet = { ...recordingOf([...READ, commit(12, 2)]), lookups: [3] };
  const more = { quiet, lookups: [1, 3, 4, 600], hit: { at: 5, firstRefusedLookupAt: 3, overAt: 500 } };
  const refusals = 'The registry refused 2 schema lookups with status 503.';
  assert.equal(checked('registry-outage', [...READ, commit(700, 2)], more).evidence, [refusals]);
  for (const end of ['passed', 'failed'] as const) {
    assert.equal(checked('registry-outage', [...READ, commit(4, 1), commit(700, 2)], { ...more, end }).evidence, [
      'Group g committed 1 message of topic orders while the registry refused lookups. It was at offset 0 of partition 0.',
      refusals,
    ]);
  }
});

test('a test passes only if the fault struck and the client went on', () => {
  const refused = [...WORKED, commit(12, 2, 'UNKNOWN_MEMBER_ID')];
  const outcomes = [
    checked('evicted', [...refused, commit(40, 2)], { end: 'passed' }),
    checked('evicted', refused, { end: 'passed' }),
    checked('evicted', WORKED, { end: 'passed', hit: null }),
    checked('evicted', WORKED, { end: 'failed', hit: null }),
    checked('evicted', refused, { end: 'timed-out' }),
  ].map(({ outcome }) => outcome);
  assert.equal(outcomes, ['passed', 'ended-before-recovery', 'not-reached', 'not-reached', 'timed-out']);
});

test('the text explains a failure, keeps escapes out of the terminal, and claims no more than was shown', () => {
  const failed = {
    ...checked('outage', [write(10, 'a', REFUSED, HIT), write(11, 'b', { offset: 0 })]),
    output: 'one\n\u001b]0;two',
  };
  const text = (result: DrillResult): string =>
    reportText({
      ok: true,
      results: [result],
      findings: [],
      isComplete: true,
      plan: [{ id: '', description: '', test: null, estimateMs: 0 }],
      estimateMs: 0,
      gone: [],
      leftOut: [],
      notTried: [],
      durationMs: 1,
    });
  for (const part of [
    failed.description,
    'had not been stored',
    'not stored for client billing',
    '| one',
    'again outage:billing:bills',
  ]) {
    assert.match(text(failed), part);
  }
  assert.not.match(text(failed), '\u001b');
  assert.not.match(text({ ...failed, outcome: 'flaky' }), 'The test accepted');
  const unreached = text(checked('outage', WORKED, { end: 'passed', hit: null }));
  assert.match(unreached, 'this drill shows nothing');
  assert.not.match(unreached, 'passed');
});

test('a run whose output was only cut off is repeated, but not one with other output', () => {
  const isRepeated = (values: string, end: 'failed' | 'timed-out'): boolean => {
    const run = [...READ, write(10, 'a', REFUSED, HIT), write(2_000, values, { offset: 0 })];
    return isUnproven(checked('outage', run, { at: 2_100, end }));
  };
  for (const end of ['failed', 'timed-out'] as const)
    assert.equal([isRepeated('a', end), isRepeated('ax', end)], [true, false]);
});

test.run();
