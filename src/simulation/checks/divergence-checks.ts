/** Shows the `Lineage` what one incarnation of a store acknowledges, saves and serves. */
import type { StoreToHost } from '../../consensus/ports/messages.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { Lineage } from './lineage.ts';

export class DivergenceChecks {
  isDiverged = false;
  readonly #lineage: Lineage;
  readonly #node: SimulatedNode;
  #capturedState = 0;

  constructor(lineage: Lineage, node: SimulatedNode) {
    this.#lineage = lineage;
    this.#node = node;
  }

  captured(): void {
    this.#capturedState = this.#state;
  }

  snapshotKept(): void {
    this.#lineage.noteSnapshot(this.#node.member.id, this.#capturedState);
  }

  posted(message: StoreToHost): void {
    const { id } = this.#node.member;
    if (message.kind === 'readAnswers') this.#lineage.noteRead(id, this.#state, message.index);
    else if (message.kind === 'answers') {
      const results = message.runs.flatMap((run) => run.results);
      for (const state of results) if (typeof state === 'number') this.#lineage.noteResult(id, state);
    } else if (message.kind === 'divergence') {
      this.isDiverged = message.difference !== null;
      if (message.difference !== null) this.#lineage.checkVerdict(id, message.difference.index);
    }
  }

  get #state(): number {
    return this.#node.machine.inner.hosted.dump() as number;
  }
}
