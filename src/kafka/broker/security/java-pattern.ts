/**
 * Turns a regular expression of Java into one of JavaScript. The two differ in escapes, classes, flags inside the
 * pattern and possessive quantifiers. What has no counterpart here is refused, so that no pattern silently means
 * something else.
 */

export interface JavaPattern {
  /** The pattern source for the `v` flag. Group 1 is named `g1`. */
  readonly source: string;
  readonly groupCount: number;
  readonly groupNumbers: ReadonlyMap<string, number>;
}

const SPACE = '[\\t-\\r ]';
const PUNCTUATION = '[!-\\/:-@\\[-`\\{-~]';
const SETS: Readonly<Partial<Record<string, string>>> = {
  d: '[0-9]',
  w: '[\\w]',
  s: SPACE,
  h: '[\\t\\u180e\\p{Zs}]',
  v: '[\\n-\\r\\x85\\u2028\\u2029]',
};
/** In Java, these character classes match only ASCII. */
const POSIX_SETS = new Map(
  Object.entries({
    Lower: '[a-z]',
    Upper: '[A-Z]',
    Alpha: '[a-zA-Z]',
    Digit: '[0-9]',
    Alnum: '[a-zA-Z0-9]',
    XDigit: '[a-fA-F0-9]',
    Punct: PUNCTUATION,
    Graph: '[!-~]',
    Print: '[ -~]',
    Blank: '[ \\t]',
    Space: SPACE,
    Cntrl: '[\\x00-\\x1f\\x7f]',
    ASCII: '[\\x00-\\x7f]',
  }),
);
const PLACES: Readonly<Partial<Record<string, string>>> = { A: '^', z: '$', Z: '(?=\\n?$)', b: '\\b', B: '\\B' };
const CONTROLS: Readonly<Partial<Record<string, string>>> = {
  t: '\t',
  n: '\n',
  r: '\r',
  f: '\f',
  a: '\x07',
  e: '\x1b',
};
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'.split('');

/** Throws `SyntaxError`. */
export function translatePattern(pattern: string): JavaPattern {
  const quote = (whole: string, quoted?: string): string =>
    quoted?.replace(/[^]/gu, (character) => `\\x{${hexOf(character)}}`) ?? whole;
  return new Translation(pattern.replace(/\\Q([^]*?)(?:\\E|$)|\\[^]/g, quote)).finish();
}

class Translation {
  #rest: string;
  #flags = new Set<string>();
  #groupCount = 0;
  #atomicCount = 0;
  readonly #groupNumbers = new Map<string, number>();

  constructor(pattern: string) {
    this.#rest = pattern;
  }

  finish(): JavaPattern {
    const source = this.#sequence();
    if (this.#rest !== '') this.#refuse();
    return { source, groupCount: this.#groupCount, groupNumbers: this.#groupNumbers };
  }

  #take(start: RegExp): RegExpExecArray | null {
    const found = start.exec(this.#rest);
    this.#rest = this.#rest.slice(found?.[0].length ?? 0);
    return found;
  }

  #refuse(): never {
    throw new SyntaxError(this.#rest === '' ? 'it ends too early' : `it cannot be read from ${this.#rest} on`);
  }

  #sequence(): string {
    let source = '';
    while (this.#rest !== '' && !this.#rest.startsWith(')')) {
      const flags = this.#take(/^\(\?([is]*)(?:-([is]*))?\)/);
      if (flags !== null) this.#setFlags(flags);
      else source += this.#take(/^\|/)?.[0] ?? this.#repeated(this.#atom());
    }
    return source;
  }

  #setFlags([, on = '', off = '']: readonly string[]): void {
    this.#flags = new Set([...this.#flags, ...on.split('')].filter((flag) => !off.includes(flag)));
  }

