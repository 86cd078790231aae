/** Writes a file as .proto text, in Confluent's layout: two blanks for a level, and each kind of member together. */
import { InvalidSchema } from '../format.js';
import { MAX_PROTOBUF_TEXT_LENGTH } from '../limits.js';
import { entryNameOf, groupBy, isEdition, isMapEntry, MAX_FIELD_NUMBER } from './file.js';
import type { Container, Enum, Field, Message, Method, Option, OptionValue, ProtoFile, Range } from './file.js';
import type { Service, TypeDeclaration } from './file.js';
import { quote } from './literals.js';
import { isName } from './scope.js';

/** A nested list is indented by one level. */
type Lines = readonly (string | Lines)[];

interface Context {
  readonly file: ProtoFile;
  /** The messages that are written as part of a field: groups, and the entries of maps. */
  readonly inlined: ReadonlyMap<Field, Message>;
}

export function print(file: ProtoFile): string {
  const context = { file, inlined: findInlined(file, file.extensions) };
  const head = [
    `${isEdition(file) ? 'edition' : 'syntax'} = "${file.syntax}";`,
    ...(file.package === '' ? [] : [`package ${file.package};`]),
  ];
  const imports = file.imports.map(({ modifier, path }) => `import ${prefix(modifier)}${quote(path)};`);
  const lines = sections([
    head,
    imports,
    printOptions(file.options),
    printTypes(file, context),
    printExtensions(file.extensions, context),
    file.services.flatMap(printService),
  ]);
  return render(lines);
}

function render(all: Lines): string {
  let text = '';
  const write = (lines: Lines, indent: string): void => {
    for (const line of lines) {
      if (typeof line === 'string') text += line === '' ? '\n' : `${indent}${line}\n`;
      else write(line, `${indent}  `);
      if (text.length <= MAX_PROTOBUF_TEXT_LENGTH) continue;
      throw new InvalidSchema(`the schema has more than ${MAX_PROTOBUF_TEXT_LENGTH} characters when it is laid out`);
    }
  };
  write(all, '');
  return text;
}

function prefix(word: string | undefined): string {
  return word === undefined || word === '' ? '' : `${word} `;
}

function sections(all: readonly Lines[]): Lines {
  return all.filter((lines) => lines.length > 0).flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));
}

/** Puts text before the first line and after the last. Neither of them is ever indented. */
function surround(before: string, lines: Lines, after: string): Lines {
  const opened = lines.with(0, `${before}${lines[0] as string}`);
  return opened.with(-1, `${opened.at(-1) as string}${after}`);
}

function block(head: string, body: Lines): Lines {
  return body.length === 0 ? [`${head}{}`] : [`${head}{`, body, '}'];
}

function separate(items: readonly Lines[]): Lines {
  return items.flatMap((lines, index) => surround('', lines, index < items.length - 1 ? ',' : ''));
}

function printValue(value: OptionValue): Lines {
  if (typeof value === 'string') return [value];
  const members = [...groupBy(value, ({ name }) => name)].map(([name, repeats]) => {
    const items = repeats.map((member) => printValue(member.value));
    return surround(`${name}: `, items.length === 1 ? items.flat() : ['[', separate(items), ']'], '');
  });
  return block('', separate(members));
}

function printOptions(options: readonly Option[]): Lines {
  return options.flatMap(({ name, value }) => surround(`option ${name} = `, printValue(value), ';'));
}

function withOptions(text: string, options: readonly Option[]): Lines {
  const items = options.map(({ name, value }) => surround(`${name} = `, printValue(value), ''));
  if (items.length === 0) return [`${text};`];
  return items.length === 1 ? surround(`${text} [`, items.flat(), '];') : [`${text} [`, separate(items), '];'];
}

function printRange([first, last]: Range, max: number): string {
  return first === last ? String(first) : `${first} to ${last === max ? 'max' : last}`;
}

function printReserved(type: TypeDeclaration, max: number, { file }: Context): Lines {
  const ranges = type.reservedRanges.map((range) => printRange(range, max));
  const names = type.reservedNames.map((name) => (isEdition(file) && isName(name) ? name : quote(name)));
  return [ranges, names].filter((list) => list.length > 0).map((list) => `reserved ${list.join(', ')};`);
}

