/** After a leader's death, pre-candidates yield to the best rival, so that one election is enough behind slow links. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { lastLogIndex } from '../../../src/consensus/raft/log.ts';
import { createNetwork, elect, fire, memberOf, nodeOf, stateOf, turn, type Network } from './support/network.ts';
import { failOver, type Failover } from './support/timed-failover.ts';

const test = suite('yielding');

/** Node 3 is a pre-candidate after the death of node 1. */
function campaigning(): Network {
  const network = createNetwork([1, 2, 3, 4, 5]);
  elect(network, 1);
  turn(network, 3, { kind: 'peerDown', member: memberOf(1) });
  fire(network, 3, 'electionSoon');
  return network;
}

/** Returns the role of node 3 after a rival's pre-vote. */
function meet(network: Network, rival: number, { longerBy = 0, lastLogTerm = 1, term = 2 } = {}): string {
  const header = { kind: 'requestPreVote', to: memberOf(3), from: memberOf(rival), leadershipTransfer: false } as const;
  const log = { lastLogTerm, lastLogIndex: lastLogIndex(stateOf(network, 3).log) + longerBy };
  turn(network, 3, { kind: 'message', message: { ...header, ...log, term } });
  return stateOf(network, 3).role;
}

test('a pre-candidate yields only to a better log, or to an equal one with a lower id', () => {
  assert.is(meet(campaigning(), 2), 'follower');
  assert.is(meet(campaigning(), 4, { longerBy: 1 }), 'follower');
  assert.is(meet(campaigning(), 4, { lastLogTerm: 2, term: 3 }), 'follower');
  assert.is(meet(campaigning(), 4), 'preCandidate');
  assert.is(meet(campaigning(), 2, { longerBy: -1 }), 'preCandidate');
  assert.is(meet(campaigning(), 2, { term: 1 }), 'preCandidate');
});

test('a node that has yielded retries early, and yields at most twice', () => {
  const network = campaigning();
  for (let count = 0; count < 2; count += 1) {
    assert.is(meet(network, 2), 'follower');
    assert.ok(nodeOf(network, 3).timers.has('electionSoon'));
    fire(network, 3, 'electionSoon');
  }
  assert.is(meet(network, 2), 'preCandidate');
});

test('a pre-candidate does not yield after an ordinary timeout', () => {
  const network = createNetwork([1, 2, 3, 4, 5]);
  elect(network, 1);
  fire(network, 3, 'election');
  assert.is(meet(network, 2), 'preCandidate');
});

const slow = { nodes: 5, leader: 1, electionTimeoutMs: 500, delayMs: () => 50 };
const regions = { ...slow, leader: 3, delayMs: (a: number, b: number) => (a < 3 === b < 3 ? 0.2 : 50) };
/** Two round trips, after an early timer of up to a twelfth of the election timeout. */
const ONE_ELECTION_MS = 242;

const FAILOVERS: readonly [name: string, failover: Failover, limitMs: number][] = [
  ['three nodes', { ...slow, nodes: 3 }, ONE_ELECTION_MS],
  ['seven nodes', { ...slow, nodes: 7, leader: 4 }, ONE_ELECTION_MS],
  ['the best log on the highest id', { ...slow, behind: [2, 3, 4] }, ONE_ELECTION_MS],
  ['regions', regions, ONE_ELECTION_MS],
  ['regions and unequal logs', { ...regions, behind: [1, 2, 4] }, ONE_ELECTION_MS],
  ['a one-way cut', { ...slow, delayMs: (from, to) => (from === 2 && to === 4 ? Infinity : 50) }, ONE_ELECTION_MS],
  // Ordinary timeouts would need at least 700 ms.
  ['a deaf node with the lowest id', { ...slow, delayMs: (_, to) => (to === 2 ? Infinity : 50) }, 670],
  ['no delays', { ...slow, electionTimeoutMs: 300, delayMs: () => 0.3 }, 27],
];

for (const [name, failover, limitMs] of FAILOVERS) {
  test(`one election replaces a killed leader, with ${name}`, () => {
    for (let seed = 1; seed <= 40; seed += 1) {
      const { terms, tookMs } = failOver(failover, seed);
      assert.is(terms, 1, `seed ${seed}`);
      assert.ok(tookMs <= limitMs, `Seed ${seed} took ${tookMs} ms.`);
    }
  });
}

test.run();
