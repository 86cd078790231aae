/** The limits of `connect()` and of its route that need no cluster. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Caller } from '../../src/consensus/client/call-sites.ts';
import { Delivery } from '../../src/remote/delivery.ts';
import type { Endpoints } from '../../src/remote/endpoints.ts';
import { Lanes } from '../../src/remote/lanes.ts';
import { RemoteCall } from '../../src/remote/remote-call.ts';
import { RemoteSession } from '../../src/remote/remote-session.ts';
import type { Kind } from '../../src/remote/wire.ts';
import { KeptResults } from '../../src/service/batches/kept-results.ts';

const test = suite('limits of connect()');

const MIB = 2 ** 20;
const HOUR_MS = 3_600_000;
const createSession = () =>
  new RemoteSession({ uuid: '00000000-0000-8000-8000-0000c0c1a7e5', log: 'log', machine: null }, 0);

function createCall(kind: Kind, args = '', requestId?: string): RemoteCall {
  const options = { calledAtMs: 0, deadline: HOUR_MS, signal: undefined, requestId, local: false };
  const request = { machine: null, kind, name: '', args, options, decode: String };
  return new RemoteCall({ interrupt: () => undefined }, request, new Caller());
}

function lanesWith(...calls: RemoteCall[]) {
  const lanes = new Lanes();
  for (const call of calls) lanes.add(call);
  const take = () => [...lanes.takeBatches()];
  return { lanes, take };
}

const shown = (batches: { calls: readonly RemoteCall[] }[]) =>
  batches.map(({ calls }) => `${calls.length} ${calls[0]?.request.kind}`);

test('a batch has at most 1,000 calls or 128 KiB, and one of writes or two of reads are under way', () => {
  const many = (kind: Kind, args = '') => Array.from({ length: 2_500 }, () => createCall(kind, args));
  const { take } = lanesWith(
    ...many('write'),
    ...many('read', 'x'.repeat(1_024)),
    createCall('watch'),
    createCall('watch'),
  );
  assert.equal(shown(take()), ['1000 write', '128 read', '128 read', '1 watch', '1 watch']);
  assert.equal(take(), []);
});

test('a read waits for the index of a watch, so that no change falls between the two', () => {
  const index = createCall('index');
  const { lanes, take } = lanesWith(index, createCall('read'));
  assert.equal(shown(take()), ['1 index']);
  lanes.remove(index);
  assert.equal(shown(take()), ['1 read']);
});

test('a join waits for earlier writes, and a write for the index of a watch', () => {
  const index = createCall('index');
  const { lanes, take } = lanesWith(createCall('write'), createCall('other'), createCall('write'), index);
  assert.equal(shown(take()), ['1 index']);
  lanes.remove(index);
  const first = take();
  assert.equal(shown(first), ['1 write']);
  first[0]?.release();
  assert.equal(shown(take()), ['1 other', '1 write']);
});

test("a write with the user's request id is not repeated once the log may have forgotten that", () => {
  const calls = [createCall('write', '', 'own'), createCall('write')];
  const session = createSession();
  for (const call of calls) {
    call.send(session, 'log', 0);
    call.send(session, 'log', 60_000);
    call.limitRepeats();
  }
  assert.equal(
    calls.map(({ deadline }) => deadline),
    [9 * 60_000, HOUR_MS],
  );
});

test('an overdue write is not repeated, even before the timer of its deadline has fired', async () => {
  const call = createCall('write', '', 'own');
  call.send(null, 'log', performance.now() - HOUR_MS);
  call.interrupt = (cause) => call.delivery?.remove(call, cause);
  const sent: number[] = [];
  const send: Endpoints['send'] = (request) => {
    if (sent.push(request.makeBatch().calls.length) === 2) call.interrupt('Aborted');
    return Promise.resolve({ problem: 'The connection has broken.', mayHaveRun: true });
  };
  const endpoints = { log: 'log', turn: 0, send, moveOn: () => undefined } as unknown as Endpoints;
  const ignore = () => undefined;
  await new Delivery({ endpoints, session: null, settle: ignore, fail: ignore, watchDeadline: ignore }, [call]).run();
  assert.equal(sent, [1, 0]);
});

test('a session acknowledges after 64 results, a mebibyte or a second, but no unknown outcome', () => {
  const session = createSession();
  const answer = (count: number, bytes: number, now: number): number | undefined => {
    for (let left = count; left > 0; left -= 1) {
      session.end(session.takeSequence(), false);
      session.noteResult(bytes, now);
    }
    return session.takeAcknowledgement(now);
  };
  assert.equal([answer(63, 1, 0), answer(1, 1, 0), answer(1, MIB, 0), answer(1, 1, 1_000)], [undefined, 66, 67, 68]);
  session.end(session.takeSequence(), true);
  assert.is(answer(100, 1, 2_000), 68);
});

test('the service acknowledges the oldest sessions beyond 32 MiB, but never the newest batch', () => {
  const acknowledged: string[] = [];
  const kept = new KeptResults((session, lowest) => void acknowledged.push(`${session} ${lowest}`));
  for (const session of ['a', 'b', 'c']) kept.add(session, 3, 10 * MIB);
  kept.add('c', 3, 10 * MIB);
  kept.acknowledge('b', 3);
  kept.add('a', 4, 10 * MIB);
  assert.equal(acknowledged.splice(0), ['b 3']);
  kept.add('d', 3, 10 * MIB);
  assert.equal(acknowledged.splice(0), ['c 3']);
  kept.add('d', 4, 100 * MIB);
  assert.equal(acknowledged, ['a 4', 'd 3']);
});

test.run();
