/** Writes a file as .proto text, in Confluent's layout: two spaces per level, and declarations grouped by kind. */
import { InvalidSchema } from '../format.ts';
import { MAX_PROTOBUF_TEXT_LENGTH } from '../limits.ts';
import { isEdition, MAX_FIELD_NUMBER, sortBy } from './file.ts';
import type { Container, Enum, Field, Message, Method, Option, OptionValue, ProtoFile, Range } from './file.ts';
import type { Service, TypeDeclaration } from './file.ts';
import { isQuoted, quoteLoosely, readLoosely, spellDefault } from './literals.ts';

/** A nested list is indented by one level. */
type Lines = readonly (string | Lines)[];

export function print(file: ProtoFile): string {
  const head = [
    ...(file.namesSyntax ? [`${isEdition(file) ? 'edition' : 'syntax'} = "${file.syntax}";`] : []),
    ...(file.package === '' ? [] : [`package ${file.package};`]),
  ];
  const body = sections([
    printImports(file),
    printOptions(file.options),
    printTypes(file, file),
    printExtends(file, file),
    file.services.flatMap(printService),
  ]);
  return render(body.length === 0 ? head : [...head, '', ...body]);
}

/** Confluent drops weak imports. */
function printImports({ imports }: ProtoFile): Lines {
  const kept = sortBy(imports, ({ modifier }) => modifier).filter(({ modifier }) => modifier !== 'weak');
  return kept.map(({ modifier, path }) => `import ${prefix(modifier)}${quoteLoosely(path)};`);
}

function render(all: Lines): string {
  let text = '';
  const write = (lines: Lines, indent: string): void => {
    for (const line of lines) {
      // An empty line has the indentation of the line that opened its block.
      if (typeof line === 'string') text += `${line === '' ? indent.slice(2) : indent}${line}\n`;
      else write(line, `${indent}  `);
      if (text.length <= MAX_PROTOBUF_TEXT_LENGTH) continue;
      throw new InvalidSchema(`the formatted schema has more than ${MAX_PROTOBUF_TEXT_LENGTH} characters`);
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
  if (typeof value === 'string') return [isQuoted(value) ? quoteLoosely(readLoosely(value)) : value];
  if ('items' in value) return ['[', separate(value.items.map(printValue)), ']'];
  return [
    '{',
    separate(value.members.map((member) => surround(`${member.name}: `, printValue(member.value), ''))),
    '}',
  ];
}

function brackets(items: readonly Lines[]): Lines {
  return items.length === 1 ? surround('[', items.flat(), ']') : ['[', separate(items), ']'];
}

/** `type`: the type of the field that has the option. */
function printOption({ name, value }: Option, type?: string): Lines {
  if (typeof value !== 'string') {
    return surround(`${name} = `, 'items' in value ? brackets(value.items.map(printValue)) : printValue(value), '');
  }
  if (type === undefined || (name !== 'default' && name !== 'json_name')) {
    return surround(`${name} = `, printValue(value), '');
  }
  return [`${name} = ${spellDefault(name === 'default' ? type : 'string', value)}`];
}

function printOptions(options: readonly Option[]): Lines {
  return options.flatMap((option) => surround('option ', printOption(option), ';'));
}

function withOptions(text: string, options: readonly Option[], type?: string): Lines {
  if (options.length === 0) return [`${text};`];
  return surround(`${text} `, brackets(options.map((option) => printOption(option, type))), ';');
}

function printRange([first, last]: Range): string {
  return last === undefined ? String(first) : `${first} to ${last < MAX_FIELD_NUMBER ? last : 'max'}`;
}

function printReserved({ reserved }: TypeDeclaration, file: ProtoFile): Lines {
  const printEntry = (entry: Range | string): string => {
    if (typeof entry !== 'string') return printRange(entry);
    return isEdition(file) && /^[A-Za-z_]\w*$/.test(entry) ? entry : quoteLoosely(entry);
  };
  return reserved.map((entries) => `reserved ${entries.map(printEntry).join(', ')};`);
}

function printTypes({ messages, enums }: Container, file: ProtoFile): Lines {
  const head = (word: string, type: TypeDeclaration): string => `${prefix(type.visibility)}${word} ${type.name} `;
  const declared = messages.filter(({ isImplied }) => isImplied !== true);
  return [
    ...declared.flatMap((message) => block(head('message', message), printMembers(message, file))),
    ...enums.flatMap((type) => block(head('enum', type), printValues(type, file))),
  ];
}

function printMembers(message: Message, file: ProtoFile): Lines {
  const byOneof = Map.groupBy(message.fields, ({ oneof }) => oneof);
  const printFields = (isGroup: boolean, oneof?: string): Lines =>
    (byOneof.get(oneof) ?? []).flatMap((field) =>
      isGroup === (field.isGroup ?? false) ? printField(field, file) : [],
    );
  return sections([
    printReserved(message, file),
    printOptions(message.options),
    printFields(false),
    message.oneofs.flatMap(({ name, options }) => {
      const fields = [printFields(false, name), printFields(true, name)];
      // If two oneofs have one name, the first gets all their fields.
      byOneof.delete(name);
      return block(`oneof ${name} `, sections([printOptions(options), ...fields]));
    }),
    printFields(true),
    message.extensionRanges.flatMap(({ ranges, options }) =>
      withOptions(`extensions ${ranges.map(printRange).join(', ')}`, options),
    ),
    printExtends(message, file),
    printTypes(message, file),
  ]);
}

function printField({ name, number, label, type, options, inline, isGroup }: Field, file: ProtoFile): Lines {
  if (inline === undefined) return withOptions(`${prefix(label)}${type} ${name} = ${number}`, options, type);
  if (isGroup === true) return block(`${prefix(label)}group ${inline.name} = ${number} `, printMembers(inline, file));
  const types = inline.fields.map((field) => field.type);
  return withOptions(`map<${types.join(', ')}> ${name} = ${number}`, options);
}

function printExtends(container: Container, file: ProtoFile): Lines {
  return container.extends.flatMap(({ extendee, fields }) =>
    block(
      `extend ${extendee} `,
      fields.flatMap((field) => printField(field, file)),
    ),
  );
}

function printValues(type: Enum, file: ProtoFile): Lines {
  return [
    ...printReserved(type, file),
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
