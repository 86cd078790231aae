/**
 * Reads JAAS, the form in which Kafka's files and settings contain user names and passwords. Input that Java accepts
 * has the same options here, or is refused. Some forms that Java refuses are read too: single quotes, lines that begin
 * with `#` or end with a backslash, missing semicolons at the end, and options without a section or a login module.
 */

export interface LoginModule {
  /** Null if the text has no sections, like the value of `sasl.jaas.config`. */
  readonly section: string | null;
  readonly options: ReadonlyMap<string, string>;
}

/** Throws the caller's error. `problem` is a sentence without any password. */
export type RefuseJaas = (line: number, problem: string) => never;

/** The section of a broker's users, with the name of a listener if it applies only to that one. */
export const BROKER_SECTION = /^(?:(.+)\.)?KafkaServer$/;

/** In Java's `StreamTokenizer`, a single slash begins a comment too, which includes a line break right after it. */
const BLANK = /[\s\0-\x1f,]|\/\*[^]*?(?:\*\/|$)|\/[^]?[^\r\n]*|(?<=(?:^|[\r\n])[ \t]*)#[^\r\n]*|\\(?=[ \t]*[\r\n])/y;
const QUOTED = /"(?:\\[^]|[^"\\\r\n])*"|'(?:\\[^]|[^'\\\r\n])*'/y;
const NAME = /[^\s=;{},"'“”„‘’/\\#]+/y;
/** Java would drop the rest of a value from its slash on, so a slash must clearly begin a comment. */
const BARE_VALUE = /[^\s=;"'“”„‘’/]+=*(?=[\s;"]|\/\*|\/\/\s|$)/y;
const CONTROL_FLAG = /^(required|requisite|sufficient|optional)$/i;
const ESCAPED: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

const OPTION_FORM =
  'The entry must be user_NAME="PASSWORD" or OPTION="VALUE", with straight quotes. A comment after it must begin with //.';

export function readJaas(text: string, refuse: RefuseJaas): LoginModule[] {
  const tokens = new Tokens(text, refuse);
  if (!tokens.hasWordBefore('{')) return readModules(tokens, null);
  const sections = new Map<string, LoginModule[]>();
  while (!tokens.isAtEnd()) {
    const section = tokens.word(NAME);
    if (!tokens.take('{')) tokens.refuse('A section must begin with its name and {, such as KafkaServer {.');
    if (sections.has(section)) tokens.refuse(`The section ${section} appears twice.`);
    sections.set(section, readModules(tokens, section));
    tokens.take(';');
  }
  return [...sections.values()].flat();
}

/** The options of all these login modules. If several have an option, the last one wins. */
export function optionsOf(modules: readonly LoginModule[]): Map<string, string> {
  return new Map(modules.flatMap(({ options }) => [...options]));
}

/** Each password as it is written and as it is meant. The text may be malformed, or have JAAS only as a part. */
export function findPasswords(text: string): string[] {
  const options = new RegExp(String.raw`(?:password["']?|user_\S+?)\s*=\s*(?:(${QUOTED.source})|([^\s;]+))`, 'gi');
  return [...text.matchAll(options)].flatMap(([, quoted, bare = '']) =>
    quoted === undefined ? [bare] : [...new Set([quoted.slice(1, -1), unescaped(quoted.slice(1, -1))])],
  );
}

/** Writes options as a login module, which may follow any other text without sections. */
export function writeJaas(options: Iterable<readonly [name: string, value: string]>): string {
  const quoted = (text: string): string => `"${text.replace(/["\\\r\n]/g, '\\$&')}"`;
  return `;${Array.from(options, (option) => option.map(quoted).join('=')).join(' ')};`;
}

function readModules(tokens: Tokens, section: string | null): LoginModule[] {
  const modules: LoginModule[] = [];
  while (section === null ? !tokens.isAtEnd() : !tokens.take('}')) {
    if (tokens.isAtEnd()) tokens.refuse('The last section must end with };.');
    if (!tokens.take(';')) modules.push({ section, options: readModule(tokens, section) });
  }
  return modules;
}

