/** Reads .proto text. It takes what protoc takes, and also what only the laxer parser of Confluent's registry does. */
import type { ValidationError } from '../format.ts';
import { MAX_PROTOBUF_NAME_LENGTH } from '../limits.ts';
import { emptyMessage, entryNameOf, isEdition, MAX_FIELD_NUMBER } from './file.ts';
import type { Enum, Extend, Field, Import, Message, Method, Option, ProtoFile, Range, Service } from './file.ts';
import { isQuoted, readInteger, readLoosely } from './literals.ts';
import { readBrackets, readOption } from './read-options.ts';
import { Tokens } from './tokens.ts';

/** A file or a message while it is read. */
type Draft = { -readonly [Key in keyof Message]: Message[Key] extends readonly (infer Item)[] ? Item[] : Message[Key] };

/** What reads a statement, by its first word. */
type Statements = Readonly<Record<string, () => unknown>>;

interface Context {
  readonly tokens: Tokens;
  readonly syntax: string;
  readonly draft: Draft;
}

export function readText(text: string): { file: ProtoFile; validationErrors: ValidationError[] } {
  const tokens = new Tokens(text);
  if (text.trim() === '') tokens.flag('the schema is empty');
  const written = readSyntax(tokens);
  const draft = emptyMessage('') as Draft;
  const context = { tokens, syntax: written ?? 'proto2', draft };
  const imports: Import[] = [];
  const services: Service[] = [];
  let name = '';
  readStatements(tokens, '', {
    ...typeStatements(context),
    package: () => (name = ended(tokens, readTypeName(tokens))),
    import: () => imports.push(ended(tokens, readImport(tokens))),
    service: () => services.push(readService(tokens)),
  });
  const { options, enums, extends: extended, messages } = finish(draft);
  const head = { syntax: context.syntax, namesSyntax: written !== undefined, package: name, imports };
  return {
    file: { ...head, options, messages, enums, extends: extended, services },
    validationErrors: tokens.validationErrors,
  };
}

function ended<Result>(tokens: Tokens, result: Result): Result {
  tokens.expect(';');
  return result;
}

function readSyntax(tokens: Tokens): string | undefined {
  while (tokens.skip(';')) if (tokens.ahead === 'syntax') tokens.flagStrict('a ; before the syntax');
  if (!tokens.skip('syntax') && !tokens.skip('edition')) return undefined;
  tokens.expect('=');
  const syntax = readLoosely(tokens.takeString());
  if (!/^(proto[23]|20\d\d)$/.test(syntax)) tokens.fail('the syntax must be "proto2" or "proto3"');
  if (isEdition({ syntax })) tokens.flagStrict('editions');
  return ended(tokens, syntax);
}

