/**
 * The loop of a turn. It first processes all inputs, and then yields the resulting effects in this order, until there
 * are none left:
 *
 * 1. `send`: messages that do not depend on unsynced data. They go first, so that followers write at the same time as
 *    this node.
 * 2. `persist`: the driver writes and syncs before it resumes, and reports `persisted` to the core.
 * 3. `send`: votes, acknowledgements and all other messages that depend on the data just synced (thesis 3.8).
 * 4. Effects within this node. They are last, since a crash must not undo anything that they have made visible.
 *
 * A driver completes each effect before it resumes. If it stops at one of them, the result is the same as after a
 * crash.
 */
import { sameConfiguration, sameMember } from './configuration.ts';
import { payloadBytes, type EntryRun } from './entries.ts';
import { driveLeader } from './leader.ts';
import { lastLogIndex, sliceLog } from './log.ts';
import type {
  Configuration,
  Input,
  Leadership,
  Persist,
  RaftMessage,
  ReadResponse,
  Ready,
  RequestResponse,
  Role,
  SnapshotRead,
  SnapshotWrite,
  TimerCommand,
} from './messages.ts';
import { currentConfiguration, isVoter } from './peers.ts';
import { requestReadIndex, hasCommittedInTerm } from './read-index.ts';
import type { RaftState } from './state.ts';
import { step } from './step.ts';

export type TurnEffect =
  | { readonly kind: 'send'; readonly messages: readonly RaftMessage[] }
  | { readonly kind: 'persist'; readonly persist: Persist }
  | { readonly kind: 'apply'; readonly runs: readonly EntryRun[] }
  | { readonly kind: 'reads'; readonly reads: readonly ReadResponse[] }
  | { readonly kind: 'answers'; readonly answers: readonly RequestResponse[] }
  | { readonly kind: 'timers'; readonly timers: readonly TimerCommand[] }
  | { readonly kind: 'snapshotReads'; readonly snapshotReads: readonly SnapshotRead[] }
  | { readonly kind: 'snapshotWrites'; readonly snapshotWrites: readonly SnapshotWrite[] }
  | { readonly kind: 'leadership'; readonly leadership: Leadership }
  | { readonly kind: 'configuration'; readonly configuration: Configuration };

/** `stepInput` lets the caller observe the state around each `step`. */
export function* performTurn(
  state: RaftState,
  inputs: readonly Input[],
  stepInput: typeof step = step,
): Generator<TurnEffect, void, void> {
  for (const input of inputs) stepInput(state, input);
  for (let ready = takeReady(state); ready !== null; ready = takeReady(state)) {
    if (ready.sendNow.length > 0) yield { kind: 'send', messages: ready.sendNow };
    if (ready.persist !== null) {
      yield { kind: 'persist', persist: ready.persist };
      step(state, { kind: 'persisted', sequence: ready.persist.sequence });
    }
    if (ready.sendAfterPersist.length > 0) yield { kind: 'send', messages: ready.sendAfterPersist };
    for (const effect of ownEffects(ready)) yield effect;
  }
}

/** Step 4 of the turn: the effects within this node. */
function ownEffects(ready: Ready): TurnEffect[] {
  const effects: TurnEffect[] = [];
  if (ready.apply.length > 0) effects.push({ kind: 'apply', runs: ready.apply });
  if (ready.reads.length > 0) effects.push({ kind: 'reads', reads: ready.reads });
  if (ready.answers.length > 0) effects.push({ kind: 'answers', answers: ready.answers });
  if (ready.timers.length > 0) effects.push({ kind: 'timers', timers: ready.timers });
  if (ready.snapshotReads.length > 0) effects.push({ kind: 'snapshotReads', snapshotReads: ready.snapshotReads });
  if (ready.snapshotWrites.length > 0) effects.push({ kind: 'snapshotWrites', snapshotWrites: ready.snapshotWrites });
  if (ready.leadership !== null) effects.push({ kind: 'leadership', leadership: ready.leadership });
  if (ready.configuration !== null) effects.push({ kind: 'configuration', configuration: ready.configuration });
  return effects;
}

// ------------------------------------------------------------ what has accumulated

/** Null when there is nothing to do, or while a `Persist` is unfinished, since turns do not overlap. */
export function takeReady(state: RaftState): Ready | null {
  if (state.persistence.pending !== null) return null;
  settle(state);
  if (!hasReady(state)) return null;
  const { messages, readAnswers, answers, timers, snapshotReads, snapshotWrites } = state.outputs;
  const sendNow: RaftMessage[] = [];
  const sendAfterPersist: RaftMessage[] = [];
  for (const message of messages) (waitsForSync(state, message) ? sendAfterPersist : sendNow).push(message);
  const ready: Ready = {
    sendNow,
    persist: needsPersist(state) ? takePersist(state) : null,
    sendAfterPersist,
    apply: canApply(state) ? takeApply(state) : [],
    reads: readAnswers,
    answers,
    timers,
    snapshotReads,
    snapshotWrites,
    leadership: hasNewLeadership(state) ? leadershipOf(state) : null,
    configuration: newConfiguration(state),
  };
  state.outputs = {
    messages: [],
    readAnswers: [],
    answers: [],
    timers: [],
    snapshotReads: [],
    snapshotWrites: [],
    leadership: ready.leadership ?? state.outputs.leadership,
    configuration: ready.configuration ?? state.outputs.configuration,
  };
  return ready;
}

