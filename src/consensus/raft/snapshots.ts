/**
 * Snapshots in place of log entries (paper 7): a node's own snapshot, after which it compacts its log, and the transfer
 * from a leader to a member whose next entry is compacted. Neither the term nor the commit index ever falls.
 */
import { assert } from '../../base/errors/assert.ts';
import { configurationAt, sameMember, type PlacedConfiguration } from './configuration.ts';
import { payloadBytes } from './entries.ts';
import { commitTo, refreshPeers, voidPersisted } from './log-writing.ts';
import { compactLog, createLog, termAt } from './log.ts';
import type { Input, InstallSnapshot, InstallSnapshotResponse, Member, SnapshotDescription } from './messages.ts';
import { send } from './outputs.ts';
import { findPeer } from './peers.ts';
import { isReachable, noteMatch, startSnapshot, type Progress, type SnapshotTransfer } from './progress.ts';
import type { RaftState, ReceivingSnapshot } from './state.ts';

// ------------------------------------------------------------ own snapshots and log compaction

/** Called when the shell's state machine has stored a snapshot at `index`. */
export function snapshotDurable(state: RaftState, index: number): void {
  if (index <= state.snapshot.index) return;
  assert(index <= state.applying.handedIndex, `snapshot ${index} beyond what was handed over`);
  const term = termAt(state.log, index);
  assert(term !== null, `term at ${index}`);
  takeSnapshot(state, { index, term, configuration: configurationAt(state.configurations, index) });
}

function takeSnapshot(state: RaftState, snapshot: SnapshotDescription): void {
  state.snapshot = snapshot;
  const { index, configuration } = snapshot;
  const later = state.configurations.filter((placed) => placed.index > index);
  const first: PlacedConfiguration = { index, configuration };
  state.configurations = [first, ...later];
  compactBehindSnapshot(state);
}

/**
 * Keeps some entries for members slightly behind (thesis 5.1.3). A leader also keeps all that a reachable follower
 * still needs, or a follower that has just received a snapshot would need another at once. Entries that storage has not
 * written yet always stay.
 */
function compactBehindSnapshot(state: RaftState): void {
  const { snapshot, limits, persistence, log } = state;
  const wanted = Math.min(snapshot.index - limits.trailingEntries, ...indexesInUse(state));
  const affordable = firstWithin(state, limits.maxRetainedBytes);
  compactLog(log, Math.min(Math.max(wanted, affordable), snapshot.index, persistence.handedIndex));
}

/** For each reachable follower, the index after which it continues. */
function indexesInUse({ role, peers }: RaftState): number[] {
  const continuesAfter = (peer: Progress): number => peer.transfer?.snapshot.index ?? peer.matchIndex;
  return role === 'leader' ? peers.filter(isReachable).map(continuesAfter) : [];
}

/** The lowest index after which the entries up to the snapshot take at most `bytes`. */
function firstWithin({ log, snapshot }: RaftState, bytes: number): number {
  let left = bytes;
  for (const run of log.runs.toReversed()) {
    if (run.firstIndex > snapshot.index) continue;
    left -= payloadBytes(run);
    if (left < 0) return run.firstIndex + run.count - 1;
  }
  return 0;
}

// ------------------------------------------------------------ the leader's side

// One chunk is in flight at a time. The leader asks the follower which offset it needs, has the shell read that chunk,
// sends it, and repeats this until the follower reports the snapshot as installed. Asking again is always harmless, and
// resumes an interrupted transfer.

/**
 * Sends an empty chunk to request the next offset. Does nothing while the shell reads, since the shell's result cannot
 * be lost.
 */
export function pollTransfer(state: RaftState, peer: Progress): void {
  const { transfer } = peer;
  if (transfer === null || transfer.phase === 'reading' || !peer.connected) return;
  transfer.phase = 'polling';
  sendChunk(state, { peer, transfer, bytes: new Uint8Array(0), done: false });
}

interface Chunk {
  readonly peer: Progress;
  readonly transfer: SnapshotTransfer;
  readonly bytes: Uint8Array;
  readonly done: boolean;
}

function sendChunk(state: RaftState, { peer, transfer, bytes, done }: Chunk): void {
  const header = { kind: 'installSnapshot', to: peer.member, from: state.self, term: state.term } as const;
  send(state, { ...header, snapshot: transfer.snapshot, offset: transfer.offset, bytes, done });
}

export function receiveInstallResponse(state: RaftState, peer: Progress, response: InstallSnapshotResponse): void {
  if (response.installed) {
    noteMatch(peer, response.snapshotIndex, state.log.baseIndex);
    return;
  }
  const { transfer } = peer;
  if (transfer === null || response.snapshotIndex !== transfer.snapshot.index || transfer.phase === 'reading') return;
  // A duplicate response: it was sent before the chunk that is now in flight.
  if (transfer.phase === 'sent' && response.offset === transfer.offset) return;
  peer.progressed = true;
  transfer.offset = response.offset;
  readChunk(state, peer, transfer);
}

