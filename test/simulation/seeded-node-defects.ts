/** Defects in what surrounds the Raft core: the node's four policies, its store, and the brokers' offset cache. */
import type { SeededDefect } from './seeded-defect.js';

const NODE = 'node/raft-node';
const STORE = 'node/node-store';
const QUIESCENCE = 'consensus/raft/quiescence';

export const NODE_DEFECTS: readonly SeededDefect[] = [
  {
    row: 64,
    name: 'a restarted follower uses its read ids again',
    file: NODE,
    text: '(options.instanceId % READ_ID_RANGES) * READ_IDS_PER_INSTANCE',
    replacement: '0',
  },
  {
    row: 95,
    name: 'a leader quiesces before its followers',
    file: QUIESCENCE,
    text: 'this.#leader === null ? 2 : 1',
    replacement: 'this.#leader === null ? 1 : 2',
  },
  {
    row: 95,
    name: 'an injected fault does not restart the timers of a quiesced node',
    file: NODE,
    text: 'of this.#quiescence.allowQuiescence(isAllowed)',
    replacement: 'of (this.#quiescence.allowQuiescence(isAllowed), [])',
  },
  {
    row: 96,
    name: 'no timer sends the messages held for a spare follower',
    file: NODE,
    text: 'if (this.#spare.isHolding)',
    replacement: 'if (false)',
  },
  {
    row: 96,
    name: 'a held message is never sent',
    file: NODE,
    text: 'this.#send(this.#spare.release());',
    replacement: 'this.#spare.release();',
  },
  {
    row: 97,
    name: 'a read ignores a deferred write',
    file: NODE,
    text: 'this.#deferredIndex = Number.POSITIVE_INFINITY;',
    replacement: '',
  },
  {
    row: 97,
    name: 'a deferred proposal waits for the next input',
    file: NODE,
    text: "this.#startOnce('deferredProposals', this.#policies.deferMs);",
    replacement: '',
  },
  {
    row: 97,
    name: 'a read waits at the store for a deferred write that may never commit',
    file: NODE,
    text: 'read.index <= this.state.commitIndex',
    replacement: 'true',
  },
  {
    row: 98,
    name: 'collected commits wait for the next message to the store',
    file: NODE,
    text: "this.#startOnce('collectedCommits', this.#policies.collectMs);",
    replacement: '',
  },
  {
    row: 98,
    name: "a leader's own entries overtake the collected ones",
    file: NODE,
    text: "this.#postStore({ kind: 'committed', runs, answer, replayEnd });",
    replacement: "this.#emit({ kind: 'toStore', message: { kind: 'committed', runs, answer, replayEnd } });",
  },
  {
    row: 98,
    name: 'entries whose results are due are collected',
    file: NODE,
    text: 'run.term === leaderTerm',
    replacement: 'false',
  },
  {
    row: 99,
    name: 'a store renews only the credit of its last batch',
    file: STORE,
    text: 'bytes: this.#consumedBytes,',
    replacement: 'bytes,',
  },
  {
    row: 99,
    name: "a broker's results go to the host",
    file: STORE,
    text: 'this.#sessions.get(run.session) ?? this.#host',
    replacement: 'this.#host',
  },
  {
    row: 99,
    name: 'a store responds before it has applied the read index',
    file: STORE,
    text: 'readQueue.wait(index, batch);',
    replacement: 'readQueue.wait(0, batch);',
  },
  {
    row: 99,
    name: 'a store keeps the chunks of an interrupted snapshot transfer',
    file: STORE,
    text: 'if (offset === 0)',
    replacement: 'if (false)',
  },
  {
    row: 100,
    name: 'a cached offset outlives a commit',
    file: 'broker/offset-cache',
    text: ' && known.version === version',
    replacement: '',
    detector: 'offsets',
  },
  {
    row: 100,
    name: "the store's response is cached under a version from after the request",
    file: 'broker/offset-cache',
    text: 'cached.committed = result.value;',
    replacement: 'this.#current(groupId).committed = result.value;',
    detector: 'offsets',
  },
  {
    row: 100,
    name: "a transaction's pending offsets keep the group's version",
    file: 'metadata/groups/offset-versions',
    text: 'of groupsWithPendingOffsets',
    replacement: 'of []',
    detector: 'offsets',
  },
];
