/** The delivery of committed entries to the state machine: each once, in order, within its credit. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { lastIndexOf, payloadBytes } from '../../../src/consensus/raft/entries.ts';
import { createRaft } from '../../../src/consensus/raft/state.ts';
import { defaultRaftLimits } from '../../../src/consensus/raft/limits.ts';
import { raftStatus } from '../../../src/consensus/raft/status.ts';
import { performTurn, type TurnEffect } from '../../../src/consensus/raft/turn.ts';
import { answerToAppend, append, runOf } from './support/messages.ts';
import {
  appliedTexts,
  configurationOf,
  createNetwork,
  elect,
  fireAndSettle,
  memberOf,
  nodeOf,
  proposeAndSettle,
  restart,
  stateOf,
  storedState,
  textPayloads,
  turn,
} from './support/network.ts';

const test = suite('applying');

/** One voter that leads and whose state machine has asked for nothing yet. */
function alone() {
  const stored = storedState(configurationOf([1]));
  const state = createRaft({ self: memberOf(1), stored, limits: defaultRaftLimits });
  const handed: [number, number][] = [];
  const run = (...inputs: Parameters<typeof performTurn>[1]): TurnEffect[] => {
    const effects = [...performTurn(state, inputs)];
    for (const effect of effects) {
      if (effect.kind === 'apply') for (const each of effect.runs) handed.push([each.firstIndex, lastIndexOf(each)]);
    }
    return effects;
  };
  run({ kind: 'campaign' });
  run({ kind: 'propose', admission: 1, payloads: textPayloads('aaa', 'bbb', 'ccc') });
  return { state, handed, run };
}

test('nothing is handed over without credit', () => {
  const { handed, state } = alone();
  assert.is(state.commitIndex, 4);
  assert.equal(handed, []);
});

test('at least one entry is handed over, and no more than the credit allows; the rest follows later', () => {
  const { handed, run, state } = alone();
  run({ kind: 'pull', bytes: 1, appliedIndex: 0 });
  assert.equal(handed, [[1, 1]]);
  run({ kind: 'pull', bytes: 2, appliedIndex: 1 });
  assert.equal(handed, [
    [1, 1],
    [2, 2],
  ]);
  assert.is(state.applying.creditBytes, 2 - payloadBytes(textPayloads('aaa')));
  run({ kind: 'pull', bytes: 2, appliedIndex: 2 });
  assert.is(handed.length, 2);
  run({ kind: 'pull', bytes: 8, appliedIndex: 2 });
  assert.equal(handed, [
    [1, 1],
    [2, 2],
    [3, 4],
  ]);
  assert.is(raftStatus(state).appliedIndex, 2);
});

test('a state machine that claims more than it was given is a bug', () => {
  const { run } = alone();
  assert.throws(() => run({ kind: 'pull', bytes: 1, appliedIndex: 3 }), /applied 3 of 0/);
});

test('a follower with a stalled state machine takes entries up to a limit, and continues on its next request', () => {
  const network = createNetwork([1, 2, 3], { maxUnappliedBytes: 20 });
  elect(network, 1);
  stateOf(network, 3).applying.creditBytes = 0;
  for (const text of 'abcdefghijklmnopqrst') proposeAndSettle(network, 1, text);
  assert.is(raftStatus(stateOf(network, 1)).commitIndex, 21);
  assert.is(raftStatus(stateOf(network, 3)).lastLogIndex, 11);
  turn(network, 3, { kind: 'pull', bytes: 1_000, appliedIndex: 1 });
  for (let beat = 0; beat < 3; beat += 1) fireAndSettle(network, 1, 'heartbeat');
  assert.is(appliedTexts(network, 3).length, 20);
});

test('after a restart, entries since the snapshot are delivered again once they are committed again', () => {
  const network = createNetwork([1, 2, 3]);
  elect(network, 1);
  for (const text of ['a', 'b', 'c']) proposeAndSettle(network, 1, text);
  turn(network, 2, { kind: 'snapshotDurable', index: 3 });
  const node = nodeOf(network, 2);
  node.stored = { ...node.stored, snapshot: stateOf(network, 2).snapshot };
  restart(network, 2);
  assert.equal(appliedTexts(network, 2), []);
  const { commitIndex, appliedIndex, firstLogIndex, lastLogIndex, snapshotIndex } = raftStatus(stateOf(network, 2));
  assert.equal([commitIndex, appliedIndex, firstLogIndex, lastLogIndex, snapshotIndex], [3, 3, 1, 4, 3]);
  turn(network, 1, { kind: 'peerUp', member: memberOf(2) });
  proposeAndSettle(network, 1, 'd');
  assert.equal(appliedTexts(network, 2), ['c', 'd']);
});

test('the status of a leader contains the progress of each other member', () => {
  const network = createNetwork([1, 2, 3]);
  elect(network, 1);
  proposeAndSettle(network, 1, 'a');
  turn(network, 1, { kind: 'peerDown', member: memberOf(3) });
  assert.equal(raftStatus(stateOf(network, 1)).followers, [
    { member: memberOf(2), matchIndex: 2, connected: true },
    { member: memberOf(3), matchIndex: 2, connected: false },
  ]);
  assert.equal(raftStatus(stateOf(network, 2)).followers, []);
});

/** A follower of term 1. Returns whether it accepts an append with this many bytes after its last entry. */
function follower(maxUnappliedBytes: number) {
  const network = createNetwork([1, 2, 3], { maxUnappliedBytes });
  const last = (): number => raftStatus(stateOf(network, 3)).lastLogIndex;
  const takes = (text: string | null, commitIndex = 0): boolean => {
    const runs = text === null ? [] : [runOf(last() + 1, 1, text)];
    const previous = { previousIndex: last(), previousTerm: Math.min(last(), 1) };
    return answerToAppend(network, append({ ...previous, runs, commitIndex }))?.success === true;
  };
  return { takes, applying: stateOf(network, 3).applying };
}

test('the limit applies only to a stalled state machine; with credit left, all entries are taken', () => {
  const { takes } = follower(4);
  for (const text of ['aaaaaa', 'bbbbbb', 'cccccc']) assert.ok(takes(text));
});

test('all entries that are not handed over count, from the first; an append without entries is always accepted', () => {
  const { takes, applying } = follower(4);
  applying.creditBytes = 0;
  assert.ok(takes('aaa'));
  assert.not.ok(takes('b'));
  assert.ok(takes(null), 'a probe needs no room');
});

test('entries that were handed over do not count', () => {
  const { takes, applying } = follower(4);
  applying.creditBytes = 1;
  assert.ok(takes('aaaaaa', 1));
  assert.ok(applying.creditBytes < 0 && applying.handedIndex === 1);
  assert.ok(takes('bbb'));
  assert.not.ok(takes('c'));
});

test("the first commit in a leader's term is announced even without other output", () => {
  const state = createRaft({ self: memberOf(1), stored: storedState(configurationOf([1])), limits: defaultRaftLimits });
  const effects = [...performTurn(state, [{ kind: 'campaign' }])];
  const told = effects.flatMap((effect) => (effect.kind === 'leadership' ? [effect.leadership.committedInTerm] : []));
  assert.equal(told, [false, true]);
});

test.run();
