/** From the records of two runs to a trace: its lanes, its first difference, and what it must not have. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SERVICE_LISTENER } from '../../src/drill/service/service.ts';
import type { Recording } from '../../src/drill/recording.ts';
import type { ClientRequest } from '../../src/index.ts';
import { commit, fetch, QUIET, request, recordingOf, write } from './records.ts';
import { traceOf } from './traces.ts';

const test = suite('drill: trace');

/** The first request is at 1, so the times of a trace are 1 less than those of its requests. */
const after = (...more: ClientRequest[]): Recording => recordingOf([...QUIET.requests, ...more]);
const differenceOf = (...given: Parameters<typeof traceOf>): string => traceOf(...given).difference?.text ?? '';

test('each listener and client id has a lane, with that of the quiet run below it, and idle requests are only counted', () => {
  const idle = [request(13, 'Heartbeat'), request(14, 'Fetch', { closed: true })];
  const rebalance = request(15, 'Heartbeat', { error: 'REBALANCE_IN_PROGRESS' });
  const run = after(
    ...idle,
    rebalance,
    commit(16, 2, 'UNKNOWN_MEMBER_ID'),
    request(17, 'Metadata', { listener: 'SERVICE' }),
  );
  const { lanes, events, marks } = traceOf(run, { hit: { killedAt: 6, ended: [{ at: 7, how: 'frozen' }] } });
  assert.equal(
    lanes.map(({ client, place, isQuiet, idle: count }) => [client, place, isQuiet, count]),
    [
      ['billing', 'PLAINTEXT', false, 2],
      ['billing', 'PLAINTEXT', true, 0],
      ['billing', 'SERVICE', false, 0],
    ],
  );
  assert.equal(
    events.filter(({ lane }) => lane === 0).map(({ kind, text }) => `${kind}: ${text}`),
    [
      'rebalance: group g',
      'delivery: orders:0 at 0–1',
      'write: bills:0 at 0',
      'write: bills:0 at 1',
      'commit: orders:0 next 2 · group g',
      'rebalance: REBALANCE_IN_PROGRESS · group g',
      'error: UNKNOWN_MEMBER_ID · orders:0 next 2 · group g',
    ],
  );
  assert.equal(
    marks.map(({ text, from, to, lane }) => [text, from, to, lane]),
    [
      ['Fault', 4, 7, 0],
      ['Broker 1 killed', 5, 5, null],
      ['Service frozen', 6, 6, null],
    ],
  );
});

test('the lanes of the service are named so, and a single other listener is not named', () => {
  const { lanes } = traceOf(after(request(20, 'Metadata', { listener: SERVICE_LISTENER })));
  assert.equal(
    lanes.map(({ place }) => place),
    ['', '', 'service'],
  );
});

test('the first difference is the earliest deed that the quiet run lacks, and is marked in its lane', () => {
  const cases: [ClientRequest, string][] = [
    [fetch(20, 1, 2), 'received 1 message of topic orders again, which did not happen in the quiet run.'],
    [
      write(20, 'ab', { offset: 2 }),
      'wrote 2 messages to topic bills once too often, which did not happen in the quiet run.',
    ],
    [write(20, 'b', { offset: null }), 'sent 1 message to topic bills again, which did not happen in the quiet run.'],
    [
      write(20, 'c', { offset: 2 }),
      'wrote 1 message to topic bills, which makes 3 messages, against 2 in the quiet run.',
    ],
    [request(20, 'SyncGroup'), 'joined group g, which did not happen in the quiet run.'],
    [
      request(20, 'Heartbeat', { error: 'NOT_COORDINATOR' }),
      'got NOT_COORDINATOR for Heartbeat, which did not happen in the quiet run.',
    ],
  ];
  for (const [extra, text] of cases) {
    const { difference, events, marks } = traceOf(after(commit(13, 2, 'UNKNOWN_MEMBER_ID'), extra, fetch(30, 0, 2)));
    assert.is(difference?.text, `Client billing ${text}`);
    assert.is(events[difference?.event ?? -1]?.at, 19);
    assert.equal(marks.at(-1), { kind: 'difference', text: 'First difference', from: 19, to: 19, lane: 0 });
  }
});

test('messages that the test always repeats neither hide a duplicate nor take its blame', () => {
  const ends = (at: number): ClientRequest => write(at, 'zzz', { offset: at }, { clientId: 'test' });
  const quiet = after(ends(30));
  const cases = [
    [after(write(20, 'b', { offset: 2 }), ends(30)), 'billing wrote 1 message'],
    [after(ends(30), ends(40)), 'test wrote 3 messages'],
  ] as const;
  for (const [run, deed] of cases)
    assert.match(
      differenceOf(run, { quiet: [quiet, quiet] }),
      `Client ${deed} to topic bills once too often, which did not`,
    );
});

