/** The index at which a node lets its store respond to a read. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EntryKind, packPayloads } from '../../../src/consensus/raft/entries.ts';
import { must } from '../../../src/base/errors/assert.ts';
import type { NodeEffect } from '../../../src/consensus/node/effects.ts';
import { PendingReads } from '../../../src/consensus/node/pending-reads.ts';
import { DrivenNode } from './driven-node.ts';

const test = suite('reads at a node');

const NEW_LEADER = { kind: 'heartbeat', term: 2, commitIndex: 0, round: 0 } as const;

function read(driven: DrivenNode): NodeEffect[] {
  driven.node.receiveFromClient({ kind: 'read', batch: { id: 1, requests: [] }, toController: false }, null);
  return driven.run();
}

/** Returns the id under which a follower asks its leader. */
function forwardRead(driven: DrivenNode): number {
  const messages = read(driven).flatMap((effect) => (effect.kind === 'send' ? effect.messages : []));
  return must(
    messages.find((message) => message.kind === 'readIndexRequest'),
    'a request',
  ).id;
}

function outcomes(effects: readonly NodeEffect[]): (number | string)[] {
  return effects.flatMap<number | string>((effect) => {
    if (effect.kind === 'toStore' && effect.message.kind === 'reads') return [effect.message.index];
    return effect.kind === 'toClient' && effect.message.kind === 'readsRefused' ? ['refused'] : [];
  });
}

/** The leader defers entries 2 and 3, and a quorum confirms a later read before it acknowledges them. */
function readBehindDeferredWrites(leader: DrivenNode): NodeEffect[] {
  const payloads = packPayloads([1, 2].map((byte) => Uint8Array.of(EntryKind.application, byte)));
  leader.node.receiveFromClient({ kind: 'propose', admission: 1, payloads, isDeferrable: true }, null);
  assert.equal(leader.run(), [{ kind: 'timer', timer: 'deferredProposals', delayMs: 10 }]);
  read(leader);
  return leader.from(2, { kind: 'heartbeatResponse', term: 1, round: 1 });
}

test('a read at the leader sees its deferred writes', () => {
  const leader = new DrivenNode().lead();
  assert.equal(outcomes([...readBehindDeferredWrites(leader), ...leader.acknowledge(3)]), [3]);
});

test("no read waits for a deposed leader's deferred writes, whose index an idle cluster may never reach", () => {
  const leader = new DrivenNode().lead();
  assert.equal(outcomes([...readBehindDeferredWrites(leader), ...leader.from(3, NEW_LEADER)]), ['refused']);
  const id = forwardRead(leader);
  assert.equal(outcomes(leader.from(3, { kind: 'readIndexResponse', term: 2, id, index: 2 })), [2]);
});

test('a restarted follower ignores the read index that it had requested before the restart', () => {
  const before = new DrivenNode({ instanceId: 1 });
  const after = new DrivenNode({ instanceId: 2 });
  for (const follower of [before, after]) follower.from(3, NEW_LEADER);
  const earlierId = forwardRead(before);
  const id = forwardRead(after);
  assert.equal(outcomes(after.from(3, { kind: 'readIndexResponse', term: 2, id: earlierId, index: 1 })), []);
  assert.equal(outcomes(after.from(3, { kind: 'readIndexResponse', term: 2, id, index: 5 })), [5]);
});

test('the read ids of the instances of a node are distinct integers, even after many reads and restarts', () => {
  const ids = [1, 2, 1_000_000].flatMap((instanceId) => {
    const reads = new PendingReads(instanceId, () => undefined);
    return Array.from({ length: 1_000 }, () => reads.add({ batch: { id: 1, requests: [] }, client: null }));
  });
  assert.is(new Set(ids.filter(Number.isSafeInteger)).size, ids.length);
});

test.run();