function readImport(tokens: Tokens): Import {
  const modifier = (['public', 'weak'] as const).find((word) => tokens.skip(word)) ?? '';
  // Edition 2024 can import a file for its options alone. An ordinary import does that too.
  if (tokens.skip('option')) tokens.flagStrict('an import for options');
  // Confluent drops the parts of a path that say nothing.
  const path = readLoosely(tokens.takeString()).replace(/[\\/]+/g, '/');
  return { modifier, path: path.replace(/(?<=^|\/)\.\//g, '') };
}

function readStatements(tokens: Tokens, end: string, statements: Statements, readOther?: () => unknown): void {
  while (!tokens.skip(end)) {
    if (tokens.skip(';')) continue;
    if (Object.hasOwn(statements, tokens.ahead)) statements[tokens.take()]?.();
    else if (readOther !== undefined) readOther();
    else tokens.fail(tokens.ahead === '' ? `'${end}' is expected` : `${JSON.stringify(tokens.ahead)} is unexpected`);
  }
}

/** Returns the options of the block. */
function readBlock(tokens: Tokens, statements: Statements, readOther?: () => unknown): Option[] {
  const options: Option[] = [];
  const option = (): unknown => options.push(ended(tokens, readOption(tokens)));
  tokens.expect('{');
  tokens.nest(() => {
    readStatements(tokens, '}', { option, ...statements }, readOther);
  });
  return options;
}

/** The statements that a file and a message have in common. */
function typeStatements(context: Context): Statements {
  const { tokens, draft } = context;
  const declare = (word: string, visibility?: 'local' | 'export'): unknown => {
    if (word === 'message') return draft.messages.push({ ...readMessage(tokens.takeWord(), context), visibility });
    return word === 'enum' ? draft.enums.push({ ...readEnum(tokens), visibility }) : tokens.fail('a type is expected');
  };
  return {
    option: () => draft.options.push(ended(tokens, readOption(tokens))),
    reserved: () => draft.reserved.push(readReserved(tokens, MAX_FIELD_NUMBER)),
    message: () => declare('message'),
    enum: () => declare('enum'),
    extend: () => draft.extends.push(readExtend(context)),
    ...(Number(context.syntax) >= 2024 && {
      local: () => declare(tokens.take(), 'local'),
      export: () => declare(tokens.take(), 'export'),
    }),
  };
}

/**
 * Completes a message so that its printed text describes the same message: oneofs come last, and so do the messages
 * that fields imply.
 */
function finish(draft: Draft): Message {
  const rank = ({ isImplied, options }: Message): number => (isImplied === true ? 1 + Math.sign(options.length) : 0);
  draft.fields.sort((a, b) => Number(a.oneof !== undefined) - Number(b.oneof !== undefined));
  draft.messages.sort((a, b) => rank(a) - rank(b));
  return draft;
}

function readMessage(name: string, outer: Context): Message {
  const draft = emptyMessage(name) as Draft;
  const context = { ...outer, draft };
  const { tokens } = context;
  const statements = {
    ...typeStatements(context),
    extensions: () => {
      const ranges = tokens.takeSeveral(() => readRange(tokens, MAX_FIELD_NUMBER));
      draft.extensionRanges.push(ended(tokens, { ranges, options: readBrackets(tokens) }));
    },
    oneof: () => {
      const oneof = tokens.takeWord();
      const options = readBlock(tokens, {}, () => {
        draft.fields.push({ ...readField('', context), oneof });
        if (tokens.ahead === ';') tokens.flag('a oneof cannot have an extra ;');
      });
      draft.oneofs.push({ name: oneof, options });
    },
  };
  readBlock(tokens, statements, () => draft.fields.push(readField(readLabel(context), context)));
  return finish(draft);
}

function readExtend(context: Context): Extend {
  const extendee = readTypeName(context.tokens);
  const fields: Field[] = [];
  readBlock(context.tokens, {}, () => fields.push({ ...readField(readLabel(context), context), extendee }));
  return { extendee, fields };
}

function readLabel({ tokens, syntax }: Context): Field['label'] {
  const label = (['optional', 'required', 'repeated'] as const).find((word) => tokens.skip(word)) ?? '';
  if (tokens.ahead === 'map') {
    if (label !== '') tokens.flag('a map cannot have a label');
  } else if (label === '' && syntax === 'proto2') tokens.flag('a field of proto2 needs a label');
  if (label === 'required' && syntax === 'proto3') tokens.flag('a field of proto3 cannot be required');
  return label;
}

function readField(label: Field['label'], context: Context): Field {
  const { tokens, draft } = context;
  const type = readTypeName(tokens);
  const pair = readPair(type, tokens);
  const { name, number, options } = readMember(tokens);
  const field = { name, number, label, type, options: putSettingsLast(options) };
  if (type === 'group' && tokens.ahead === '{') {
    const inline = { ...readMessage(name, context), isImplied: true };
    draft.messages.push(inline);
    if (options.length > 0 || !hasOnlyFields(inline)) tokens.flagStrict('a group with more than plain fields');
    return { ...field, name: name.toLowerCase(), type: name, options: [], isGroup: true, inline };
  }
  tokens.endMember();
  if (pair === undefined) return field;
  const inline = entryOf(name, pair);
  draft.messages.push(inline);
  return { ...field, label: 'repeated', type: inline.name, inline };
}

/** Reads the types of a map. One that is a map again stays a name, which no file declares. */
function readPair(type: string, tokens: Tokens): string[] | undefined {
  if (type !== 'map' || !tokens.skip('<')) return undefined;
  const pair = tokens.takeSeveral(() => {
    const name = readTypeName(tokens);
    const inner = tokens.nest(() => readPair(name, tokens));
    return inner === undefined ? name : `map<${inner.join(', ')}>`;
  });
  if (pair.length !== 2) tokens.fail('a map needs two types');
  tokens.expect('>');
  return pair;
}

/** `default` and `json_name` only look like options. Confluent writes them after the real ones. */
function putSettingsLast(options: readonly Option[]): Option[] {
  const names = ['default', 'json_name'];
  const settings = names.flatMap((name) => options.findLast((option) => option.name === name) ?? []);
  return [...options.filter(({ name }) => !names.includes(name)), ...settings];
}

function hasOnlyFields({ fields, messages, ...rest }: Message): boolean {
  const isPlain = fields.every(({ isGroup }) => isGroup !== true) && messages.every(({ isImplied }) => isImplied);
  return isPlain && Object.values(rest).every((member) => !Array.isArray(member) || member.length === 0);
}

function entryOf(fieldName: string, types: readonly string[]): Message {
  return {
    ...emptyMessage(entryNameOf(fieldName)),
    isImplied: true,
    options: [{ name: 'map_entry', value: 'true' }],
    fields: types.map((type, at) => ({
      name: at === 0 ? 'key' : 'value',
      number: at + 1,
      label: '',
      type,
      options: [],
    })),
  };
}

/** The part that a field and a value of an enum have in common. */
function readMember(tokens: Tokens): Enum['values'][number] {
  const name = tokens.takeWord();
  if (/^\d/.test(name)) tokens.flag('the name of a field or of a value cannot begin with a digit');
  tokens.expect('=');
  return { name, number: readNumber(tokens), options: readBrackets(tokens) };
}

function readTypeName(tokens: Tokens): string {
  let name = tokens.takeWord();
  while (tokens.ahead.startsWith('.') || (name.endsWith('.') && tokens.ahead !== ';')) {
    if (name.endsWith('.')) tokens.flagStrict('a blank after a dot');
    name += tokens.takeWord();
    if (name.length > MAX_PROTOBUF_NAME_LENGTH)
      tokens.fail(`a name is longer than ${MAX_PROTOBUF_NAME_LENGTH} characters`);
  }
  return name;
}

function readNumber(tokens: Tokens): number {
  if (/^-0x/i.test(tokens.ahead)) tokens.flagStrict('a negative hexadecimal number');
  const number = Number(readInteger(tokens.ahead) ?? /^\d+$/.exec(tokens.ahead)?.[0]);
  if (number !== (number | 0)) tokens.fail('a 32-bit integer is expected');
  tokens.take();
  return number;
}

function readRange(tokens: Tokens, max: number): Range {
  const first = readNumber(tokens);
  if (!tokens.skip('to')) return [first];
  if (/^0x/i.test(tokens.ahead)) tokens.flagStrict('a hexadecimal end of a range');
  return [first, tokens.skip('max') ? max : readNumber(tokens)];
}

function readReserved(tokens: Tokens, max: number): (Range | string)[] {
  const entries = tokens.takeSeveral(() => {
    if (isQuoted(tokens.ahead)) return readLoosely(tokens.takeString());
    if (/^[-\d]/.test(tokens.ahead)) return readRange(tokens, max);
    tokens.flagStrict('a reserved name without quotes');
    return tokens.takeWord();
  });
  tokens.endMember();
  return entries;
}

function readEnum(tokens: Tokens): Enum {
  const name = tokens.takeWord();
  const reserved: (Range | string)[][] = [];
  const values: Enum['values'][number][] = [];
  const options = readBlock(tokens, { reserved: () => reserved.push(readReserved(tokens, 2 ** 31 - 1)) }, () => {
    values.push(readMember(tokens));
    tokens.endMember();
  });
  return { name, options, reserved, values };
}

function readService(tokens: Tokens): Service {
  const name = tokens.takeWord();
  const methods: Method[] = [];
  return { name, options: readBlock(tokens, { rpc: () => methods.push(readMethod(tokens)) }), methods };
}

function readMethod(tokens: Tokens): Method {
  const readSide = (): Method['request'] => {
    tokens.expect('(');
    const side = { isStream: tokens.skip('stream'), type: readTypeName(tokens) };
    tokens.expect(')');
    return side;
  };
  const name = tokens.takeWord();
  const request = readSide();
  tokens.expect('returns');
  return { name, request, response: readSide(), options: tokens.skip(';') ? [] : readBlock(tokens, {}) };
}
