/** Reads the options of .proto text. Their literals stay as they were written. */
import { MAX_PROTOBUF_NAME_LENGTH } from '../limits.ts';
import { toMembers, type Option, type OptionValue } from './file.ts';
import { isQuoted, isWord } from './literals.ts';
import type { Tokens } from './tokens.ts';

/** Reads what follows the word `option`. */
export function readOption(tokens: Tokens): Option {
  const name = readName(tokens, '=');
  if (/[^)]\.\(/.test(name)) tokens.flagStrict('an extension after a plain name in the name of an option');
  return { name, value: readValue(tokens) };
}

/** Reads the options in brackets, if there are any. */
export function readBrackets(tokens: Tokens): Option[] {
  if (!tokens.skip('[')) return [];
  if (tokens.ahead === ']') tokens.flagStrict('empty brackets');
  const options = tokens.ahead === ']' ? [] : tokens.takeSeveral(() => readOption(tokens));
  tokens.expect(']');
  return options;
}

function readList(tokens: Tokens): OptionValue {
  const items: OptionValue[] = [];
  while (!tokens.skip(']')) {
    items.push(readValue(tokens));
    if (tokens.ahead !== ']') tokens.expect(',');
  }
  return { items };
}

function readName(tokens: Tokens, end: string): string {
  let name = '';
  while (isWord(tokens.ahead) || /^[()/]$/.test(tokens.ahead)) name += tokens.take();
  if (name === '' || name.length > MAX_PROTOBUF_NAME_LENGTH) tokens.fail('the name of an option is expected');
  if (name.includes('/')) tokens.flagStrict('the URL of a type in an option');
  tokens.expect(end);
  return name;
}

function readValue(tokens: Tokens): OptionValue {
  if (isQuoted(tokens.ahead)) return tokens.takeString();
  if (tokens.skip('[')) return tokens.nest(() => readList(tokens));
  if (tokens.skip('{')) return tokens.nest(() => readMembers(tokens, '}'));
  if (tokens.skip('<')) {
    tokens.flagStrict('an option between < and >');
    return tokens.nest(() => readMembers(tokens, '>'));
  }
  if (!tokens.ahead.includes('+')) return tokens.takeWord();
  tokens.flagStrict('a + in a number');
  return tokens.take();
}

function readMembers(tokens: Tokens, end: string): OptionValue {
  const members: Option[] = [];
  while (!tokens.skip(end)) {
    const name = tokens.skip('[') ? `[${readName(tokens, ']')}]` : tokens.takeWord();
    if (!tokens.skip(':') && tokens.ahead !== '{') tokens.flagStrict('a value without a colon in an option');
    members.push({ name, value: readValue(tokens) });
    if (!tokens.skip(',')) tokens.skip(';');
  }
  return { members: toMembers(members) };
}
