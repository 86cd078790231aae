/**
 * What a busy leader saves by collecting the messages for followers that a commit does not need, and when it does not.
 */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import type { RaftMessage } from '../../../src/consensus/raft/messages.ts';
import { flatten, unflatten } from '../../../src/consensus/transport/flat-frames.ts';
import { LinkLimits } from '../../../src/consensus/transport/limits.ts';
import { SpareFollowers } from '../../../src/consensus/transport/spare-followers.ts';

const test = suite('transport: spare followers');
const member = (id: number) => ({ id, incarnation: `storage-${id}` });
const envelope = (to: number) => ({ to: member(to), from: member(1), term: 2 });

function append(to: number, index: number, bytes = 1): RaftMessage {
  const runs = [{ firstIndex: index, term: 2, ...packPayloads([new Uint8Array(bytes)]) }];
  const place = { previousIndex: index - 1, previousTerm: 1, commitIndex: index - 2 };
  return { kind: 'appendEntries', ...envelope(to), ...place, runs };
}

function follower(id: number, matchIndex: number, other = {}) {
  return {
    member: member(id),
    voter: true,
    connected: true,
    state: 'replicate',
    matchIndex,
    ackedRound: 0,
    ...other,
  } as const;
}

const TWO = [follower(2, 5), follower(3, 9)];
const receivers = (messages: readonly RaftMessage[]): number[] => messages.map(({ to }) => to.id);

function busy(): SpareFollowers {
  const spare = new SpareFollowers();
  for (let turn = 0; turn < LinkLimits.busyAfterTurns; turn += 1) spare.pass([], TWO, 0);
  return spare;
}

test('a thousand writes, one each millisecond, wake the spare follower fewer than a hundred times', () => {
  const spare = new SpareFollowers();
  const sent: RaftMessage[] = [];
  for (let index = 1; index <= 1_000; index += 1) {
    sent.push(...spare.pass([append(2, index), append(3, index)], TWO, index));
    if (index % LinkLimits.spareDelayMs === 0) sent.push(...spare.release());
  }
  const toSpare = sent.filter(({ to }) => to.id === 2);
  assert.is(sent.length - toSpare.length, 1_000);
  assert.ok(toSpare.length < 100, `${toSpare.length} messages`);
  assert.equal(
    toSpare.flatMap((each) => (each.kind === 'appendEntries' ? each.runs.map((run) => run.firstIndex) : [])),
    Array.from({ length: 1_000 }, (_, place) => place + 1),
  );
});

test('a majority always gets its messages at once', () => {
  for (const [followers, expected] of [
    [TWO, [3]],
    [[follower(2, 9), follower(3, 5)], [2]],
    [[follower(2, 9), follower(3, 9, { ackedRound: 1 })], [3]],
    [
      [follower(2, 5), follower(3, 9, { connected: false })],
      [2, 3],
    ],
    [
      [follower(2, 5), follower(3, 9, { state: 'probe' })],
      [2, 3],
    ],
    [
      [follower(2, 5), follower(3, 9, { voter: false })],
      [2, 3],
    ],
    [
      [...TWO, follower(4, 7)],
      [3, 4],
    ],
    [
      [...TWO, follower(4, 1), follower(5, 7)],
      [3, 5],
    ],
  ] as const) {
    const messages = followers.map(({ member: { id } }) => append(id, 10));
    assert.equal(receivers(busy().pass(messages, followers, 1)), expected);
  }
});

test('what is held leaves first, once anything speaks against holding', () => {
  const cases: Record<string, (spare: SpareFollowers) => readonly RaftMessage[]> = {
    'a pause': (spare) => spare.pass([], TWO, 1 + LinkLimits.spareDelayMs),
    'another role': (spare) => spare.pass([], [], 1),
    'a follower that has overtaken': (spare) => spare.pass([], [follower(2, 9), follower(3, 5)], 1),
    'a read at the follower': (spare) => spare.pass([{ kind: 'readIndexResponse', ...envelope(2), id: 1 }], TWO, 1),
    'a fault': (spare) => Object.assign(spare, { isAllowed: false }).pass([], TWO, 1),
  };
  for (const [name, act] of Object.entries(cases)) {
    const spare = busy();
    assert.equal(spare.pass([append(2, 10)], TWO, 1), [], name);
    assert.equal([act(spare)[0], spare.isHolding], [append(2, 10), false], name);
  }
  const spare = busy();
  spare.pass([append(2, 10, LinkLimits.maxSpareBytes)], TWO, 1);
  assert.equal(receivers(spare.pass([append(2, 11)], TWO, 1)), [2, 2]);
});

test('only an append that continues the one before joins it', () => {
  const spare = busy();
  const apart = [append(2, 10), append(2, 10), append(2, 12), { ...append(2, 13), term: 3 }];
  for (const message of apart) spare.pass([message], TWO, 1);
  assert.equal(spare.release(), apart);
});

test('the frames of a write and of a read cross threads without an object, and all arrive as they were', async () => {
  const number = fc.nat();
  await fc.assert(
    fc.property(number, number, number, (instanceId, index, round) => {
      const acknowledgement = { kind: 'appendResponse', ...envelope(2), index, hintIndex: 0, hintTerm: 0 } as const;
      const frequent: RaftMessage[] = [
        append(2, index),
        { ...acknowledgement, success: true },
        { kind: 'heartbeat', ...envelope(2), commitIndex: index, round },
        { kind: 'heartbeatResponse', ...envelope(2), round },
      ];
      const refusal = { ...acknowledgement, success: false, hintIndex: round };
      for (const messages of [...frequent.map((each) => [each]), [refusal], frequent]) {
        const posted = structuredClone(flatten({ kind: 'frame', toInstanceId: instanceId, messages }));
        const { toInstanceId, messages: received } = unflatten(posted);
        assert.equal([toInstanceId, received], [instanceId, messages]);
        assert.is(Array.isArray(posted), messages.length === 1 && messages[0] !== refusal);
      }
    }),
  );
});

test.run();