function readChunk(state: RaftState, peer: Progress, transfer: SnapshotTransfer): void {
  transfer.phase = 'reading';
  state.outputs.snapshotReads.push({
    to: peer.member,
    index: transfer.snapshot.index,
    offset: transfer.offset,
    length: state.limits.snapshotChunkBytes,
  });
}

export function receiveSnapshotChunk(state: RaftState, chunk: Extract<Input, { kind: 'snapshotChunk' }>): void {
  const peer = state.role === 'leader' ? findPeer(state, chunk.to) : undefined;
  const transfer = peer?.transfer ?? null;
  if (peer === undefined || transfer?.phase !== 'reading') return;
  if (chunk.index !== transfer.snapshot.index) {
    // The shell only has a newer snapshot. The transfer restarts with it, at the next heartbeat response at the latest.
    startSnapshot(peer, state.snapshot);
    if (chunk.index === state.snapshot.index) pollTransfer(state, peer);
  } else if (chunk.offset !== transfer.offset) {
    readChunk(state, peer, transfer);
  } else {
    transfer.phase = 'sent';
    sendChunk(state, { peer, transfer, bytes: chunk.bytes, done: chunk.done });
  }
}

// ------------------------------------------------------------ the follower's side

// Chunks go to the state machine in order. Once it has restored the snapshot, the log continues after it. Appends are
// safe in the meantime: only the delivery of committed entries waits for the restore.

export function receiveInstallSnapshot(state: RaftState, install: InstallSnapshot): void {
  const { snapshot } = install;
  // The log already holds everything that the snapshot covers, so no bytes are needed.
  if (snapshot.index > state.commitIndex && termAt(state.log, snapshot.index) === snapshot.term) {
    commitTo(state, snapshot.index);
  }
  if (snapshot.index <= state.commitIndex) {
    answerInstall(state, install.from, snapshot.index, 'installed');
    return;
  }
  if (state.receiving?.restoring === true) return; // answered once the state machine has restored it
  const receiving = continueReceiving(state, install);
  if (install.offset === receiving.offset && (install.bytes.length > 0 || install.done)) {
    const { offset, bytes, done } = install;
    state.outputs.snapshotWrites.push({ snapshot: receiving.snapshot, offset, bytes, done });
    receiving.offset += bytes.length;
    receiving.restoring = done;
  }
  if (!receiving.restoring) answerInstall(state, install.from, snapshot.index, receiving.offset);
}

/** Never mixes in bytes of another leader's snapshot, or of an earlier transfer. */
function continueReceiving(state: RaftState, { snapshot, from, term }: InstallSnapshot): ReceivingSnapshot {
  const before = state.receiving;
  const same = before?.snapshot.index === snapshot.index && before.snapshot.term === snapshot.term;
  if (before !== null && same && before.term === term && sameMember(before.from, from)) return before;
  const receiving = { snapshot: withKnownMembers(state, snapshot), from, term, offset: 0, restoring: false };
  state.receiving = receiving;
  return receiving;
}

/**
 * No entry holds the first configuration. A node that joined later does not know it, so its snapshots name no members
 * until they cover a membership change. The receiver then keeps the configuration that it has.
 */
function withKnownMembers(state: RaftState, snapshot: SnapshotDescription): SnapshotDescription {
  if (snapshot.configuration.voters.length > 0) return snapshot;
  return { ...snapshot, configuration: state.snapshot.configuration };
}

function answerInstall(state: RaftState, leader: Member, snapshotIndex: number, outcome: number | 'installed'): void {
  const installed = outcome === 'installed';
  const header = { kind: 'installSnapshotResponse', to: leader, from: state.self, term: state.term } as const;
  send(state, { ...header, snapshotIndex, offset: installed ? 0 : outcome, installed });
}

export function snapshotRestored(state: RaftState, index: number, ok: boolean): void {
  const { receiving } = state;
  if (receiving?.restoring !== true || receiving.snapshot.index !== index) return;
  state.receiving = null;
  if (ok) install(state, receiving.snapshot);
  // After a failed restore the snapshot is fetched again from the start.
  if (receiving.term === state.term) answerInstall(state, receiving.from, index, ok ? 'installed' : 0);
}

function install(state: RaftState, snapshot: SnapshotDescription): void {
  const { index, term } = snapshot;
  if (termAt(state.log, index) !== term) replaceLog(state, snapshot);
  assert(state.applying.handedIndex <= index, `snapshot ${index} behind what was handed over`);
  state.applying.handedIndex = index;
  state.applying.appliedIndex = index;
  state.persistence.snapshotUnsaved = true;
  commitTo(state, index);
  takeSnapshot(state, snapshot);
}

/** Replaces a log that does not continue from the snapshot, so that none of its entries are valid. */
function replaceLog(state: RaftState, snapshot: SnapshotDescription): void {
  assert(snapshot.index > state.commitIndex, 'a committed entry differs from the snapshot');
  voidPersisted(state, snapshot.index + 1, state.commitIndex);
  state.persistence.handedIndex = snapshot.index;
  state.log = createLog(snapshot);
  state.configurations = [{ index: snapshot.index, configuration: snapshot.configuration }];
  refreshPeers(state);
}
