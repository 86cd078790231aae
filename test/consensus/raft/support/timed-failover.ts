/** Kills the leader of a few cores, and runs their election on a virtual clock, with real timer ranges and delays. */
import type { Input } from '../../../../src/consensus/raft/messages.ts';
import { timerDelayMs } from '../../../../src/consensus/raft/timers.ts';
import { createRandom } from '../../../../src/base/random/random.ts';
import { createNetwork, elect, isolate, memberOf, propose, settle, stateOf, turn } from './network.ts';

export interface Failover {
  readonly nodes: number;
  readonly leader: number;
  readonly electionTimeoutMs: number;
  /** `Infinity`: the direction is cut. */
  readonly delayMs: (from: number, to: number) => number;
  /** The followers that lack the leader's last entry. */
  readonly behind?: readonly number[];
}

interface Due {
  readonly at: number;
  readonly id: number;
  readonly input: Input;
}

/** Returns when a new leader was elected, and after how many terms. */
export function failOver(failover: Failover, seed: number): { tookMs: number; terms: number } {
  const { nodes, leader, electionTimeoutMs, delayMs, behind = [] } = failover;
  const ids = Array.from({ length: nodes }, (_, position) => position + 1);
  const network = createNetwork(ids);
  elect(network, leader);
  isolate(network, ...behind);
  propose(network, leader, 'last');
  settle(network);
  const random = createRandom(seed);
  const durations = { electionTimeoutMs, heartbeatIntervalMs: 100 };
  let pending = ids
    .filter((id) => id !== leader)
    .map((id): Due => ({ at: 0, id, input: { kind: 'peerDown', member: memberOf(leader) } }));
  for (;;) {
    const due = pending.sort((one, other) => one.at - other.at).shift();
    if (due === undefined || due.at > 20 * electionTimeoutMs) return { tookMs: Infinity, terms: Infinity };
    const { at, id } = due;
    for (const effect of turn(network, id, due.input)) {
      for (const command of effect.kind === 'timers' ? effect.timers : []) {
        const { timer } = command;
        pending = pending.filter(
          ({ input, ...each }) => each.id !== id || !('timer' in input) || input.timer !== timer,
        );
        if (command.action === 'start')
          pending.push({ at: at + timerDelayMs(command, durations, random), id, input: { kind: 'timer', timer } });
      }
    }
    for (const message of network.queue.splice(0).filter(({ to }) => to.id !== leader))
      pending.push({ at: at + delayMs(id, message.to.id), id: message.to.id, input: { kind: 'message', message } });
    const { role, term } = stateOf(network, id);
    if (role === 'leader') return { tookMs: at, terms: term - 1 };
  }
}