/**
 * `map<…>` puts its entry after the declared messages. So an entry that comes before one of them is written out, as
 * Confluent does: the index of that message must stay what the client counted.
 */
function findInlined({ messages }: Container, fields: readonly Field[]): Map<Field, Message> {
  const lastDeclared = messages.findLastIndex((message) => !isMapEntry(message));
  const indexes = new Map(messages.map(({ name }, index) => [name, index]));
  const inlined = new Map<Field, Message>();
  for (const field of fields) {
    const index = indexes.get(field.type.slice(field.type.lastIndexOf('.') + 1)) ?? -1;
    const message = messages[index];
    if (message === undefined) continue;
    const isMap = index > lastDeclared && field.label === 'repeated' && message.name === entryNameOf(field.name);
    if (isMap || field.isGroup === true) inlined.set(field, message);
    if (inlined.has(field)) indexes.delete(message.name);
  }
  return inlined;
}

function printTypes({ messages, enums }: Container, context: Context): Lines {
  const inlined = new Set(context.inlined.values());
  const head = (word: string, type: TypeDeclaration): string => `${prefix(type.visibility)}${word} ${type.name} `;
  const declared = messages.filter((message) => !inlined.has(message));
  return [
    ...declared.flatMap((message) => block(head('message', message), printMembers(message, context.file))),
    ...enums.flatMap((type) => block(head('enum', type), printValues(type, context))),
  ];
}

function printMembers(message: Message, file: ProtoFile): Lines {
  const context = { file, inlined: findInlined(message, [...message.fields, ...message.extensions]) };
  const byOneof = groupBy(message.fields, ({ oneof }) => oneof);
  const printFields = (oneof?: string): Lines => (byOneof.get(oneof) ?? []).flatMap((one) => printField(one, context));
  return sections([
    printReserved(message, MAX_FIELD_NUMBER, context),
    printOptions(message.options),
    printFields(),
    message.oneofs.flatMap(({ name, options }) =>
      block(`oneof ${name} `, [...printOptions(options), ...printFields(name)]),
    ),
    message.extensionRanges.map((range) => `extensions ${printRange(range, MAX_FIELD_NUMBER)};`),
    printExtensions(message.extensions, context),
    printTypes(message, context),
  ]);
}

function printField(field: Field, { file, inlined }: Context): Lines {
  const message = inlined.get(field);
  const label = prefix(field.label);
  if (message === undefined) return withOptions(`${label}${field.type} ${field.name} = ${field.number}`, field.options);
  if (field.isGroup === true)
    return block(`${label}group ${message.name} = ${field.number} `, printMembers(message, file));
  const types = message.fields.toSorted((a, b) => a.number - b.number).map(({ type }) => type);
  return withOptions(`map<${types.join(', ')}> ${field.name} = ${field.number}`, field.options);
}

function printExtensions(extensions: readonly Field[], context: Context): Lines {
  return [...groupBy(extensions, ({ extendee }) => extendee)].flatMap(([extendee = '', fields]) =>
    block(
      `extend ${extendee} `,
      fields.flatMap((field) => printField(field, context)),
    ),
  );
}

function printValues(type: Enum, context: Context): Lines {
  return [
    ...printReserved(type, 2 ** 31 - 1, context),
    ...printOptions(type.options),
    ...type.values.flatMap(({ name, number, options }) => withOptions(`${name} = ${number}`, options)),
  ];
}

function printService({ name, options, methods }: Service): Lines {
  return block(`service ${name} `, sections([printOptions(options), methods.flatMap(printMethod)]));
}

function printMethod({ name, options, request, response }: Method): Lines {
  const side = ({ isStream, type }: Method['request']): string => `(${isStream ? 'stream ' : ''}${type})`;
  const head = `rpc ${name} ${side(request)} returns ${side(response)}`;
  return options.length === 0 ? [`${head};`] : surround('', block(`${head} `, printOptions(options)), ';');
}
