/** What the comparison of two rules finds, and what its parts need of each other. */
import type { Incompatibility } from '../format.js';
import type { Rule } from './rule.js';

/** No finding means that the reader accepts every value that the writer accepts. */
export type Findings = readonly Incompatibility[];

export interface Comparer {
  compare(writer: Rule, reader: Rule): Findings;
  isSame(writer: Rule, reader: Rule): boolean;
  /** Counts steps of work, and throws `Undecidable` after too many. */
  spend(steps: number): void;
}

export interface Pair {
  readonly writer: Rule;
  readonly reader: Rule;
  readonly comparer: Comparer;
}

const UNDECIDED = 'UNDECIDED';

/** `text` is the rest of a sentence that begins with the place in the reader. */
export function finding(errorType: string, reader: Rule, text: string): Findings {
  return [{ errorType, description: `At ${reader.path}, ${text}.` }];
}

export function undecided(reader: Rule, construct: string): Findings {
  return [{ errorType: UNDECIDED, description: `a change at ${reader.path} involves ${construct}` }];
}

export function isCertain({ errorType }: Incompatibility): boolean {
  return errorType !== UNDECIDED;
}

/** Replaces the findings of a subschema by those of `explain`, unless it is compatible or undecided. */
export function ifIncompatible(findings: Findings, explain: () => Findings): Findings {
  return findings.some(isCertain) ? explain() : findings;
}
