/**
 * Prepares .proto text for protobufjs. That parser rounds long numbers in options, drops their quotes and some of their
 * escapes, and forgets which imports are public. So options and imports are set aside here, and limits are checked.
 */
import { InvalidSchema } from '../format.js';
import { MAX_DEPTH, MAX_PROTOBUF_FIELDS, MAX_PROTOBUF_NAME_LENGTH } from '../limits.js';
import type { Import, Option, OptionValue } from './file.js';
import { isQuoted, quote, unquote } from './literals.js';

export interface PreparedText {
  /** It has the lines of the original. An option named `_7` stands for the options at `options.get('_7')`. */
  readonly text: string;
  readonly options: ReadonlyMap<string, readonly Option[]>;
  readonly imports: readonly Import[];
  readonly syntax: string;
}

const TOKEN =
  /\s+|\/\/.*|\/\*[^]*?\*\/|("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|-?[\w.]+(?:(?<=[eE])[-+]\d+)?|\/(?!\*)|[{}[\]()<>=:;,])/y;
const WORD = /^-?[\w.]+/;

class Tokens {
  readonly #text: string;
  #offset = 0;
  line = 1;
  /** The next token. It is empty at the end of the text. */
  ahead = '';

  constructor(text: string) {
    this.#text = text;
    this.take();
  }

  take(): string {
    const taken = this.ahead;
    for (this.ahead = ''; this.ahead === '' && this.#offset < this.#text.length; this.#offset = TOKEN.lastIndex) {
      TOKEN.lastIndex = this.#offset;
      const match = TOKEN.exec(this.#text);
      if (match === null) this.fail(`${JSON.stringify(this.#text.slice(this.#offset).slice(0, 20))} is unexpected`);
      if (match[0].includes('\n')) this.line += match[0].split('\n').length - 1;
      this.ahead = match[1] ?? '';
    }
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

  fail(reason: string): never {
    throw new InvalidSchema(`${reason} (line ${this.line})`);
  }
}

export function prepareText(source: string): PreparedText {
  const tokens = new Tokens(source);
  const options = new Map<string, readonly Option[]>();
  const imports: Import[] = [];
  const written: string[] = [];
  const checkLimits = watchLimits(tokens);
  let syntax = 'proto2';
  const setAside = (list: readonly Option[]): string => {
    const name = `_${options.size}`;
    options.set(name, list);
    return `${name} = 1`;
  };
  const rewriteStatement = (token: string): string => {
    if (token === 'option') {
      const option = takeOption(tokens);
      // Without this option, protobufjs refuses an enum in which two names have one number.
      const alias = option.name === 'allow_alias' && option.value === 'true' ? '; option allow_alias = true' : '';
      return `option ${setAside([option])}${alias}`;
    }
    if (token === 'import') {
      imports.push(takeImport(tokens));
      return '';
    }
    if ((token !== 'syntax' && token !== 'edition') || written.length > 0 || !tokens.skip('=')) return token;
    syntax = takeString(tokens);
    if (!/^(proto[23]|20\d\d)$/.test(syntax)) tokens.fail('the syntax must be "proto2" or "proto3"');
    return `${token} = "${syntax}"`;
  };
  for (let line = 1, previous = ';'; tokens.ahead !== '';) {
    const breaks = '\n'.repeat(tokens.line - line);
    line = tokens.line;
    const token = tokens.take();
    checkLimits(token);
    if (token === '[') written.push(`${breaks}[${setAside(takeList(tokens, () => takeOption(tokens)))}]`);
    else written.push(breaks + (';{}'.includes(previous) ? rewriteStatement(token) : token));
    previous = token;
  }
  return { text: written.join(' '), options, imports, syntax };
}

/** Returns a function that must see every token outside the options. */
function watchLimits(tokens: Tokens): (token: string) => void {
  const blocks = [{ keyword: '', members: 0 }];
  let [beforePrevious, previous] = ['', ''];
  let squares = 0;
  return (token) => {
    const block = blocks.at(-1) ?? tokens.fail("'}' is unexpected");
    if (token === '{') blocks.push(beforePrevious === 'oneof' ? block : { keyword: beforePrevious, members: 0 });
    if (token === '}') blocks.pop();
    [beforePrevious, previous] = [previous, token];
    if (isCostly(token, block.keyword)) {
      squares += 2 * block.members + 1;
      block.members += 1;
    }
    if (squares > MAX_PROTOBUF_FIELDS ** 2) {
      tokens.fail(
        `the messages have too many fields: the limit is ${MAX_PROTOBUF_FIELDS} in one, and lower for several`,
      );
    }
    // protobufjs would drop such a declaration without an error.
    if (/\b__proto__\b/.test(token) && !isQuoted(token)) tokens.fail('the name __proto__ is not allowed');
  };
}

/** Whether the token stands for a field or a reserved entry of the block that began with `keyword`. */
function isCostly(token: string, keyword: string): boolean {
  if (['', 'service', 'extend'].includes(keyword)) return false;
  return token === (keyword === 'enum' ? 'reserved' : ';') || token === ',';
}

function takeImport(tokens: Tokens): Import {
  const modifier = (['public', 'weak'] as const).find((word) => tokens.skip(word)) ?? '';
  // Edition 2024 can import a file for its options alone. An ordinary import does that too.
  tokens.skip('option');
  return { modifier, path: takeString(tokens) };
}

function takeString(tokens: Tokens): string {
  if (!isQuoted(tokens.ahead)) tokens.fail('a string is expected');
  return unquote(takeLiteral(tokens)).toString();
}

function takeLiteral(tokens: Tokens): string {
  if (WORD.test(tokens.ahead)) return tokens.take();
  const parts: Buffer[] = [];
  while (isQuoted(tokens.ahead)) parts.push(unquote(tokens.take()));
  return parts.length > 0 ? quote(Buffer.concat(parts)) : tokens.fail('a value is expected');
}

/** Takes what follows a `[`. */
function takeList<Item>(tokens: Tokens, takeItem: () => Item): Item[] {
  const items: Item[] = [];
  while (!tokens.skip(']')) {
    if (items.length > 0) tokens.expect(',');
    items.push(takeItem());
  }
  return items;
}

function takeName(tokens: Tokens, end: string): string {
  let name = '';
  while (WORD.test(tokens.ahead) || /^[()/]$/.test(tokens.ahead)) name += tokens.take();
  if (name === '' || name.length > MAX_PROTOBUF_NAME_LENGTH) tokens.fail('the name of an option is expected');
  tokens.expect(end);
  return name;
}

function takeOption(tokens: Tokens): Option {
  return { name: takeName(tokens, '='), value: takeValue(tokens, 0) };
}

function takeValue(tokens: Tokens, depth: number): OptionValue {
  if (tokens.ahead !== '{' && tokens.ahead !== '<') return takeLiteral(tokens);
  if (depth >= MAX_DEPTH) tokens.fail(`an option is nested deeper than ${MAX_DEPTH} levels`);
  const end = tokens.take() === '{' ? '}' : '>';
  const members: Option[] = [];
  const takeInner = (): OptionValue => takeValue(tokens, depth + 1);
  while (!tokens.skip(end)) {
    if (!/^[\w[]/.test(tokens.ahead)) tokens.fail(`a name or '${end}' is expected`);
    const name = tokens.skip('[') ? `[${takeName(tokens, ']')}]` : tokens.take();
    tokens.skip(':');
    for (const value of tokens.skip('[') ? takeList(tokens, takeInner) : [takeInner()]) members.push({ name, value });
    if (!tokens.skip(',')) tokens.skip(';');
  }
  return members;
}
