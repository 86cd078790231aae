/** A Raft node refuses a driver that calls it in the wrong order. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { PendingReads } from '../../../src/consensus/node/pending-reads.ts';
import { DrivenNode, member } from './driven-node.ts';

const test = suite("the contract of a node's driver");

test('no call may come before the effects of the last one are performed, or during a turn', () => {
  const { node } = new DrivenNode();
  node.peerLost(member(2));
  assert.throws(() => node.flushCommits(), /performs all effects/);
  while (node.nextEffect(0) !== null);
  node.beginTurn();
  assert.throws(() => node.receive({ kind: 'campaign' }), /performs all effects/);
});

test('a timer may not overtake a queued input, and no turn follows a stop', () => {
  const { node } = new DrivenNode();
  node.receive({ kind: 'campaign' });
  assert.throws(() => node.timerFired('election'), /only while no turn is needed/);
  node.stop();
  assert.throws(() => node.beginTurn(), /stopped node/);
});

test('a read is confirmed once, and only a leader holds it', () => {
  const { state } = new DrivenNode().node;
  const reads = new PendingReads(1, () => undefined);
  const add = () => reads.add({ batch: { id: 1, requests: [] }, client: null });
  const id = add();
  reads.confirm({ id, index: 1 }, 0, state);
  assert.throws(() => reads.confirm({ id, index: 1 }, 0, state), /each read once/);
  assert.throws(() => reads.confirm({ id: add(), index: 1 }, 2, state), /only a leader/);
});

test.run();
