/**
 * Decides whether a reader accepts every value that a writer accepts. This file takes `allOf`, `anyOf` and `oneOf` apart
 * and follows references, and `compareValues` does the rest.
 */
import { Undecidable, type Incompatibility } from '../format.js';
import { MAX_COMPARISON_DEPTH, MAX_COMPARISONS, MAX_FINDINGS } from '../limits.js';
import { compareValues } from './compare-values.js';
import { finding, ifIncompatible, isCertain, undecided, type Comparer, type Findings } from './findings.js';
import { acceptsAll, acceptsNothing, unwrap, type Rule } from './rule.js';
import { PairMap, Sameness } from './sameness.js';

export function findIncompatibilities(reader: Rule, writer: Rule): Incompatibility[] {
  const findings = new Comparison().compare(writer, reader);
  const [first] = findings;
  // One certain finding answers the question, whatever else is unknown.
  if (first === undefined || findings.some(isCertain)) return findings.filter(isCertain);
  throw new Undecidable(first.description);
}

class Comparison implements Comparer {
  readonly #results = new PairMap<Findings>();
  /** The pairs that count as compatible, in the order in which their comparisons began. */
  readonly #assumed: [Rule, Rule][] = [];
  readonly #sameness = new Sameness(() => this.spend(1));
  #steps = 0;
  #depth = 0;

  spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps > MAX_COMPARISONS)
      throw new Undecidable(`the schemas need more than ${MAX_COMPARISONS} comparisons`);
  }

  isSame(writer: Rule, reader: Rule): boolean {
    return this.#sameness.isSame(writer, reader);
  }

  /**
   * A pair counts as compatible while it is compared, which ends the circles of recursive schemas. If it is not, the
   * pairs that passed in the meantime may have relied on it, so they are forgotten.
   */
  compare(wrappedWriter: Rule, wrappedReader: Rule): Findings {
    this.spend(1);
    const [writer, reader] = [unwrap(wrappedWriter), unwrap(wrappedReader)];
    const known = this.#results.get(writer, reader);
    if (known !== undefined) return known;
    if (acceptsAll(reader) || acceptsNothing(writer) || this.isSame(writer, reader)) return [];
    if (this.#depth >= MAX_COMPARISON_DEPTH)
      throw new Undecidable(`a change is more than ${MAX_COMPARISON_DEPTH} levels deep`);
    const position = this.#assumed.push([writer, reader]) - 1;
    this.#results.set(writer, reader, []);
    this.#depth += 1;
    const all = [...new Set(this.#takeApart(writer, reader))];
    this.#depth -= 1;
    const findings = (all.some(isCertain) ? all.filter(isCertain) : all).slice(0, MAX_FINDINGS);
    if (findings.length > 0) for (const pair of this.#assumed.splice(position)) this.#results.set(...pair, undefined);
    this.#results.set(writer, reader, findings);
    return findings;
  }

  #takeApart(writer: Rule, reader: Rule): Findings {
    if (hasUnevaluated(reader)) return undecided(reader, UNEVALUATED);
    if (reader.allOf !== undefined) return this.#compareWithAll(writer, reader, reader.allOf);
    const branches = branchesOf(writer) ?? (branchesOf(reader) && splitTypes(writer));
    if (branches !== undefined) return this.#compareBranches(branches, writer, reader);
    // It is enough that one part of the writer fits, or that one branch of the reader does.
    const attempts = [
      ...(branchesOf(reader) ?? []).map((branch): [Rule, Rule] => [writer, branch]),
      ...(writer.allOf ?? []).map((part): [Rule, Rule] => [part, reader]),
    ];
    const findings = this.#tryEach(attempts) ?? compareValues({ writer, reader, comparer: this });
    return hasUnevaluated(writer) ? ifIncompatible(findings, () => undecided(reader, UNEVALUATED)) : findings;
  }

  #compareWithAll(writer: Rule, reader: Rule, parts: readonly Rule[]): Findings {
    const findings = parts.flatMap((part, index) =>
      this.#fitsAt(writer.allOf?.[index], part) ? [] : this.compare(writer, part),
    );
    if (writer.allOf === undefined) return findings;
    const errorType = parts.length > writer.allOf.length ? 'PRODUCT_TYPE_EXTENDED' : 'COMBINED_TYPE_SUBSCHEMAS_CHANGED';
    const text = 'the reader combines schemas that demand more than those of the writer';
    return ifIncompatible(findings, () => [...finding(errorType, reader, text), ...findings]);
  }

  #compareBranches(branches: readonly Rule[], writer: Rule, reader: Rule): Findings {
    if (writer.anyOf !== undefined && reader.oneOf !== undefined) {
      return finding('COMBINED_TYPE_CHANGED', reader, "the reader has oneOf in the place of the writer's anyOf");
    }
    const choices = branchesOf(reader);
    const findings = branches.flatMap((branch, index) =>
      this.#fitsAt(branch, choices?.[index]) ? [] : this.compare(branch, reader),
    );
    if (choices === undefined) return findings;
    const errorType = choices.length < branches.length ? 'SUM_TYPE_NARROWED' : 'COMBINED_TYPE_SUBSCHEMAS_CHANGED';
    const text = "an alternative of the writer fits none of the reader's";
    return ifIncompatible(findings, () => [
      ...finding(errorType, reader, text),
      ...findings.filter((one) => !isMismatch(one)),
    ]);
  }

  /** Members of lists mostly keep their places. Trying those first saves comparing each with each. */
  #fitsAt(writer: Rule | undefined, reader: Rule | undefined): boolean {
    return writer !== undefined && reader !== undefined && this.compare(writer, reader).length === 0;
  }

  /** Returns no finding if one attempt passes, and otherwise the findings of the attempt that came closest. */
  #tryEach(attempts: readonly [Rule, Rule][]): Findings | undefined {
    let closest: Findings | undefined;
    for (const attempt of attempts) {
      const findings = this.compare(...attempt);
      if (findings.length === 0) return findings;
      if (closest === undefined || distanceOf(findings) < distanceOf(closest)) closest = findings;
    }
    return closest;
  }
}

const UNEVALUATED = 'unevaluatedProperties or unevaluatedItems beside other subschemas';

function hasUnevaluated(rule: Rule): boolean {
  return (rule.unevaluatedProperties ?? rule.unevaluatedItems) !== undefined;
}

/** As in Confluent, `oneOf` counts as `anyOf`: it is not checked that a value fits only one branch of the reader. */
function branchesOf(rule: Rule): readonly Rule[] | undefined {
  return rule.anyOf ?? rule.oneOf;
}

const splits = new WeakMap<Rule, readonly Rule[]>();

/** A rule with several types has one branch for each. They are kept, so that a circle meets the same pair again. */
function splitTypes(rule: Rule): readonly Rule[] | undefined {
  if (rule.type === undefined || rule.type.length === 1) return undefined;
  const branches = splits.get(rule) ?? rule.type.map((type) => ({ ...rule, type: [type] }));
  splits.set(rule, branches);
  return branches;
}

function isMismatch({ errorType }: Incompatibility): boolean {
  return errorType === 'TYPE_CHANGED';
}

function distanceOf(findings: Findings): number {
  return findings.some(isCertain) ? findings.length + (findings.some(isMismatch) ? MAX_FINDINGS : 0) : 0;
}
