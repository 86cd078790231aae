/**
 * Checks replicas that may differ. Each state is a point in a tree, whose parent is the state before its entry. Every
 * acknowledged result, saved snapshot and linearizable read must lie on one path.
 */
import { must } from '../../base/errors/assert.ts';
import { demand } from './violation.ts';

interface State {
  readonly index: number;
  readonly parent: number;
}

export const EMPTY_STATE = 0;

export class Lineage {
  /** By their numbers. */
  readonly #states: State[] = [{ index: 0, parent: EMPTY_STATE }];
  readonly #numbers = new Map<string, number>();
  /** The state at each log index that is settled for good. */
  readonly #path = new Map<number, number>([[0, EMPTY_STATE]]);
  #firstForkIndex = Number.POSITIVE_INFINITY;

  /** The state after an entry. A correct run has the variant 0. */
  next(parent: number, index: number, variant: number): number {
    const key = `${parent} ${index} ${variant}`;
    if (variant !== 0) this.#firstForkIndex = Math.min(this.#firstForkIndex, index);
    return this.#numbers.getOrInsertComputed(key, () => this.#states.push({ index, parent }) - 1);
  }

  noteResult(node: number, state: number): void {
    this.#settle(state, `node ${node} acknowledges`);
  }

  noteSnapshot(node: number, state: number): void {
    this.#settle(state, `node ${node} saves`);
  }

  /** `index`: the applied index at which the read was evaluated. `state` may be a later one. */
  noteRead(node: number, state: number, index = Number.POSITIVE_INFINITY): void {
    let seen = state;
    while (this.#stateOf(seen).index > index) seen = this.#stateOf(seen).parent;
    this.#settle(seen, `node ${node} serves`);
  }

  checkVerdict(node: number, index: number): void {
    demand(
      index >= this.#firstForkIndex,
      'equal answers',
      () => `node ${node} counts as diverged at ${index}, although all runs were equal so far`,
    );
  }

  #settle(state: number, action: string): void {
    for (let each = state; this.#path.get(this.#stateOf(each).index) !== each; each = this.#stateOf(each).parent) {
      const { index } = this.#stateOf(each);
      demand(
        !this.#path.has(index),
        'equal answers',
        () => `${action} a state that differs at ${index} from one that was acknowledged, saved or read`,
      );
      this.#path.set(index, each);
    }
  }

  #stateOf(number: number): State {
    return must(this.#states[number], 'a known state');
  }
}
