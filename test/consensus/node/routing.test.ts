/** What a Raft node passes to its store and to its brokers, and in which order. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { lastIndexOf, packPayloads } from '../../../src/consensus/raft/entries.ts';
import type { ClientId, NodeEffect } from '../../../src/consensus/node/effects.ts';
import { seal, sessionOf } from '../state-machine/replicated-tester.ts';
import { DrivenNode } from './driven-node.ts';

const test = suite('routing at a node');

const BROKER = 7;
const batch = { id: 1, requests: [] };
const NEW_LEADER = { kind: 'heartbeat', term: 2, commitIndex: 0, round: 0 } as const;

const toStore = (effects: readonly NodeEffect[]) =>
  effects.flatMap((each) => (each.kind === 'toStore' ? [each.message] : []));
const toBroker = (effects: readonly NodeEffect[]): string[] =>
  effects.flatMap((each) => (each.kind === 'toClient' && each.client === BROKER ? [each.message.kind] : []));
const commitsIn = (effects: readonly NodeEffect[]): string[] =>
  toStore(effects).flatMap((each) =>
    each.kind === 'committed' ? [`${each.runs.map(lastIndexOf).join()} ${each.answer ? 'answered' : 'silent'}`] : [],
  );

function propose(driven: DrivenNode, sessions: number[], client: ClientId = null, isDeferrable = false): NodeEffect[] {
  const payloads = packPayloads(sessions.map((session) => seal({ session, sequence: 1 })));
  driven.node.receiveFromClient(
    { kind: 'propose', admission: 1, payloads, ...(isDeferrable && { isDeferrable }) },
    client,
  );
  return driven.run();
}

function leaderWithBroker(): DrivenNode {
  const leader = new DrivenNode().lead();
  leader.node.attachClient(BROKER);
  assert.equal(toBroker(leader.run()), ['leadership']);
  return leader;
}

test("the store learns each of a broker's sessions before its writes commit, until the broker ends", () => {
  const leader = leaderWithBroker();
  assert.equal(
    toStore([...propose(leader, [1]), ...propose(leader, [2, 2, 3], BROKER)]),
    [2, 3].map((session) => ({ kind: 'clientSession', client: BROKER, session: sessionOf(session) })),
  );
  leader.node.detachClient(BROKER);
  assert.equal(toStore([...leader.run(), ...propose(leader, [4], BROKER)]), [{ kind: 'detachClient', client: BROKER }]);
});

test("a broker's read waits for a quorum, and is handed back if the leader is deposed first", () => {
  const leader = leaderWithBroker();
  const read = (): void => {
    leader.node.receiveFromClient({ kind: 'read', batch, toController: false }, BROKER);
    assert.equal(toStore(leader.run()), []);
  };
  read();
  const confirmed = leader.from(2, { kind: 'heartbeatResponse', term: 1, round: 1 });
  assert.equal(toStore(confirmed), [{ kind: 'clientReads', client: BROKER, index: 1, batch }]);
  read();
  const deposed = leader.from(3, NEW_LEADER);
  assert.equal(toBroker(deposed).sort(), ['leadership', 'readsRefused']);
  assert.equal(
    toStore(deposed).map(({ kind }) => kind),
    ['leadership'],
  );
});

test('each deferred write commits, even if nothing follows it', () => {
  const leader = new DrivenNode().lead();
  for (const index of [2, 3]) {
    assert.ok(propose(leader, [1], null, true).some((each) => each.kind === 'timer' && each.delayMs !== null));
    assert.ok(leader.fire('deferredProposals').some(({ kind }) => kind === 'persist'));
    assert.equal(commitsIn(leader.acknowledge(index)), [`${index} answered`]);
  }
});

test("an earlier term's entries reach the store first and once, and only the leader's own are answered", () => {
  const leader = new DrivenNode().lead();
  propose(leader, [1]);
  leader.from(3, NEW_LEADER);
  leader.input({ kind: 'campaign' });
  leader.from(2, { kind: 'preVoteResponse', term: 3, granted: true });
  leader.from(2, { kind: 'voteResponse', term: 3, granted: true });
  const effects = leader.from(2, {
    kind: 'appendResponse',
    term: 3,
    success: true,
    index: 3,
    hintIndex: 0,
    hintTerm: 0,
  });
  assert.equal(commitsIn([...effects, ...leader.fire('collectedCommits')]), ['2 silent', '3 answered']);
});

test.run();
