/**
 * The judge never reports a loss of a correct service, however the test behaves, and never excuses one that was
 * planted.
 * @long It tries many generated cases.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import type { Recording } from '../../src/drill/recording.ts';
import { check } from '../../src/drill/verdicts/verdict.ts';
import type { ClientRequest, DrillResult } from '../../src/index.ts';
import { isInFull } from '../support/in-full.ts';
import { commit, fetch, plan, request, recordingOf, write } from './records.ts';

const LOSS = /never stored|lost|went past/;
const OUTAGE_MS = 4_000;
const START_MS = 1_000;

const worlds = fc.record({
  fault: fc.constantFrom('outage', 'write-refused', 'ack-lost', 'evicted'),
  messages: fc.integer({ min: 2, max: 6 }),
  /** The message at which the fault strikes. The last is spared, so that a service that drops one has a next. */
  struck: fc.nat(4),
  /** It reads its work from a group, or only writes. */
  isRelay: fc.boolean(),
  commitsEach: fc.boolean(),
  /** Its messages have a time or a random id. */
  varies: fc.boolean(),
  /** The offset of the first message of its input. */
  start: fc.constantFrom(0, 1_000),
  /** Its input comes from transactions, whose markers take offsets. A run has this many messages in each. */
  perTransaction: fc.option(
    fc.record({
      first: fc.integer({ min: 1, max: 3 }),
      second: fc.integer({ min: 1, max: 3 }),
      fault: fc.integer({ min: 1, max: 3 }),
    }),
  ),
  /** It commits on a timer, so a quiet run ends with this many messages uncommitted. */
  lag: fc.constantFrom(0, 0, 1),
  workMs: fc.integer({ min: 1, max: 900 }),
  pauseMs: fc.integer({ min: 20, max: 500 }),
  /** Other groups, which end before the service begins or run beside it. Only the former may share its id. */
  bystanders: fc.array(
    fc.record({ isBefore: fc.boolean(), sharesId: fc.boolean(), messages: fc.integer({ min: 1, max: 6 }) }),
    { maxLength: 3 },
  ),
  /** After the fault, the test waits this long and then closes the service. */
  waitMs: fc.oneof(fc.integer({ min: 1, max: 6_000 }), fc.constant(Infinity)),
  exitMs: fc.nat(30_000),
});
type World = typeof worlds extends fc.Arbitrary<infer Value> ? Value : never;

type Run = 'first' | 'second' | 'fault';

function offsetOf({ start, perTransaction }: World, run: Run, number: number): number {
  return start + number + (perTransaction === null ? 0 : Math.floor(number / perTransaction[run]));
}

/** The test's own producer writes the input before the service begins. */
function feederOf(world: World, run: Run): ClientRequest[] {
  const id = world.perTransaction === null ? {} : { transactionalId: 'feeder' };
  const own = { clientId: 'feeder', request: { acks: -1, committed: true, ...id } };
  const writes = Array.from({ length: world.isRelay ? world.messages : 0 }, (_, number) =>
    write(100 + number, String(number), { topic: 'orders', offset: offsetOf(world, run, number) }, own),
  );
  return [...writes, request(200, 'EndTxn', own)];
}

/**
 * A bug: the service `drops` the refused message after its last attempt. Or at another message it `omits` the output,
 * `replaces` it by that of the first, `skips` the input, or `stops` working but stays in its group.
 */
type Bug = { kind: 'drops' | 'omits' | 'replaces' | 'skips' | 'stops'; at: number } | null;