/** Does what follows from all inputs of the turn together. */
function settle(state: RaftState): void {
  if (state.role === 'leader') driveLeader(state);
  requestReadIndex(state);
}

function hasReady(state: RaftState): boolean {
  const { outputs } = state;
  return (
    outputs.messages.length > 0 ||
    needsPersist(state) ||
    canApply(state) ||
    outputs.readAnswers.length > 0 ||
    outputs.answers.length > 0 ||
    outputs.timers.length > 0 ||
    outputs.snapshotReads.length > 0 ||
    outputs.snapshotWrites.length > 0 ||
    hasNewLeadership(state) ||
    newConfiguration(state) !== null
  );
}

// ------------------------------------------------------------ stable storage

function hasUnsyncedTerm({ term, vote, persistence }: RaftState): boolean {
  return persistence.term !== term || !sameMember(persistence.vote, vote);
}

/**
 * Whether the message claims something that a crash could undo. A leader's entries need not wait once its term is
 * synced.
 */
function waitsForSync(state: RaftState, message: RaftMessage): boolean {
  switch (message.kind) {
    case 'requestPreVote':
      return false;
    case 'preVoteResponse':
      return !message.granted && hasUnsyncedTerm(state);
    case 'appendResponse':
      return hasUnsyncedTerm(state) || (message.success && message.index > state.persistence.index);
    case 'installSnapshotResponse':
      return hasUnsyncedTerm(state) || (message.installed && message.snapshotIndex > state.persistence.index);
    default:
      return hasUnsyncedTerm(state);
  }
}

function needsPersist(state: RaftState): boolean {
  const { handedIndex, truncateFrom, snapshotUnsaved } = state.persistence;
  const events = handedIndex < lastLogIndex(state.log) || truncateFrom !== null || snapshotUnsaved;
  return events || hasUnsyncedTerm(state);
}

function takePersist(state: RaftState): Persist {
  const { persistence, term, vote, log } = state;
  const last = lastLogIndex(log);
  persistence.sequence += 1;
  const persist: Persist = {
    sequence: persistence.sequence,
    term,
    vote,
    truncateFrom: persistence.truncateFrom,
    entries: sliceLog(log, persistence.handedIndex + 1, last, Number.POSITIVE_INFINITY),
    snapshot: persistence.snapshotUnsaved ? state.snapshot : null,
  };
  persistence.pending = { sequence: persistence.sequence, term, vote, index: last };
  persistence.handedIndex = last;
  persistence.truncateFrom = null;
  persistence.snapshotUnsaved = false;
  return persist;
}

// ------------------------------------------------------------ the state machine

/** The last index that is committed, synced on this node, and not held back by a snapshot being restored. */
function applicableIndex({ commitIndex, persistence, receiving, applying }: RaftState): number {
  return receiving?.restoring === true ? applying.handedIndex : Math.min(commitIndex, persistence.index);
}

function canApply(state: RaftState): boolean {
  return state.applying.creditBytes > 0 && applicableIndex(state) > state.applying.handedIndex;
}

function takeApply(state: RaftState): EntryRun[] {
  const { applying, log } = state;
  const runs = sliceLog(log, applying.handedIndex + 1, applicableIndex(state), applying.creditBytes);
  for (const run of runs) {
    applying.handedIndex += run.count;
    applying.creditBytes -= payloadBytes(run);
  }
  return runs;
}

// ------------------------------------------------------------ what other threads may know

export function leadershipOf(state: RaftState): Leadership {
  return {
    role: roleOf(state),
    term: state.term,
    leader: state.leader?.id ?? null,
    admission: state.admission,
    committedInTerm: hasCommittedInTerm(state),
  };
}

export function roleOf(state: RaftState): Role {
  return state.role === 'follower' && !isVoter(state) ? 'learner' : state.role;
}

/** Compares field by field, since it runs several times a turn and is rarely true. */
function hasNewLeadership(state: RaftState): boolean {
  const reported = state.outputs.leadership;
  return (
    reported?.term !== state.term ||
    reported.leader !== (state.leader?.id ?? null) ||
    reported.admission !== state.admission ||
    reported.role !== roleOf(state) ||
    reported.committedInTerm !== hasCommittedInTerm(state)
  );
}

function newConfiguration(state: RaftState): Configuration | null {
  const now = currentConfiguration(state);
  const reported = state.outputs.configuration;
  return reported !== null && sameConfiguration(reported, now) ? null : now;
}
