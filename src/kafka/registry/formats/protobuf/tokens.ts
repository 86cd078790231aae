/** Splits .proto text into words, strings and symbols, and collects the recoverable errors. */
import { InvalidSchema, type ValidationError } from '../format.ts';
import { MAX_DEPTH, MAX_PROTOBUF_NAME_LENGTH } from '../limits.ts';
import { isQuoted, isWord } from './literals.ts';

const GAP = /\s+|\/\/[^\n]*|\/\*[^]*?\*\//y;
const TOKEN = /"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'|[\w.-]+(?:(?<=[eE])\+\d+)?|\/(?!\*)|[{}[\]()<>=:;,]|$/y;

export class Tokens {
  readonly #text: string;
  readonly #validationErrors = new Map<string, ValidationError>();
  #offset = 0;
  #depth = 0;
  /** The whitespace and comments before the next token. */
  #gap: string[] = [];
  /** The next token. It is empty at the end of the text. */
  ahead = '';

  constructor(text: string) {
    this.#text = text;
    this.take();
  }

  get validationErrors(): ValidationError[] {
    return [...this.#validationErrors.values()];
  }

  take(): string {
    const taken = this.ahead;
    this.#gap = [];
    for (let gap = this.#match(GAP); gap !== undefined; gap = this.#match(GAP)) {
      if (/^[ \t\r\n]*[^\S \t\r\n]/.test(gap)) this.flagStrict('a byte order mark or an unusual blank');
      this.#gap.push(gap);
    }
    this.ahead =
      this.#match(TOKEN) ?? this.fail(`${JSON.stringify(this.#text.slice(this.#offset).slice(0, 20))} is unexpected`);
    if (!isQuoted(this.ahead) && this.ahead.length > MAX_PROTOBUF_NAME_LENGTH) {
      this.fail(`a name is longer than ${MAX_PROTOBUF_NAME_LENGTH} characters`);
    }
    return taken;
  }

  skip(token: string): boolean {
    return this.ahead === token && this.take() === token;
  }

  expect(token: string): void {
    if (!this.skip(token)) this.fail(`'${token}' is expected`);
  }

  takeWord(): string {
    return isWord(this.ahead) ? this.take() : this.fail('a name is expected');
  }

  /** Adjacent string literals are concatenated. */
  takeString(): string {
    const parts = [];
    while (isQuoted(this.ahead)) parts.push(this.take());
    return parts.length > 0 ? parts.join('') : this.fail('a string is expected');
  }

  /** Takes one item, or more with commas between them. */
  takeSeveral<Item>(takeItem: () => Item): Item[] {
    const items = [takeItem()];
    while (this.skip(',')) items.push(takeItem());
    return items;
  }

  /** Takes the `;` of a field, of a value of an enum, or of `reserved`. */
  endMember(): void {
    this.expect(';');
    const [first = '', ...rest] = this.#gap.slice(Number(/^[ \t]+$/.test(this.#gap[0] ?? '')));
    const isFollowed = /^[ \t\r]*[^ \t\r\n]/.test(rest.join('') + this.ahead);
    if (first.startsWith('/*') && isFollowed) this.flagStrict('more text on the line after a trailing /* comment */');
  }

  nest<Result>(read: () => Result): Result {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) this.fail(`the text is nested deeper than ${MAX_DEPTH} levels`);
    const result = read();
    this.#depth -= 1;
    return result;
  }

  /** Reports syntax that protoc accepts but Confluent's parser does not. */
  flagStrict(what: string): void {
    this.flag(`Confluent's registry does not take ${what}`, 'strict');
  }

  flag(reason: string, refused: ValidationError['refused'] = 'always'): void {
    if (!this.#validationErrors.has(reason))
      this.#validationErrors.set(reason, { refused, reason: this.#locate(reason) });
  }

  fail(reason: string): never {
    throw new InvalidSchema(this.#locate(reason));
  }

  #locate(reason: string): string {
    return `${reason} (line ${this.#text.slice(0, this.#offset).split('\n').length})`;
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#offset;
    const found = pattern.exec(this.#text)?.[0];
    this.#offset += found?.length ?? 0;
    return found;
  }
}
