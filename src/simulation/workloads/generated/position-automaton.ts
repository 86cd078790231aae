/** The position automaton (Glushkov) of a regular expression. It has one path for each way to match a string. */
import type { AST } from '@eslint-community/regexpp';

/** One character of the expression. `next` has a position twice if two repeats lead to it, as in `(a+)+`. */
interface Position {
  readonly source: string;
  readonly next: Position[];
}

interface Fragment {
  readonly first: readonly Position[];
  readonly last: readonly Position[];
  readonly canBeEmpty: boolean;
}

const EMPTY: Fragment = { first: [], last: [], canBeEmpty: true };
const NOTHING: Fragment = { ...EMPTY, canBeEmpty: false };
/** A greater count is read as unbounded, which only adds paths. */
const MAX_COUNT = 128;
const MAX_STEPS = 200_000;
/** The first two planes of Unicode have every script and emoji in common use. */
const ALPHABET_SIZE = 0x2_0000;
let alphabet: string | undefined;

/** Its methods throw a `RangeError` if the expression is too large to analyse. */
export class PositionAutomaton {
  readonly #flags: string;
  readonly #positions: Position[] = [];
  readonly #overlaps = new Map<string, boolean>();
  #hasEmptyAlternatives = false;
  #steps = 0;

  constructor(flags: string) {
    this.#flags = flags;
  }

  /** Adds `(node)+`. */
  addRepeated(node: AST.Node): void {
    loop(this.#build(node));
  }

  /** Adds the search for a match, which may begin at any character unless the expression has `^`. */
  addSearch({ alternatives }: AST.Pattern | AST.LookaroundAssertion): void {
    concatenate(loop(this.#addPosition('[^]')), this.#buildChoice(alternatives));
  }

  /** Whether two paths that read the same text part and meet again. */
  isAmbiguous(): boolean {
    const pairs = this.#positions.map((position) => [position, position] as const);
    const seen = new Map(this.#positions.map((position) => [position, new Set([position])]));
    for (const [one, other] of pairs) {
      if (one === other && new Set(one.next).size < one.next.length) return true;
      for (const [left, right] of this.#successorsOf(one, other)) {
        if (left === right && one !== other) return true;
        if (seen.get(left)?.has(right) === true) continue;
        seen.get(left)?.add(right);
        pairs.push([left, right]);
      }
    }
    return this.#hasEmptyAlternatives;
  }

  #successorsOf(one: Position, other: Position): (readonly [Position, Position])[] {
    return one.next.flatMap((left) =>
      other.next.filter((right) => this.#overlap(left, right)).map((right) => [left, right] as const),
    );
  }

  /** Whether a character matches both. The engine decides, so every kind of class and escape works. */
  #overlap(one: Position, other: Position): boolean {
    this.#countStep();
    const both = `(?=${one.source})(?:${other.source})`;
    const text = (alphabet ??= Array.from({ length: ALPHABET_SIZE }, (_, code) => String.fromCodePoint(code)).join(''));
    return this.#overlaps.getOrInsertComputed(both, () => new RegExp(both, this.#flags).test(text));
  }

  #build(node: AST.Node): Fragment {
    this.#countStep();
    if (node.type === 'Group' || node.type === 'CapturingGroup') return this.#buildChoice(node.alternatives);
    if (node.type === 'Alternative') return node.elements.map((each) => this.#build(each)).reduce(concatenate, EMPTY);
    if (node.type === 'Quantifier') return this.#buildRepeat(node);
    // No path leads across `^` or `$`. Most other assertions count as true, which only adds paths.
    if (node.type === 'Assertion') return node.kind === 'start' || node.kind === 'end' ? NOTHING : EMPTY;
    if (node.type !== 'Backreference') return this.#addPosition(lookaheadBefore(node) + node.raw);
    return this.#buildChoice([node.resolved].flat().filter(({ end }) => end <= node.start));
  }

  #buildChoice(alternatives: readonly AST.Node[]): Fragment {
    if (alternatives.length === 0) return EMPTY;
    const fragments = alternatives.map((each) => this.#build(each));
    const emptyCount = fragments.filter(({ canBeEmpty }) => canBeEmpty).length;
    this.#hasEmptyAlternatives ||= emptyCount > 1;
    return {
      first: fragments.flatMap(({ first }) => first),
      last: fragments.flatMap(({ last }) => last),
      canBeEmpty: emptyCount > 0,
    };
  }

  /** Builds `x{2,4}` as `xx(x(x)?)?`, and `x{2,}` as `xx+`, which have one path for each count. */
  #buildRepeat({ element, min, max }: AST.Quantifier): Fragment {
    const isUnbounded = max > MAX_COUNT;
    const copies = isUnbounded ? Math.max(1, Math.min(min, MAX_COUNT)) : max;
    let rest = EMPTY;
    for (let count = copies; count > 0; count -= 1) {
      const copy = this.#build(element);
      rest = concatenate(isUnbounded && count === copies ? loop(copy) : copy, rest);
      if (count > min) rest = { ...rest, canBeEmpty: true };
    }
    return rest;
  }

  #addPosition(source: string): Fragment {
    const position: Position = { source, next: [] };
    this.#positions.push(position);
    return { first: [position], last: [position], canBeEmpty: false };
  }

  #countStep(): void {
    this.#steps += 1;
    if (this.#steps > MAX_STEPS) throw new RangeError('The regular expression is too large to analyse.');
  }
}

/** A lookahead of one character narrows the character that follows it, as in `(?!,).`. */
function lookaheadBefore(node: AST.Node): string {
  const siblings = node.parent?.type === 'Alternative' ? node.parent.elements : [];
  const before = siblings.find(({ end }) => end === node.start);
  if (before?.type !== 'Assertion' || before.kind !== 'lookahead') return '';
  const isOneCharacter = ({ elements }: AST.Alternative): boolean =>
    elements.length === 1 && elements.every(({ type }) => type.startsWith('Character'));
  return before.alternatives.every(isOneCharacter) ? before.raw : '';
}

function concatenate(one: Fragment, other: Fragment): Fragment {
  for (const { next } of one.last) next.push(...other.first);
  return {
    first: one.canBeEmpty ? [...one.first, ...other.first] : one.first,
    last: other.canBeEmpty ? [...one.last, ...other.last] : other.last,
    canBeEmpty: one.canBeEmpty && other.canBeEmpty,
  };
}

function loop(fragment: Fragment): Fragment {
  for (const { next } of fragment.last) next.push(...fragment.first);
  return fragment;
}