/** The requests of a service that waits for each write before it goes on. */
function serviceOf(world: World, run: Run, bug: Bug): ClientRequest[] {
  const { messages, isRelay, commitsEach, workMs } = world;
  const fault = run === 'fault' ? world.fault : null;
  const after = (number: number): number => offsetOf(world, run, number) + 1;
  const fetchFrom = (at: number, from: number): ClientRequest[] => {
    const end = after(messages - 1);
    if (bug?.kind !== 'skips') return [fetch(at, from, end)];
    return [fetch(at, from, after(bug.at) - 1), fetch(at, after(bug.at), end)];
  };
  const asking = request(START_MS, 'OffsetFetch', { request: { groupId: 'g', topics: [{ name: 'orders' }] } });
  const requests = isRelay ? [request(START_MS, 'JoinGroup'), asking, ...fetchFrom(START_MS + 1, world.start)] : [];
  let now = START_MS + 1;
  let offset = 0;
  const send = (number: number, batch: object, more: object = {}): void => {
    const digests = [`${number}${world.varies ? run : ''}`];
    requests.push(write((now += 1), 'x', { digests, ...batch }, more));
  };
  const refuse = (number: number): void => {
    const endAt = now + (fault === 'outage' ? OUTAGE_MS : 1);
    for (let { pauseMs } = world; now < endAt;) {
      send(number, { error: 'NOT_ENOUGH_REPLICAS' }, { fault: 1 });
      now += pauseMs;
      pauseMs = Math.min(1_000, 2 * pauseMs);
    }
  };
  const finish = (number: number): void => {
    const isLast = number === messages - 1;
    const done = number - (fault === null && isLast ? world.lag : 0);
    if (isRelay && (commitsEach || isLast)) requests.push(commit((now += 1), after(done)));
  };
  const handle = (number: number, struck: typeof fault): void => {
    const planted = number === bug?.at ? bug.kind : null;
    if (struck === 'ack-lost') send(number, { offset: offset++ }, { fault: 1, closed: true });
    const isRefused = struck === 'outage' || struck === 'write-refused';
    if (isRefused) refuse(number);
    const isLeftOut = planted === 'omits' || planted === 'skips' || (isRefused && bug?.kind === 'drops');
    if (!isLeftOut) send(planted === 'replaces' ? 0 : number, { offset: offset++ });
  };
  for (let number = 0; number < messages; number += 1) {
    now += workMs;
    if (bug?.kind === 'stops' && number === bug.at) return [...requests, request(now + 15_000, 'Heartbeat')];
    const struck = number === world.struck % (messages - 1) ? fault : null;
    handle(number, struck);
    if (struck === 'evicted') {
      requests.push(
        commit((now += 1), after(number), 'UNKNOWN_MEMBER_ID'),
        request((now += world.pauseMs), 'JoinGroup'),
      );
      requests.push(...fetchFrom((now += 1), after(number) - 1));
      send(number, { offset: offset++ });
    }
    finish(number);
  }
  return requests;
}

function bystandersOf({ bystanders }: World): ClientRequest[] {
  return bystanders.flatMap(({ isBefore, sharesId, messages }, number) => {
    const topic = `other${number}`;
    const clientId = isBefore && sharesId ? 'billing' : `reader${number}`;
    const own = { clientId, request: { groupId: topic, memberId: 'm' } };
    const [from, to] = isBefore ? [10, 20] : [START_MS, START_MS + 2_000];
    return [
      request(from, 'JoinGroup', own),
      request(from + 1, 'Fetch', { clientId, delivered: [{ topic, partition: 0, from: 0, to: messages }] }),
      request(to, 'OffsetCommit', { ...own, commits: [{ topic, partition: 0, offset: messages, error: null }] }),
      ...(isBefore ? [] : [request(to + 20_000, 'Heartbeat', own)]),
    ];
  });
}

