/** Where a drill places its faults, and how it names the places. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { unusedKeys } from '../../src/drill/faults/unused-keys.ts';
import { recordNaming } from '../../src/drill/places/names.ts';
import type { Recording } from '../../src/drill/recording.ts';
import { idsOf, plan, QUIET, request, recordingOf, write } from './records.ts';

const test = suite('the plan of a drill');
const twice = (run: Recording): [Recording, Recording] => [run, run];

test('each fault is placed where it applies, and the others say why they do not', () => {
  const planned = plan(twice(QUIET));
  const writes = ['ack-lost', 'write-refused', 'leader-moved', 'leader-lost', 'outage'];
  const groups = ['evicted:billing:g', 'rebalance:billing:orders', 'coordinator-moved:billing:g'];
  assert.equal(idsOf(planned), [...writes.map((name) => `${name}:billing:bills`), ...groups]);
  assert.equal(
    planned.gaps.map(({ fault, reason }) => `${fault}: ${reason}`),
    [
      'tombstone: no client reads a compacted topic',
      'end-txn-lost: no client commits a transaction',
      'transaction-expired: no client commits a transaction',
    ],
  );
});

test('what Kafka could not do is not planned', () => {
  const unacknowledged = recordingOf([write(1, 'a', { offset: 0 }, { request: { acks: 0 } })]);
  assert.match(plan(twice(unacknowledged), { only: ['ack-lost'] }).gaps[0]?.reason ?? '', 'acks=0');
  assert.match(plan(twice(QUIET), { only: ['leader-lost'] }, 1).gaps[0]?.reason ?? '', 'one broker');
});

test('random names get the same id in each drill, and the id finds its place again', () => {
  const run = (random: string): Recording => {
    const topics = [`t-${random}a`, `t-${random}b`];
    const writes = topics.map((topic) => write(1, 'a', { topic, offset: 0 }, { clientId: `a:b-${random}` }));
    return recordingOf(writes.reverse(), 1_000, topics);
  };
  const ids = idsOf(plan([run('17'), run('18')], { only: ['outage'] }));
  assert.equal(ids, ['outage:a%3Ab-*:t-*#2', 'outage:a%3Ab-*:t-*#1']);
  const { steps } = plan([run('xy'), run('zz')], { only: ids.slice(0, 1) });
  assert.equal(
    steps.map(({ placeRequests, isReplay }) => [placeRequests.topic?.name, isReplay]),
    [['t-zzb', true]],
  );
});

test('a pattern keeps no part of a time', () => {
  const { patterns } = recordNaming(['e2e-2026-05-01T10:00:01-out'], ['e2e-2026-05-01T10:00:02-out']);
  assert.equal(patterns, ['e2e-*-out']);
});

test('the partition with most messages is named only if both quiet runs agree', () => {
  const run = (partition: number): Recording =>
    recordingOf([write(1, 'a', { offset: 0 }), write(2, 'bc', { partition, offset: 0 })]);
  assert.equal(idsOf(plan([run(2), run(2)], { only: ['ack-lost'] })), ['ack-lost:billing:bills/2']);
  assert.equal(idsOf(plan([run(1), run(2)], { only: ['ack-lost'] })), ['ack-lost:billing:bills']);
  assert.equal(idsOf(plan([run(2), run(2)], { only: ['ack-lost:billing:bills/0@3'] })), ['ack-lost:billing:bills/0@3']);
});

test('clients and faults can be chosen and skipped', () => {
  const both = twice(recordingOf([write(1, 'a', { offset: 0 }), write(2, 'b', { offset: 1 }, { clientId: 'test' })]));
  assert.equal(idsOf(plan(both, { clients: ['bill*'], only: ['leader-*'], skip: ['leader-moved'] })), [
    'leader-lost:billing:bills',
  ]);
  assert.equal(idsOf(plan(both, { only: ['write-denied'], skip: ['*:billing'] })), ['write-denied:test:bills']);
});

test('with a service, only its requests are places, and service-killed names three faults', () => {
  const own = QUIET.requests.map((each) => ({ ...each, listener: 'OWN' }));
  const quiet = twice(recordingOf([write(0, 'xy', { topic: 'orders', offset: 0 }), ...own]));
  const ids = (given: Parameters<typeof plan>[1]): string[] =>
    idsOf(plan(quiet, { ...given, owns: ({ listener }) => listener === 'OWN' }));
  assert.equal(ids({ only: ['ack-lost'] }), ['ack-lost:billing:bills']);
  assert.equal(ids({ only: ['service-killed'] }), [
    'service-killed-after-delivery:billing:orders',
    'service-killed-before-commit:billing:g',
    'service-killed-after-commit:billing:g',
  ]);
  assert.equal(
    ids({ skip: ['service-killed'] }).filter((id) => id.startsWith('service')),
    ['stopped', 'doubled', 'frozen'].map((name) => `service-${name}:billing:orders`),
  );
  assert.equal(ids({ only: ['service-stopped'], isAll: true }), [
    'service-stopped:billing:orders',
    'service-stopped:billing:orders@last',
  ]);
});

test('a service that only writes is crashed with all, or if its crashes are named', () => {
  const quiet = twice(recordingOf([write(1, 'a', { offset: 0 })]));
  const crashes = (given: Parameters<typeof plan>[1]): string[] =>
    idsOf(plan(quiet, { ...given, owns: () => true })).filter((id) => id.startsWith('service'));
  const kills = ['service-killed-before-write:billing:bills', 'service-killed-after-write:billing:bills'];
  assert.equal(crashes({ isAll: true }), [...kills, 'service-stopped-at-write:billing:bills']);
  assert.equal(crashes({ only: ['service-killed'] }), kills);
  assert.equal(crashes({ only: ['service-killed', 'ack-lost'] }), kills);
  assert.equal(crashes({ only: ['ack-lost', 'service-killed:billing:bills'] }), kills);
  assert.equal(crashes({ only: ['ack-lost'] }), []);
  assert.equal(crashes({}), []);
});

test('a drill that would check nothing is refused', () => {
  assert.throws(
    () => plan(twice(QUIET), { clients: ['biling'] }),
    /No client has the id "biling"\. The test has "billing"/,
  );
  assert.throws(() => plan(twice(QUIET), { only: ['outage:billing:bils'] }), /It has outage:billing:bills/);
  assert.throws(() => plan(twice(QUIET), { only: ['ack-lsot'] }), /Did you mean "ack-lost"/);
  assert.throws(() => plan(twice(QUIET), { skip: ['*'] }), /Every fault is skipped/);
  assert.throws(() => plan(twice(recordingOf([request(1, 'Metadata')]))), /neither write nor read/);
});

test('the key of a tombstone is new, and has the form of the others', () => {
  const first = (...used: string[]): string => unusedKeys(used).next().value;
  assert.equal([first('{"id":1}', '{"id":9}'), first('\0\0\0\x01'), first()], ['{"id":8}', '\0\0\x009', '90000009']);
  assert.is(first(...Array.from({ length: 11 }, (_, at) => `user-${at}`)), 'user-11');
});

test.run();
