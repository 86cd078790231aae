/** Caches the results for pairs of subschemas, breaks the cycles of recursive schemas, and limits the work. */
import { Undecidable } from '../format.ts';
import { MAX_COMPARISON_DEPTH, MAX_COMPARISONS } from '../limits.ts';

/** A value for each pair. */
export class PairMap<Part, Value> {
  readonly #rows = new Map<Part, Map<Part, Value | undefined>>();

  get(first: Part, second: Part): Value | undefined {
    return this.#rows.get(first)?.get(second);
  }

  set(first: Part, second: Part, value: Value | undefined): void {
    this.#rows.getOrInsertComputed(first, () => new Map<Part, Value | undefined>()).set(second, value);
  }
}

export class Verdicts<Part, Verdict> {
  readonly #results = new PairMap<Part, Verdict>();
  /** The pairs that count as passed, in the order in which their comparisons began. */
  readonly #assumed: [Part, Part][] = [];
  readonly #passed: Verdict;
  #steps = 0;
  #depth = 0;

  constructor(passed: Verdict) {
    this.#passed = passed;
  }

  /** Counts steps of work, and throws `Undecidable` after too many. */
  spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps > MAX_COMPARISONS)
      throw new Undecidable(`the schemas need more than ${MAX_COMPARISONS} comparisons`);
  }

  /**
   * A pair counts as passed while it is compared. If it then fails, the pairs that passed in the meantime may have
   * relied on it, so they are forgotten.
   */
  check(writer: Part, reader: Part, compare: () => Verdict): Verdict {
    this.spend(1);
    const known = this.#results.get(writer, reader);
    if (known !== undefined) return known;
    if (this.#depth >= MAX_COMPARISON_DEPTH)
      throw new Undecidable(`a change is more than ${MAX_COMPARISON_DEPTH} levels deep`);
    const position = this.#assumed.push([writer, reader]) - 1;
    this.#results.set(writer, reader, this.#passed);
    this.#depth += 1;
    const verdict = compare();
    this.#depth -= 1;
    if (verdict !== this.#passed)
      for (const pair of this.#assumed.splice(position)) this.#results.set(...pair, undefined);
    this.#results.set(writer, reader, verdict);
    return verdict;
  }
}
