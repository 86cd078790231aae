/**
 * Regular expressions for the names of topics, in the syntax of RE2, which Kafka uses. Every node must find the same
 * topics, and a subscription must not stop a node. So these expressions do not depend on the version of Node.js, and
 * the time for a name grows only with its length: expressions become automata, as in RE2.
 */
import { must } from '../../../base/errors/assert.ts';
import { has, NEWEST_RULES } from '../../../base/versions/rules.ts';
import { parsePattern, type Assertion, type Expression } from './topic-pattern-syntax.ts';

export interface TopicPattern {
  /** The pattern parses only under the syntax from before rules version 11, and Kafka refuses it. */
  readonly isLenient: boolean;
  /** Whether the whole name matches. */
  matches(name: string): boolean;
}

/** The limit on automaton steps, since counted repetitions expand an expression. */
const MAX_STEPS = 10_000;
/** The limit on cached step sets. */
const MAX_KNOWN_SETS = 1_000;
const MAX_KNOWN_PATTERNS = 100;

type Step =
  | { readonly type: 'character'; readonly fits: readonly boolean[]; next: number }
  | { readonly type: Assertion; next: number }
  | { readonly type: 'either'; next: number; other: number }
  | { readonly type: 'match' };

/** The steps at which the expression may be after some characters. */
interface StepSet {
  readonly places: readonly number[];
  /** Whether the last character is a word character. */
  readonly isInWord: boolean;
  readonly after: Map<number, StepSet>;
}

const known = new Map<string, TopicPattern>();

/** Throws for an expression that cannot be read: see `isTopicPattern`. */
export function topicPattern(text: string, rules = NEWEST_RULES): TopicPattern {
  const key = `${rules} ${text}`;
  let pattern = known.get(key);
  if (pattern === undefined) {
    if (known.size >= MAX_KNOWN_PATTERNS) known.clear();
    pattern = compile(text, has(rules, 'kafkaTopicPatterns'));
    known.set(key, pattern);
  }
  return pattern;
}

/** A pattern that earlier rules accepted must still compile. */
function compile(text: string, isExact: boolean): TopicPattern {
  try {
    return new Automaton(parsePattern(text, isExact), false);
  } catch {
    return new Automaton(parsePattern(text, false), true);
  }
}

export function isTopicPattern(text: string, rules = NEWEST_RULES): boolean {
  try {
    topicPattern(text, rules);
    return true;
  } catch {
    return false;
  }
}

class Automaton implements TopicPattern {
  readonly isLenient: boolean;
  readonly #steps: Step[] = [{ type: 'match' }];
  readonly #start: StepSet;
  readonly #sets = new Map<string, StepSet>();

  constructor(expression: Expression, isLenient: boolean) {
    this.isLenient = isLenient;
    this.#start = { places: [this.#add(expression, 0)], isInWord: false, after: new Map() };
  }

  matches(name: string): boolean {
    let set = this.#start;
    for (let index = 0; index < name.length && set.places.length > 0; index += 1) {
      set = this.#next(set, name.charCodeAt(index));
    }
    return this.#reach(set, false, 'end').some((index) => this.#step(index).type === 'match');
  }

  #next(set: StepSet, character: number): StepSet {
    const seen = set.after.get(character);
    if (seen !== undefined) return seen;
    const isInWord = /\w/.test(String.fromCharCode(character));
    const next = this.#reach(set, isInWord).flatMap((index) => {
      const step = this.#step(index);
      return step.type === 'character' && step.fits[character] === true ? [step.next] : [];
    });
    const places = [...new Set(next)].sort((a, b) => a - b);
    const key = `${String(isInWord)} ${places.join()}`;
    if (this.#sets.size >= MAX_KNOWN_SETS) {
      this.#sets.clear();
      this.#start.after.clear();
    }
    const after = this.#sets.getOrInsertComputed(key, () => ({ places, isInWord, after: new Map<number, StepSet>() }));
    set.after.set(character, after);
    return after;
  }

  /** All steps that can be reached without a further character. `isInWord` concerns the next character. */
  #reach(set: StepSet, isInWord: boolean, end?: 'end'): number[] {
    const holding = [set === this.#start ? 'begin' : '', end, isInWord === set.isInWord ? 'noBoundary' : 'boundary'];
    const reached = new Set<number>();
    const open = [...set.places];
    for (let index = open.pop(); index !== undefined; index = open.pop()) {
      if (reached.has(index)) continue;
      reached.add(index);
      const step = this.#step(index);
      if (step.type === 'either') open.push(step.next, step.other);
      else if (step.type !== 'match' && holding.includes(step.type)) open.push(step.next);
    }
    return [...reached];
  }

  #step(index: number): Step {
    return must(this.#steps[index], 'every step leads to another one');
  }

  #push(step: Step): number {
    if (this.#steps.length >= MAX_STEPS) throw new RangeError('the expression is too long');
    return this.#steps.push(step) - 1;
  }

  /** Adds the steps of an expression, which go on at `next`. Returns the first. */
  #add(expression: Expression, next: number): number {
    switch (expression.type) {
      case 'character':
        return this.#push({ type: 'character', fits: expression.fits, next });
      case 'begin':
      case 'end':
      case 'boundary':
      case 'noBoundary':
        return this.#push({ type: expression.type, next });
      case 'sequence':
        return expression.parts.reduceRight((after, part) => this.#add(part, after), next);
      case 'choice':
        return expression.parts
          .map((part) => this.#add(part, next))
          .reduceRight((other, first) => this.#push({ type: 'either', next: first, other }));
      case 'repetition':
        return this.#addRepetition(expression, next);
    }
  }

  #addRepetition({ part, least, most }: Extract<Expression, { type: 'repetition' }>, next: number): number {
    let first = next;
    if (most === Number.POSITIVE_INFINITY) {
      const loop = { type: 'either' as const, next: 0, other: next };
      first = this.#push(loop);
      loop.next = this.#add(part, first);
    } else {
      for (let count = least; count < most; count += 1) {
        first = this.#push({ type: 'either', next: this.#add(part, first), other: next });
      }
    }
    for (let count = 0; count < least; count += 1) {
      const after = first;
      first = this.#add(part, after);
      // An empty part adds no steps, so `MAX_STEPS` would never end nested repetitions of it.
      if (first === after) break;
    }
    return first;
  }
}
