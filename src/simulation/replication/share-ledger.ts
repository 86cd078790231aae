/**
 * What the members of a share group have seen of one partition. They do not know when the leader has acted, only that
 * it was between their request and its response, so each check uses the bound that favours the leader.
 */
import type { Range } from '../../kafka/broker/share/deliveries.ts';
import { demand } from '../checks/violation.ts';

/** One request. The epochs are those that its broker knew when it was sent, and when the response arrived. */
export interface Exchange {
  readonly sentAtMs: number;
  readonly arrivedAtMs: number;
  readonly firstEpoch: number;
  readonly lastEpoch: number;
}

interface Lock {
  readonly memberId: string;
  readonly epoch: number;
  readonly untilMs: number;
}

export class ShareLedger {
  readonly #name: string;
  readonly #lockMs: number;
  /** By offset. */
  readonly #locks = new Map<number, Lock[]>();
  readonly #confirmed = new Map<number, Exchange>();
  /** Offsets for which a member has sent an acceptance or a rejection, whatever became of it. */
  readonly #finished = new Set<number>();

  constructor(name: string, lockMs: number) {
    this.#name = name;
    this.#lockMs = lockMs;
  }

  deliver(memberId: string, range: Range, { sentAtMs, arrivedAtMs, firstEpoch, lastEpoch }: Exchange): void {
    const lock = { memberId, epoch: firstEpoch, untilMs: sentAtMs + this.#lockMs };
    for (const offset of offsetsIn(range)) {
      const confirmed = this.#confirmed.get(offset);
      // A leader that does not know of its successor yet cannot know what the successor has confirmed.
      demand(
        confirmed === undefined || sentAtMs <= confirmed.arrivedAtMs || firstEpoch < confirmed.lastEpoch,
        'accepted message stays accepted',
        () => `${this.#name}: offset ${offset} comes again under epoch ${firstEpoch}`,
      );
      if (firstEpoch !== lastEpoch || lock.untilMs <= arrivedAtMs) continue;
      const locks = (this.#locks.get(offset) ?? []).filter(({ untilMs }) => untilMs > arrivedAtMs);
      const other = locks.find(({ epoch }) => epoch === firstEpoch);
      demand(
        other === undefined,
        'one holder of a message',
        () => `${this.#name}: ${memberId} gets offset ${offset}, which ${other?.memberId ?? ''} holds`,
      );
      this.#locks.set(offset, [...locks, lock]);
    }
  }

  /** Records that the member has sent an acknowledgement that may end its locks. */
  giveUp(memberId: string, range: Range, isFinished: boolean): void {
    for (const offset of offsetsIn(range)) {
      const others = this.#locks.get(offset)?.filter((lock) => lock.memberId !== memberId);
      this.#locks.set(offset, others ?? []);
      if (isFinished) this.#finished.add(offset);
    }
  }

  close(memberId: string): void {
    for (const firstOffset of this.#locks.keys())
      this.giveUp(memberId, { firstOffset, lastOffset: firstOffset }, false);
  }

  confirm(range: Range, exchange: Exchange): void {
    for (const offset of offsetsIn(range)) if (!this.#confirmed.has(offset)) this.#confirmed.set(offset, exchange);
  }

  /** Call this for a message that the group's start offset has passed. */
  checkFinished(offset: number): void {
    const describe = (): string => `${this.#name}: no member has accepted or rejected offset ${offset}`;
    demand(this.#finished.has(offset), 'shared message is not lost', describe);
  }
}

function offsetsIn({ firstOffset, lastOffset }: Range): number[] {
  return Array.from({ length: lastOffset - firstOffset + 1 }, (_, position) => firstOffset + position);
}
