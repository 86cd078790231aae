/**
 * A commit needs only a majority. So a busy leader sends at once only to the followers that are furthest ahead and
 * complete that majority. The others get their messages together, a few milliseconds later, and then wake and sync once
 * for many writes. To Raft this is a slow network. A follower that stalls is overtaken, and so loses its place.
 */
import { lastIndexOf } from '../raft/entries.ts';
import type { AppendEntries, RaftMessage } from '../raft/messages.ts';
import type { Progress } from '../raft/progress.ts';
import { LinkLimits } from './limits.ts';
import { estimateBytes } from './packing.ts';

type Follower = Pick<Progress, 'member' | 'voter' | 'connected' | 'state' | 'matchIndex' | 'ackedRound'>;

export class SpareFollowers {
  /** False while a fault is injected, since a drill must see the timing that it has asked for. */
  isAllowed = true;
  readonly #busyAfterTurns: number;
  #held: RaftMessage[] = [];
  #heldBytes = 0;
  #busyTurns = 0;
  #lastAt = Number.NEGATIVE_INFINITY;

  constructor(busyAfterTurns: number = LinkLimits.busyAfterTurns) {
    this.#busyAfterTurns = busyAfterTurns;
  }

  get isHolding(): boolean {
    return this.#held.length > 0;
  }

  /** Returns what must leave now. Messages to one node keep their order. `followers`: none unless this node leads. */
  pass(messages: readonly RaftMessage[], followers: readonly Follower[], now: number): readonly RaftMessage[] {
    this.#busyTurns = now - this.#lastAt < LinkLimits.spareDelayMs ? this.#busyTurns + 1 : 0;
    this.#lastAt = now;
    const spare = this.isAllowed && this.#busyTurns >= this.#busyAfterTurns ? spareAmong(followers) : [];
    const isSpare = ({ to }: RaftMessage): boolean => spare.includes(to.id);
    const mayWait = ({ kind }: RaftMessage): boolean => kind === 'appendEntries' || kind === 'heartbeat';
    const staysHeld =
      this.#heldBytes < LinkLimits.maxSpareBytes &&
      this.#held.every(isSpare) &&
      messages.every((message) => mayWait(message) || !isSpare(message));
    if (!staysHeld) return [...this.release(), ...messages];
    for (const message of messages) if (isSpare(message)) this.#hold(message);
    return messages.filter((message) => !isSpare(message));
  }

  /** Call it at most `spareDelayMs` after `isHolding` became true. */
  release(): readonly RaftMessage[] {
    this.#heldBytes = 0;
    return this.#held.splice(0);
  }

  #hold(message: RaftMessage): void {
    this.#heldBytes += estimateBytes(message);
    const position = this.#held.findLastIndex(({ to }) => to.id === message.to.id);
    const last = this.#held[position];
    if (last?.kind === 'appendEntries' && message.kind === 'appendEntries' && continues(message, last)) {
      this.#held[position] = { ...last, runs: [...last.runs, ...message.runs], commitIndex: message.commitIndex };
    } else this.#held.push(message);
  }
}

/** The ids of the followers that the next commit does not need. */
function spareAmong(followers: readonly Follower[]): number[] {
  const voters = followers.filter(({ voter }) => voter);
  return voters
    .filter(({ connected, state }) => connected && state === 'replicate')
    .sort((one, other) => other.matchIndex - one.matchIndex || other.ackedRound - one.ackedRound)
    .slice(Math.ceil(voters.length / 2))
    .map(({ member }) => member.id);
}

function continues(append: AppendEntries, earlier: AppendEntries): boolean {
  const run = earlier.runs.at(-1);
  const isSameInstance = append.term === earlier.term && append.to.incarnation === earlier.to.incarnation;
  return isSameInstance && run !== undefined && append.previousIndex === lastIndexOf(run);
}