function verdictOn(world: World, bug: Bug): DrillResult {
  const recordOf = (run: Run, own = serviceOf(world, run, null)): Recording => {
    const all = [...feederOf(world, run), ...own, ...bystandersOf(world)].sort((one, other) => one.at - other.at);
    const endedAt = must(own.at(-1), 'a request').at + world.exitMs;
    return recordingOf(
      all.filter(({ at }) => at <= Math.max(endedAt, START_MS + 2_000)),
      endedAt,
    );
  };
  const earlier = recordOf('first');
  const quiet = recordOf('second');
  const whole = serviceOf(world, 'fault', bug);
  const { at, listener } = must(
    whole.find(({ fault }) => fault === 1),
    'the hit',
  );
  const seen = whole.filter((each) => each.at <= at + world.waitMs);
  const closing = world.isRelay && seen.length < whole.length ? [request(at + world.waitMs, 'LeaveGroup')] : [];
  const { steps, namings } = plan([earlier, quiet], {
    only: [`${world.fault}:billing:${world.fault === 'evicted' ? 'g' : 'bills'}`],
  });
  const step = must(steps[0], 'a step');
  const hit = {
    at,
    listener,
    faultId: 1,
    broker: 1,
    clientId: 'billing',
    subject: step.place.subject,
    killedAt: null,
    ended: [],
    group: world.fault === 'evicted' ? 'g' : null,
    planted: [],
    overAt: world.fault !== 'outage' ? at : world.waitMs < OUTAGE_MS ? null : at + OUTAGE_MS,
  };
  const trial = {
    end: 'failed',
    output: '',
    recording: recordOf('fault', [...seen, ...closing]),
    hit,
    problem: null,
  } as const;
  return check(step, trial, { quiet, earlier, namings, outageMs: OUTAGE_MS, replayOf: String });
}

const test = suite('the judge, on generated services');

test('it never reports a loss of a correct one, whatever other groups do and whenever the test gives up or exits', async () => {
  await fc.assert(
    fc.property(worlds, (world) => {
      const { evidence, remedy, hasLoss } = verdictOn(
        { ...world, isRelay: world.isRelay || world.fault === 'evicted' },
        null,
      );
      assert.not(hasLoss);
      assert.not.match(evidence.join(' '), LOSS);
      for (const [, count] of evidence.join(' ').matchAll(/(\d+) messages? uncommitted/g))
        assert.ok(Number(count) <= 6);
      assert.not.match(remedy ?? '', /acks=all/);
    }),
    { numRuns: isInFull ? 400 : 150 },
  );
});

test('a correct one whose test waits for it gets only what at-least-once delivery permits', async () => {
  await fc.assert(
    fc.property(worlds, (world) => {
      fc.pre(world.fault !== 'write-refused');
      const { permitted } = verdictOn({ ...world, isRelay: true, waitMs: Infinity }, null);
      assert.is(permitted, world.varies ? null : world.fault === 'outage' ? 'delay' : 'duplicates');
    }),
    { numRuns: 100 },
  );
});

test('it names a message that the service has dropped, with its client and topic', async () => {
  await fc.assert(
    fc.property(worlds, fc.constantFrom('outage', 'write-refused'), (world, fault) => {
      const relay = { ...world, fault, isRelay: true, varies: false, waitMs: Infinity };
      const { evidence, permitted, hasLoss } = verdictOn(relay, { kind: 'drops', at: -1 });
      assert.match(evidence[0] ?? '', 'client billing to topic bills: 1 message was refused and never stored');
      assert.equal([permitted, hasLoss], [null, true]);
    }),
    { numRuns: 150 },
  );
});

test('no planted loss is ever excused, also beside duplicates or delays, once its input is committed', async () => {
  const kinds = fc.constantFrom('drops', 'omits', 'replaces', 'skips', 'stops');
  await fc.assert(
    fc.property(worlds, kinds, fc.nat(4), (world, kind, distance) => {
      fc.pre(kind !== 'drops' || world.fault === 'outage' || world.fault === 'write-refused');
      const struck = world.struck % (world.messages - 1);
      const at = struck + 1 + (distance % (world.messages - 1 - struck));
      const isRelay = world.isRelay || world.fault === 'evicted';
      const { permitted, accounts = [] } = verdictOn({ ...world, isRelay }, { kind, at });
      // A test that gives up before the bug has had its effect sees a true delay.
      const committed = accounts.find(({ step, party }) => step === 'committed' && party === 'group g')?.count ?? 0;
      fc.pre(permitted !== 'delay' || world.waitMs === Infinity || committed > (kind === 'drops' ? struck : at));
      assert.is(permitted, null);
    }),
    { numRuns: isInFull ? 600 : 150 },
  );
});

test.run();
