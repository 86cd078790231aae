/**
 * After a change of leader, the host resends its unanswered writes, so each can be in the log twice. The duplicate
 * comes after the replica's whole backlog. To save that wait, the new leader returns the result of the original entry.
 */
import type { Result, WriteIdentity } from '../state-machine/envelope.ts';
import type { ReplicatedState } from '../state-machine/exactly-once.ts';

export class ResentWrites {
  readonly #state: Pick<ReplicatedState, 'keptResult'>;
  /** By session: the highest sequence that was sent again and is not applied yet. */
  readonly #awaited = new Map<string, number>();

  constructor(state: Pick<ReplicatedState, 'keptResult'>) {
    this.#state = state;
  }

  get isAwaiting(): boolean {
    return this.#awaited.size > 0;
  }

  /** `writes` are in call order. Returns the results of those that are applied already. */
  add(writes: readonly WriteIdentity[]): Result[] {
    const kept: Result[] = [];
    for (const write of writes) {
      const result = this.#state.keptResult(write);
      if (result === undefined) this.#awaited.set(write.session, write.sequence);
      else kept.push(result);
    }
    return kept;
  }

  /** Picks the awaited ones from the results of a former leader's entries. */
  among(results: readonly Result[]): Result[] {
    if (!this.isAwaiting) return [];
    return results.filter(({ session, sequence }) => sequence <= (this.#awaited.get(session) ?? -1));
  }

  /** Call this at an entry of the node's own term, which follows those of all earlier leaders. */
  clear(): void {
    if (this.isAwaiting) this.#awaited.clear();
  }
}