function readModule(tokens: Tokens, section: string | null): Map<string, string> {
  if (!tokens.hasWordBefore('=')) skipClassAndFlag(tokens);
  const options = new Map<string, string>();
  while (!tokens.isAtEnd() && !tokens.isAt(';') && !tokens.isAt('}')) {
    const name = tokens.word(NAME);
    if (!tokens.take('=') || tokens.isAtSingleSlash()) tokens.refuse(OPTION_FORM);
    const value = tokens.word(BARE_VALUE);
    // Other sections, such as that for ZooKeeper, have users that are not Kafka's.
    const isUser = name.startsWith('user_') && (section === null || BROKER_SECTION.test(section));
    const problem = isUser ? findUserProblem(name, value, { section, options }) : null;
    if (problem !== null) tokens.refuse(problem);
    options.set(name, value);
  }
  return options;
}

function skipClassAndFlag(tokens: Tokens): void {
  tokens.word(NAME);
  if (!CONTROL_FLAG.test(tokens.word(NAME)))
    tokens.refuse('A login module must begin with its class and a control flag, such as required.');
}

function findUserProblem(option: string, password: string, { section, options }: LoginModule): string | null {
  if (option === 'user_' || password === '') return 'Each user must have a name and a password.';
  if (options.has(option)) return `User "${option.slice('user_'.length)}" appears twice.`;
  if (section === null || !/\$\{[^]*\}/.test(password)) return null;
  return 'Java replaces ${…} by a system property. Write the password itself, or give --sasl-users a .json file.';
}

class Tokens {
  readonly #text: string;
  readonly #refuse: RefuseJaas;
  /** The end of the last token that was taken. */
  #position = 0;

  constructor(text: string, refuse: RefuseJaas) {
    this.#text = text;
    this.#refuse = refuse;
  }

  /** Names the line of the last token that was taken. */
  refuse(problem: string): never {
    return this.#refuse(this.#text.slice(0, this.#position).split(/\r\n?|\n/).length, problem);
  }

  isAtEnd(): boolean {
    return this.#afterBlanks(this.#position) === this.#text.length;
  }

  isAt(sign: string): boolean {
    return this.#text[this.#afterBlanks(this.#position)] === sign;
  }

  /** Whether a path without quotes follows, which Java would take for a comment. */
  isAtSingleSlash(): boolean {
    return this.#match(/\s*\/(?![/*\s])/y, this.#position) !== undefined;
  }

  hasWordBefore(sign: string): boolean {
    const start = this.#afterBlanks(this.#position);
    const word = this.#match(QUOTED, start) ?? this.#match(NAME, start);
    return word !== undefined && this.#text[this.#afterBlanks(start + word.length)] === sign;
  }

  take(sign: string): boolean {
    if (!this.isAt(sign)) return false;
    this.#position = this.#afterBlanks(this.#position) + 1;
    return true;
  }

  /** Takes a string in quotes, or else what the pattern `bare` matches. */
  word(bare: RegExp): string {
    this.#position = this.#afterBlanks(this.#position);
    const quoted = this.#match(QUOTED, this.#position);
    const written = quoted ?? this.#match(bare, this.#position) ?? this.refuse(OPTION_FORM);
    this.#position += written.length;
    return quoted === undefined ? written : unescaped(quoted.slice(1, -1));
  }

  #afterBlanks(start: number): number {
    let position = start;
    for (let blank; (blank = this.#match(BLANK, position)) !== undefined;) position += blank.length;
    return position;
  }

  #match(pattern: RegExp, position: number): string | undefined {
    pattern.lastIndex = position;
    return pattern.exec(this.#text)?.[0];
  }
}

function unescaped(quoted: string): string {
  return quoted.replace(/\\([0-3][0-7]{2}|[0-7]{1,2}|[^])/g, (_, escape: string) =>
    /^[0-7]/.test(escape) ? String.fromCharCode(parseInt(escape, 8)) : (ESCAPED[escape] ?? escape),
  );
}