  #repeated(atom: string): string {
    const [, times, mode = ''] = this.#take(/^([*+?]|\{\d+(?:,\d*)?\})([?+]?)/) ?? [];
    if (times === undefined) return atom;
    return mode === '+' ? this.#atomic(`(?:${atom})${times}`) : `(?:${atom})${times}${mode}`;
  }

  /** Emulates an atomic group with a lookahead, which never backtracks. */
  #atomic(source: string): string {
    this.#atomicCount += 1;
    return `(?=(?<a${this.#atomicCount}>${source}))\\k<a${this.#atomicCount}>`;
  }

  #atom(): string {
    if (this.#take(/^\(/)) return this.#group();
    if (this.#take(/^\[/)) return this.#class();
    if (this.#take(/^\./)) return this.#flags.has('s') ? '[\\s\\S]' : '[^\\n\\r\\x85\\u2028\\u2029]';
    if (/^[*+?{]/.test(this.#rest)) this.#refuse();
    const place = this.#take(/^(?:[$^]|\\([AzZbB]))/);
    if (place !== null) return PLACES[place[1] ?? ''] ?? place[0];
    return this.#backReference() ?? this.#inBothCases(this.#set() ?? this.#character());
  }

  #backReference(): string | undefined {
    const [, number, name] = this.#take(/^\\(?:([1-9])|k<(\w+)>)/) ?? [];
    if (number !== undefined) return `\\k<g${number}>`;
    if (name !== undefined) return `\\k<g${this.#groupNumbers.get(name) ?? this.#refuse()}>`;
    return undefined;
  }

  #group(): string {
    const outerFlags = this.#flags;
    const opening = this.#opening();
    const inner = this.#sequence();
    if (this.#take(/^\)/) === null) this.#refuse();
    this.#flags = outerFlags;
    return opening === '?>' ? this.#atomic(inner) : `(${opening}${inner})`;
  }

  #opening(): string {
    const flags = this.#take(/^\?([is]*)(?:-([is]*))?:/);
    if (flags !== null) {
      this.#setFlags(flags);
      return '?:';
    }
    const special = this.#take(/^\?(?:<?[=!]|>)/);
    if (special !== null) return special[0];
    this.#groupCount += 1;
    const name = this.#take(/^\?<([a-zA-Z][a-zA-Z\d]*)>/)?.[1];
    if (name !== undefined) this.#groupNumbers.set(name, this.#groupCount);
    return `?<g${this.#groupCount}>`;
  }

  #class(): string {
    const negation = this.#take(/^\^/)?.[0] ?? '';
    let members = this.#member();
    const intersected: string[] = [];
    while (this.#take(/^\]/) === null) {
      if (this.#take(/^&&/)) {
        intersected.push(`[${members}]`);
        members = '';
      }
      members += this.#member();
    }
    return `[${negation}${[...intersected, `[${members}]`].join('&&')}]`;
  }

  #member(): string {
    if (this.#take(/^\[/)) return this.#class();
    const set = this.#set();
    if (set !== undefined) return this.#inBothCases(set);
    const first = this.#character();
    return this.#inBothCases(this.#take(/^-(?![[\]])/) ? `[${first}-${this.#character()}]` : first);
  }

  /** Parses a predefined class, such as `\d` or `\p{Alpha}`. */
  #set(): string | undefined {
    const [, letter, kind, long, short] = this.#take(/^\\(?:([dwshvDWSHV])|([pP])(?:\{(\w+)\}|(\w)))/) ?? [];
    const name = long ?? short ?? '';
    const category = /^(?:Is)?([A-Z][a-z]?)$/.exec(name)?.[1];
    const sign = letter ?? kind;
    if (sign === undefined) return undefined;
    const set = SETS[sign.toLowerCase()] ?? POSIX_SETS.get(name) ?? (category && `\\p{${category}}`);
    if (set === undefined) throw new SyntaxError(`the class ${name} is not known here`);
    return sign === sign.toLowerCase() ? set : `[^${set}]`;
  }

  #character(): string {
    const code = this.#take(/^\\(?:x\{([\da-fA-F]+)\}|x([\da-fA-F]{2})|u([\da-fA-F]{4}))/);
    if (code !== null) return `\\u{${code.slice(1).join('')}}`;
    const [, control = '', escaped, plain = ''] =
      this.#take(/^(?:\\([tnrfae])|\\([^a-zA-Z\d])|([^\\]))/u) ?? this.#refuse();
    return `\\u{${hexOf(CONTROLS[control] ?? escaped ?? plain)}}`;
  }

  /** Java's flag `i` concerns only ASCII, and may hold for a part of the pattern. */
  #inBothCases(set: string): string {
    if (!this.#flags.has('i')) return set;
    const member = new RegExp(set, 'v');
    const letters = LETTERS.filter((letter) => member.test(letter)).join('');
    return `[${set}${letters.toLowerCase()}${letters.toUpperCase()}]`;
  }
}

function hexOf(character: string): string {
  return (character.codePointAt(0) ?? 0).toString(16);
}