test('if the run only lacks something, the first request that it lacks is shown in the quiet run', () => {
  const { difference, events, lanes, marks } = traceOf(recordingOf(QUIET.requests.slice(0, 3)));
  assert.is(difference?.text, '1 message was written to topic bills, against 2 in the quiet run.');
  const event = events[difference?.event ?? -1];
  assert.equal(
    [event?.at, lanes[event?.lane ?? -1]?.isQuiet, marks.at(-1)?.from, marks.at(-1)?.lane],
    [10, true, 9, 0],
  );
});

test('random names, partitions, batches, shares of members, times and errors before the fault are no difference', () => {
  const runOf = (id: string, sizes: number[], pace: number): Recording => {
    const topic = `bills-${id}`;
    const more = { request: { groupId: `g-${id}` } };
    const requests = sizes.flatMap((size, partition) => {
      const at = 10 + partition * pace;
      const clientId = `billing-${id}${partition}`;
      const digests = Array.from({ length: size }, (_, offset) => `${id} ${partition} ${offset}`);
      return [
        write(at, '', { topic, partition, offset: 0, count: size, digests }, { clientId }),
        request(at + 1, 'Fetch', { clientId, request: {}, delivered: [{ topic, partition, from: 0, to: size }] }),
        request(at + 2, 'OffsetCommit', {
          clientId,
          ...more,
          commits: [{ topic, partition, offset: size, error: null }],
        }),
      ];
    });
    return recordingOf(
      [
        request(1, 'Metadata', { clientId: `billing-${id}0`, error: pace > 10 ? 'LEADER_NOT_AVAILABLE' : null }),
        ...requests,
      ],
      1_000,
      [topic],
    );
  };
  const quiet = [runOf('17', [6], 5), runOf('42', [5, 1], 5)] as const;
  const { difference, lanes } = traceOf(runOf('93', [1, 2, 3], 100), { quiet });
  assert.match(difference?.text ?? '', /^None was found/);
  assert.equal(
    lanes.map(({ client }) => client.slice(8)),
    ['930', '420', '931', '421', '932'],
  );
  assert.match(
    differenceOf(runOf('93', [1, 2, 4], 100), { quiet }),
    'to topic bills-93, which makes 7 messages, against 6',
  );
});

test('a record that was cut is not compared', () => {
  const { isCut, difference } = traceOf({ ...recordingOf(QUIET.requests.slice(3)), isCut: true });
  assert.equal([isCut, difference], [true, { text: 'The runs are not compared, since a record was cut.', event: -1 }]);
});

test('no text has a password, and requests that can carry one have no bodies', () => {
  const named = {
    clientId: 'app-s3same',
    listener: 's3same',
    request: { groupId: 's3same', transactionalId: 's3same' },
  };
  const carriers = [
    'SaslAuthenticate',
    'AlterUserScramCredentials',
    'IncrementalAlterConfigs',
    'CreateDelegationToken',
  ];
  const run = after(
    write(20, 'c', { topic: 's3same', offset: 0 }, named),
    request(21, 'SyncGroup', { ...named, answer: { errorMessage: 'not s3same' } }),
    ...carriers.map((api) => request(22, api, { request: { value: 'unheard-of' }, answer: { value: 'unheard-of' } })),
  );
  const result = { id: 'a:s3same', description: 's3same', evidence: ['s3same'], remedy: 's3same', output: 's3same' };
  const text = JSON.stringify(traceOf(run, { result, secrets: ['s3same'] }));
  assert.not.match(text, /s3same|unheard-of/);
  assert.match(text, /Client app-\[hidden\] joined group \[hidden\]/);
  assert.match(text, 'not [hidden]');
});

test('a large trace keeps the bodies around the first difference', () => {
  const large = (at: number): ClientRequest => request(at, 'Metadata', { request: { name: 'x'.repeat(100_000) } });
  const { events } = traceOf(after(...Array.from({ length: 100 }, (_, at) => large(100 + at)), fetch(180, 0, 2)));
  const hasBodies = (at: number): boolean => events.find((event) => event.at === at - 1)?.bodies !== undefined;
  assert.equal([100, 150, 175, 185, 199].map(hasBodies), [false, false, true, true, false]);
});

test.run();
