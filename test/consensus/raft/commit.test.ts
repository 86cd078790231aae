/** When followers learn of a commit. The paper's own rules of commitment are in `paper/`. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { performTurn } from '../../../src/consensus/raft/turn.ts';
import {
  createNetwork,
  elect,
  fire,
  fireAndSettle,
  isolate,
  propose,
  proposeAndSettle,
  settle,
  stateOf,
  textPayloads,
} from './support/network.ts';

const test = suite('commit');

test('a heartbeat contains at most the commit index that its receiver is known to have', () => {
  const network = createNetwork([1, 2, 3]);
  elect(network, 1);
  isolate(network, 3);
  proposeAndSettle(network, 1, 'a');
  fire(network, 1, 'heartbeat');
  const told = network.queue.flatMap((each) => (each.kind === 'heartbeat' ? [[each.to.id, each.commitIndex]] : []));
  assert.equal(told, [
    [2, 2],
    [3, 1],
  ]);
});

test('followers learn of a commit with the next entries or heartbeat, never by a separate message', () => {
  const network = createNetwork([1, 2, 3]);
  elect(network, 1);
  const commits = (): number[] => [2, 3].map((id) => stateOf(network, id).commitIndex);
  propose(network, 1, 'a');
  settle(network);
  assert.equal(commits(), [1, 1]);
  propose(network, 1, 'b');
  settle(network);
  assert.equal(commits(), [2, 2]);
  fireAndSettle(network, 1, 'heartbeat');
  assert.equal(commits(), [3, 3]);
});

test('a leader counts itself for synced entries, not for those being written', () => {
  const network = createNetwork([1]);
  elect(network, 1);
  const state = stateOf(network, 1);
  const input = { kind: 'propose', admission: 1, payloads: textPayloads('a') } as const;
  const commits = new Map<string, number>();
  for (const effect of performTurn(state, [input])) commits.set(effect.kind, state.commitIndex);
  assert.equal(
    [...commits],
    [
      ['persist', 1],
      ['apply', 2],
    ],
  );
});

test.run();
