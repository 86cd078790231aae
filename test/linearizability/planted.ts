/**
 * Violations planted into a legal history of one key: the answers of a broken cluster. A checker that has never failed
 * proves nothing.
 */
import { must } from '../../src/base/errors/assert.ts';
import type { History, HistoryOperation, SequentialModel } from './history.ts';

export type Defect = 'staleRead' | 'lostWrite' | 'doubledWrite' | 'lyingIndex';

type Placed<Call> = HistoryOperation<Call> & { readonly index: number };

/** Null if the history has no place where the defect must be noticed. */
export function plant<Call, State>(
  defect: Defect,
  history: History<Call>,
  model: SequentialModel<Call, State>,
  start: State,
): History<Call> | null {
  return defect === 'lyingIndex' ? plantLyingIndex(history, model) : new Planter(history, model, start).plant(defect);
}

function inLogOrder<Call>(history: History<Call>, model: SequentialModel<Call, unknown>): Placed<Call>[] {
  const rank = ({ call }: Placed<Call>): number => (model.isWrite(call) ? 0 : 1);
  return history
    .filter((operation): operation is Placed<Call> => operation.index !== null)
    .sort((a, b) => a.index - b.index || rank(a) - rank(b) || a.invokedNs - b.invokedNs);
}

/**
 * Swaps the indexes of two writes, one of which had returned before the other began. Only the certificate check looks
 * at indexes.
 */
function plantLyingIndex<Call>(history: History<Call>, model: SequentialModel<Call, unknown>): History<Call> | null {
  const writes = inLogOrder(history, model).filter(({ call }) => model.isWrite(call));
  for (const [place, first] of writes.entries()) {
    const second = writes[place + 1];
    if (second === undefined || second.invokedNs < first.returnedNs) continue;
    return history.map((operation) => {
      if (operation === first) return { ...first, index: second.index };
      return operation === second ? { ...second, index: first.index } : operation;
    });
  }
  return null;
}

class Planter<Call, State> {
  readonly #history: History<Call>;
  readonly #model: SequentialModel<Call, State>;
  readonly #order: readonly Placed<Call>[];
  readonly #start: State;

  constructor(history: History<Call>, model: SequentialModel<Call, State>, start: State) {
    this.#history = history;
    this.#model = model;
    this.#order = inLogOrder(history, model);
    this.#start = start;
  }

  /**
   * Looks for a write and a later read whose answer shows the defect. A doubled write also needs the next write, which
   * must begin after the first one returned. No other write may overlap these operations.
   */
  plant(defect: 'staleRead' | 'lostWrite' | 'doubledWrite'): History<Call> | null {
    let before = this.#start;
    for (const [place, write] of this.#order.entries()) {
      const after = this.#after(before, write);
      if (after !== before) {
        const last = defect === 'doubledWrite' ? this.#nextWrite(place) : place;
        const broken =
          last === null ? null : this.#brokenState(defect, before, [write, must(this.#order[last], 'found')]);
        const read = last === null || broken === null ? null : this.#tellingRead(write, last, broken);
        if (read !== null && broken !== null) return this.#rewrite(defect, read, broken, write.index - 1);
      }
      before = after;
    }
    return null;
  }

  #after(state: State, { call }: Placed<Call>): State {
    return this.#model.step(state, call).state;
  }

  #nextWrite(place: number): number | null {
    const next = this.#order.findIndex(({ call }, at) => at > place && this.#model.isWrite(call));
    return next < 0 ? null : next;
  }

  /** The state of the key after the defect; null if the defect would change nothing. */
  #brokenState(
    defect: 'staleRead' | 'lostWrite' | 'doubledWrite',
    before: State,
    [write, next]: readonly [Placed<Call>, Placed<Call>],
  ): State | null {
    if (defect !== 'doubledWrite') return before;
    if (next.invokedNs <= write.returnedNs) return null;
    const right = this.#after(this.#after(before, write), next);
    const broken = this.#after(right, write);
    return broken === right ? null : broken;
  }

  #tellingRead(write: Placed<Call>, lastPlace: number, broken: State): number | null {
    const last = must(this.#order[lastPlace], 'found');
    for (let place = lastPlace + 1; place < this.#order.length; place += 1) {
      const read = must(this.#order[place], 'within the list');
      if (this.#model.isWrite(read.call)) return null;
      if (read.invokedNs <= last.returnedNs) continue;
      const { answer } = this.#model.step(broken, read.call);
      const differs = !this.#model.sameAnswer(answer, must(read.answer, 'placed'));
      if (differs && this.#isQuiet([write, last, read])) return place;
    }
    return null;
  }

  /** Whether there is no other write from the first of these operations to the last. */
  #isQuiet(operations: readonly Placed<Call>[]): boolean {
    const from = Math.min(...operations.map(({ invokedNs }) => invokedNs));
    const to = Math.max(...operations.map(({ returnedNs }) => returnedNs));
    return this.#history.every((operation) => {
      if (!this.#model.isWrite(operation.call) || operations.some((known) => known === operation)) return true;
      return operation.returnedNs < from || operation.invokedNs > to;
    });
  }

  /** Only one read is stale, while the other defects affect all later answers. */
  #rewrite(defect: Defect, place: number, broken: State, staleIndex: number): History<Call> {
    const rewritten = new Map<HistoryOperation<Call>, HistoryOperation<Call>>();
    let state = broken;
    for (const operation of this.#order.slice(place)) {
      const { state: after, answer } = this.#model.step(state, operation.call);
      state = after;
      const index = defect === 'staleRead' ? staleIndex : 'code' in answer ? null : operation.index;
      rewritten.set(operation, { ...operation, answer, index });
      if (defect === 'staleRead') break;
    }
    return this.#history.map((operation) => rewritten.get(operation) ?? operation);
  }
}
