/** Node 1 of three voters, driven by hand. The test plays its peers, its store and its timers. */
import { defaultRaftLimits } from '../../../src/consensus/raft/limits.ts';
import type { Input, Member, RaftMessage } from '../../../src/consensus/raft/messages.ts';
import type { NodeEffect, NodeTimer } from '../../../src/consensus/node/effects.ts';
import { DEFAULT_POLICIES } from '../../../src/consensus/node/policies.ts';
import { RaftNode, type RaftNodeOptions } from '../../../src/consensus/node/raft-node.ts';
import { createRandom } from '../../../src/base/random/random.ts';

type Unaddressed<Message> = Message extends RaftMessage ? Omit<Message, 'from' | 'to'> : never;

export const member = (id: number): Member => ({ id, incarnation: 'a' });

export class DrivenNode {
  readonly node: RaftNode;

  constructor(options: Partial<RaftNodeOptions> = {}) {
    const base = { index: 0, term: 0 };
    const configuration = { voters: [1, 2, 3].map(member), learners: [] };
    this.node = new RaftNode({
      self: member(1),
      instanceId: 1,
      stored: { term: 0, vote: null, snapshot: { ...base, configuration }, base, entries: [] },
      limits: defaultRaftLimits,
      durations: { electionTimeoutMs: 300, heartbeatIntervalMs: 100 },
      policies: DEFAULT_POLICIES,
      random: createRandom(1),
      isTracing: false,
      ...options,
    });
    this.input({ kind: 'pull', bytes: 1 << 20, appliedIndex: 0 });
    for (const id of [2, 3]) this.input({ kind: 'peerUp', member: member(id) });
  }

  /** Returns the effects of the last call, and of the turn that it needs. */
  run(): NodeEffect[] {
    const effects: NodeEffect[] = [];
    for (;;) {
      const effect = this.node.nextEffect(0);
      if (effect !== null) effects.push(effect);
      else if (this.node.needsTurn) this.node.beginTurn();
      else return effects;
    }
  }

  input(input: Input): NodeEffect[] {
    this.node.receive(input);
    return this.run();
  }

  from(id: number, message: Unaddressed<RaftMessage>): NodeEffect[] {
    return this.input({ kind: 'message', message: { ...message, from: member(id), to: member(1) } });
  }

  fire(timer: NodeTimer): NodeEffect[] {
    this.node.timerFired(timer);
    return this.run();
  }

  /** Wins term 1, and commits its first entry. */
  lead(): this {
    this.input({ kind: 'campaign' });
    this.from(2, { kind: 'preVoteResponse', term: 1, granted: true });
    this.from(2, { kind: 'voteResponse', term: 1, granted: true });
    this.acknowledge(1);
    return this;
  }

  acknowledge(index: number): NodeEffect[] {
    return this.from(2, { kind: 'appendResponse', term: 1, success: true, index, hintIndex: 0, hintTerm: 0 });
  }
}
