/** Reads the regular expressions of `topic-pattern.ts`: those of RE2, as far as they make sense for names of topics. */
import { must } from '../../../base/errors/assert.ts';

export type Assertion = 'begin' | 'end' | 'boundary' | 'noBoundary';

export type Expression =
  | { readonly type: 'character'; readonly fits: readonly boolean[] }
  | { readonly type: Assertion }
  | { readonly type: 'sequence' | 'choice'; readonly parts: readonly Expression[] }
  | { readonly type: 'repetition'; readonly part: Expression; readonly least: number; readonly most: number };

type Characters = readonly boolean[];

/** Topic names consist of ASCII characters. Other characters match nothing. */
const CHARACTERS = 128;
/** RE2's own limit. */
const MAX_COUNT = 1_000;
const MAX_DEPTH = 100;

function charactersOf(fits: RegExp | ((character: string) => boolean)): Characters {
  const isFitting = typeof fits === 'function' ? fits : (character: string): boolean => fits.test(character);
  return Array.from({ length: CHARACTERS }, (_, code) => isFitting(String.fromCharCode(code)));
}

const CLASSES = new Map<string, RegExp>([
  ['d', /[0-9]/],
  ['w', /[0-9A-Za-z_]/],
  ['s', /[\t\n\f\r ]/],
  ['alnum', /[0-9A-Za-z]/],
  ['alpha', /[A-Za-z]/],
  ['digit', /[0-9]/],
  ['lower', /[a-z]/],
  ['punct', /[!-/:-@[-`{-~]/],
  ['upper', /[A-Z]/],
  ['word', /[0-9A-Za-z_]/],
  ['xdigit', /[0-9A-Fa-f]/],
]);
/** Character classes that are supported since rules version 11. */
const LATER_CLASSES = new Map<string, RegExp>([
  ['ascii', /./s],
  ['blank', /[\t ]/],
  ['cntrl', /[^ -~]/],
  ['graph', /[!-~]/],
  ['print', /[ -~]/],
  ['space', /[\t-\r ]/],
]);
/** The classes of Unicode that contain characters of ASCII, which no version of Unicode changes. */
const UNICODE_CLASSES = /^(Any|Common|Latin|Cc?|L[lu]?|Nd?|P[cdeos]?|S[ckm]?|Zs?)$/;
const CONTROLS = new Map([
  ['t', '\t'],
  ['n', '\n'],
  ['r', '\r'],
  ['f', '\f'],
  ['a', '\u0007'],
  ['v', '\u000b'],
]);
const ANY = charactersOf((character) => character !== '\n');

const COUNT = /[*+?]|\{(\d+)(?:(,)(\d*))?\}/y;
const COUNT_OF_KAFKA = /[*+?]|\{(0|[1-9]\d*)(?:(,)(0|[1-9]\d*|))?\}/y;
const FLAGS = /\?([imsU]*)(?:-([imsU]+))?([:)])/y;
const ONLY_FLAGS = /\((?=\?[imsU]*(?:-[imsU]+)?\))/y;

/**
 * Throws a SyntaxError. Without `isExact`, the text is read as before rules version 11, when some of Kafka's syntax was
 * missing.
 */
export function parsePattern(text: string, isExact: boolean): Expression {
  return new Parser(text, isExact).parse();
}

class Parser {
  readonly #text: string;
  readonly #isExact: boolean;
  readonly #count: RegExp;
  readonly #groupNames = new Set<string>();
  #index = 0;
  #depth = 0;
  #ignoresCase = false;

  constructor(text: string, isExact: boolean) {
    this.#text = text;
    this.#isExact = isExact;
    this.#count = isExact ? COUNT_OF_KAFKA : COUNT;
  }

  parse(): Expression {
    const expression = this.#choice();
    if (this.#index < this.#text.length) throw new SyntaxError('unmatched closing parenthesis');
    return expression;
  }

  #choice(): Expression {
    const parts = [this.#sequence()];
    while (this.#takes('|')) parts.push(this.#sequence());
    return { type: 'choice', parts };
  }

  #sequence(): Expression {
    const parts: Expression[] = [];
    while (this.#index < this.#text.length && !/[|)]/.test(this.#peek())) {
      if (this.#takes('\\Q')) parts.push(...this.#quoted());
      else if (!this.#isExact) parts.push(this.#repeated(this.#single()));
      // A repetition after flags or a quotation concerns the last part before it.
      else if (this.#match(ONLY_FLAGS) !== null) this.#group();
      else if (parts.length > 0 && this.#isAtCount()) parts.push(this.#repeated(must(parts.pop(), 'a part')));
      else parts.push(this.#repeated(this.#single()));
    }
    return { type: 'sequence', parts };
  }

  #quoted(): Expression[] {
    const end = this.#text.indexOf('\\E', this.#index);
    const quoted = this.#text.slice(this.#index, end === -1 ? undefined : end);
    this.#index += quoted.length + (end === -1 ? 0 : 2);
    return Array.from(quoted, (character) => this.#literal(character));
  }

  #repeated(part: Expression): Expression {
    const count = this.#match(this.#count);
    if (count === null) return part;
    this.#match(/\?/y);
    if (this.#isAtCount()) throw new SyntaxError('a quantifier must not follow another quantifier');
    const [sign, from, comma, to] = count;
    if (sign === '*') return { type: 'repetition', part, least: 0, most: Number.POSITIVE_INFINITY };
    if (sign === '+') return { type: 'repetition', part, least: 1, most: Number.POSITIVE_INFINITY };
    if (sign === '?') return { type: 'repetition', part, least: 0, most: 1 };
    const least = Number(from);
    const open = to === '' ? Number.POSITIVE_INFINITY : Number(to);
    const most = comma === undefined ? least : open;
    const isInBounds = least <= MAX_COUNT && (most <= MAX_COUNT || to === '') && least <= most;
    if (!isInBounds) throw new SyntaxError(`invalid quantifier ${sign}`);
    return { type: 'repetition', part, least, most };
  }

  #single(): Expression {
    if (this.#takes('(')) return this.#group();
    if (this.#takes('[')) return { type: 'character', fits: this.#set() };
    if (this.#takes('.')) return { type: 'character', fits: ANY };
    if (this.#takes('^') || this.#takes('\\A')) return { type: 'begin' };
    if (this.#takes('$') || this.#takes('\\z')) return { type: 'end' };
    const boundary = this.#match(/\\[bB]/y);
    if (boundary !== null) return this.#later({ type: boundary[0] === '\\b' ? 'boundary' : 'noBoundary' });
    return this.#character();
  }

  #character(): Expression {
    if (this.#isExact ? this.#isAtCount() : /[*+?]/.test(this.#peek()))
      throw new SyntaxError('a quantifier has nothing to repeat');
    const characters = this.#escaped();
    return characters === null ? this.#literal(this.#next()) : { type: 'character', fits: this.#inAnyCase(characters) };
  }

  #group(): Expression {
    const ignoresCase = this.#ignoresCase;
    const flags = this.#match(FLAGS);
    if (flags === null) {
      if (this.#peek() === '?') this.#groupName();
    } else {
      const [, on = '', off = '', end] = flags;
      // Whether repetitions are greedy does not matter to a whole name.
      if (flags[0].includes('U')) this.#later(flags);
      if (on.includes('i')) this.#ignoresCase = true;
      if (off.includes('i')) this.#ignoresCase = false;
      // Such flags hold until the end of the group around them.
      if (end === ')') return { type: 'sequence', parts: [] };
    }
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw new SyntaxError('groups are nested too deeply');
    const expression = this.#choice();
    this.#depth -= 1;
    if (!this.#takes(')')) throw new SyntaxError('missing closing parenthesis');
    this.#ignoresCase = ignoresCase;
    return expression;
  }

  #groupName(): void {
    const name = this.#match(/\?P?<(\w+)>/y)?.[1];
    if (name === undefined) throw new SyntaxError('unknown group syntax');
    if (this.#isExact && this.#groupNames.has(name)) throw new SyntaxError(`two groups are named ${name}`);
    this.#groupNames.add(name);
  }

  /** Parses a character class whose opening bracket has been consumed. */
  #set(): Characters {
    const isNegated = this.#takes('^');
    const included = new Array<boolean>(CHARACTERS).fill(false);
    const include = (characters: Characters): void => characters.forEach((fits, code) => (included[code] ||= fits));
    // A closing bracket in the first place is an ordinary character.
    for (let isFirst = true; isFirst || !this.#takes(']'); isFirst = false) {
      const named = this.#match(/\[:(\^?)(\w+):\]/y);
      if (named !== null) {
        const fits = CLASSES.get(named[2] ?? '') ?? this.#later(LATER_CLASSES.get(named[2] ?? ''));
        if (fits === undefined || (named[2] ?? '').length === 1)
          throw new SyntaxError(`unknown character class ${named[0]}`);
        const characters = charactersOf(fits);
        include(named[1] === '^' ? negated(characters) : characters);
      } else include(this.#range());
    }
    const characters = this.#inAnyCase(included);
    return isNegated ? negated(characters) : characters;
  }

  #range(): Characters {
    const first = this.#escaped() ?? single(this.#next());
    if (this.#match(/-(?!\])/y) === null) return first;
    const last = this.#escaped() ?? single(this.#next());
    const from = first.indexOf(true);
    const to = last.indexOf(true);
    const isRange = [first, last].every((characters) => characters.filter(Boolean).length === 1) && from <= to;
    if (!isRange) throw new SyntaxError('invalid character range');
    return first.map((_, code) => code >= from && code <= to);
  }

  /** Null if there is no backslash. */
  #escaped(): Characters | null {
    if (!this.#takes('\\')) return null;
    const code = this.#match(/x([0-9A-Fa-f]{2})|x\{([0-9A-Fa-f]+)\}/y);
    if (code !== null) return single(String.fromCharCode(Number.parseInt(code[1] ?? code[2] ?? '', 16)));
    const octal = this.#match(/0[0-7]{0,2}|[1-7][0-7]{1,2}/y);
    if (octal !== null) return this.#later(single(String.fromCharCode(Number.parseInt(octal[0], 8))));
    const unicode = this.#match(/([pP])(?:([CLMNPSZ])|\{(\^?)([A-Z]\w*)\})/y);
    return unicode === null ? this.#escapedCharacter() : this.#later(unicodeClass(unicode));
  }

  #later<Part>(part: Part): Part {
    if (!this.#isExact) throw new SyntaxError('this syntax requires rules version 11');
    return part;
  }

  #escapedCharacter(): Characters {
    const character = this.#next();
    const fits = CLASSES.get(character.toLowerCase());
    const characters = fits && charactersOf(fits);
    if (characters !== undefined) return character === character.toLowerCase() ? characters : negated(characters);
    const control = CONTROLS.get(character);
    if (control === undefined && /[0-9A-Za-z]/.test(character)) throw new SyntaxError(`\\${character} is not known`);
    return single(control ?? character);
  }

  #literal(character: string): Expression {
    return { type: 'character', fits: this.#inAnyCase(single(character)) };
  }

  #inAnyCase(characters: Characters): Characters {
    if (!this.#ignoresCase) return characters;
    return charactersOf((character) =>
      [character.toLowerCase(), character.toUpperCase()].some((each) => characters[each.charCodeAt(0)] === true),
    );
  }

  #isAtCount(): boolean {
    this.#count.lastIndex = this.#index;
    return this.#count.test(this.#text);
  }

  #peek(): string {
    return this.#text.charAt(this.#index);
  }

  #next(): string {
    const character = this.#peek();
    if (character === '') throw new SyntaxError('unexpected end of the expression');
    this.#index += 1;
    return character;
  }

  #takes(expected: string): boolean {
    const isThere = this.#text.startsWith(expected, this.#index);
    if (isThere) this.#index += expected.length;
    return isThere;
  }

  /** `sticky` must have the `y` flag. */
  #match(sticky: RegExp): RegExpExecArray | null {
    sticky.lastIndex = this.#index;
    const found = sticky.exec(this.#text);
    this.#index += found?.[0].length ?? 0;
    return found;
  }
}

/** Every other name counts as a class without characters of ASCII. */
function unicodeClass([, sign, letter, not, name = letter ?? '']: RegExpExecArray): Characters {
  const property = name === 'Common' || name === 'Latin' ? `Script=${name}` : name;
  const characters = charactersOf(UNICODE_CLASSES.test(name) ? new RegExp(`\\p{${property}}`, 'u') : () => false);
  return (sign === 'P') === (not === '^') ? characters : negated(characters);
}

function single(character: string): Characters {
  return charactersOf((each) => each === character);
}

function negated(characters: Characters): Characters {
  return characters.map((fits) => !fits);
}
