/**
 * Checks that a node's policies delay nothing beyond their limits. The checks of liveness would miss that, since the
 * next heartbeat or write usually releases whatever was forgotten.
 */
import { lastIndexOf } from '../../consensus/raft/entries.ts';
import { lastLogIndex } from '../../consensus/raft/log.ts';
import type { AppendEntries } from '../../consensus/raft/messages.ts';
import type { RaftState } from '../../consensus/raft/state.ts';
import { LinkLimits } from '../../consensus/transport/limits.ts';
import { later } from '../inputs.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { World } from '../world.ts';
import { demand } from './violation.ts';

const CLOCK_TICK_MS = 1;

interface Delay {
  readonly subject: string;
  readonly limitMs: number;
  readonly hasEnded: () => boolean;
}

export function noteSent({ watch }: SimulatedNode, { to, runs }: AppendEntries): void {
  for (const run of runs) watch.sent.set(to.id, Math.max(watch.sent.get(to.id) ?? 0, lastIndexOf(run)));
}

/** After a turn, compares what the core has released with what has left the node. */
export function watchDelays(world: World, node: SimulatedNode, state: RaftState): void {
  const { watch } = node;
  const {
    term,
    applying: { handedIndex },
  } = state;
  if (handedIndex > Math.max(watch.postedIndex, state.snapshot.index)) {
    watchDelay(world, node, {
      subject: 'committed entries for its store',
      limitMs: world.plan.policies.collectMs,
      hasEnded: () => watch.postedIndex >= handedIndex,
    });
  }
  if (state.role !== 'leader') return;
  for (const { member, nextIndex, matchIndex, state: progress } of state.peers) {
    if (progress !== 'replicate' || nextIndex - 1 <= Math.max(matchIndex, watch.sent.get(member.id) ?? 0)) continue;
    watchDelay(world, node, {
      subject: `entries for node ${member.id}`,
      limitMs: LinkLimits.spareDelayMs,
      hasEnded: () => state.term !== term || (watch.sent.get(member.id) ?? 0) >= nextIndex - 1,
    });
  }
}

/** A leader that stayed quiesced after a write would repeat a lost append only with its next slow heartbeat. */
export function checkAwake({ plan }: World, { member, watch }: SimulatedNode, { role, log }: RaftState): void {
  const hasAppended = role === 'leader' && lastLogIndex(log) > watch.lastLogIndex;
  watch.lastLogIndex = lastLogIndex(log);
  demand(
    !hasAppended || watch.heartbeatMs <= plan.heartbeatIntervalMs,
    'quiescence',
    () => `node ${member.id} stays quiesced after a write`,
  );
}

/** Call it when the node receives a deferrable proposal. */
export function watchDeferred(world: World, node: SimulatedNode, state: RaftState, admission: number): void {
  const index = lastLogIndex(state.log);
  watchDelay(world, node, {
    subject: 'a deferred proposal',
    limitMs: world.plan.policies.deferMs,
    hasEnded: () => state.admission !== admission || lastLogIndex(state.log) > index,
  });
}

/** Watches one delay for each subject at a time. A node is excused while it is blocked, or if its clock has jumped. */
function watchDelay(world: World, node: SimulatedNode, { subject, limitMs, hasEnded }: Delay): void {
  const { delayed } = node.watch;
  if (delayed.has(subject)) return;
  delayed.add(subject);
  later(world, node, limitMs * node.clockRate + CLOCK_TICK_MS, () => {
    delayed.delete(subject);
    if (node.isBusy || node.paused || node.watch.hasClockJumpedBack) return;
    demand(hasEnded(), 'bounded delay', () => `node ${node.member.id} holds ${subject} for over ${limitMs} ms`);
  });
}
