/** Checks that no read waits without a reason, at a node or at its store, and that none can get another's response. */
import { lastLogIndex } from '../../consensus/raft/log.ts';
import type { RaftState } from '../../consensus/raft/state.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { demand } from './violation.ts';

/** After a turn, each open read is in the core, or waits for a commit of this leader. */
export function checkHeldReads({ member, watch }: SimulatedNode, state: RaftState): void {
  if (watch.openReads === 0) return;
  const { reads, forwarded, role, commitIndex, log } = state;
  const atLeader = [...(reads.running?.reads ?? []), ...reads.waiting].filter(({ from }) => from === null);
  const inCore = atLeader.length + forwarded.waiting.length + forwarded.asked.flatMap(({ ids }) => ids).length;
  demand(
    watch.openReads === inCore || (role === 'leader' && commitIndex < lastLogIndex(log)),
    'bounded delay',
    () => `node ${member.id} holds ${watch.openReads - inCore} reads as a ${role}, with no commit to wait for`,
  );
}

/** `waiting`: the index of each read that the store has not answered, by its id. */
export function checkWaitingReads({ member, machine }: SimulatedNode, waiting: ReadonlyMap<number, number>): void {
  for (const [id, index] of waiting) {
    demand(
      index > machine.appliedIndex,
      'bounded delay',
      () => `the store of node ${member.id} has applied ${machine.appliedIndex}, but read ${id} waits for ${index}`,
    );
  }
}

/** The leader's response to an earlier instance would confirm a later read with a stale index. */
export function checkReadId({ member, instanceId, readIds }: SimulatedNode, id: number): void {
  demand(
    (readIds.get(id) ?? instanceId) === instanceId,
    'linearizable read',
    () => `node ${member.id} uses the read id ${id} of an earlier instance again`,
  );
  readIds.set(id, instanceId);
}
