/** Turns a descriptor into a `ProtoFile`. */
import { InvalidSchema } from '../format.ts';
import { EDITIONS, LABELS, TYPE_CODES, VISIBILITIES } from './descriptor.ts';
import type * as described from './descriptor.ts';
import { isMapEntry, sortBy } from './file.ts';
import type { Container, Declaration, Enum, Field, Import, Message, Option, ProtoFile, Range } from './file.ts';
import type { Service, TypeDeclaration } from './file.ts';
import { isWord, quote, unquote } from './literals.ts';
import type { OptionKind } from './options.ts';
import { SCALARS } from './scalars.ts';

export type ReadOptions = (kind: OptionKind, bytes: Uint8Array | undefined) => Option[];

interface Context {
  readonly syntax: string;
  readonly readOptions: ReadOptions;
}

const SCALAR_NAMES = new Map<number | undefined, string>(
  Object.entries(SCALARS).map(([name, { code }]) => [code, name]),
);

export function fromDescriptor(file: described.FileDescriptor, readOptions: ReadOptions): ProtoFile {
  const context = { syntax: syntaxOf(file), readOptions };
  const publics = new Set(file.publicDependency);
  const weaks = new Set(file.weakDependency);
  const imports = [...file.dependency, ...(file.optionDependency ?? [])].map((path, index): Import => {
    if (publics.has(index)) return { path, modifier: 'public' };
    return { path, modifier: weaks.has(index) ? 'weak' : '' };
  });
  const { fields: _none, ...contents } = readContents({ ...file, nestedType: file.messageType }, [], context);
  return {
    ...contents,
    syntax: context.syntax,
    namesSyntax: Boolean(file.syntax),
    package: file.package === undefined || file.package === '' ? '' : checked(file.package),
    imports,
    options: readOptions('File', file.options),
    services: file.service.map((service) => readService(service, context)),
  };
}

function syntaxOf({ syntax = '', edition }: described.FileDescriptor): string {
  if (['', 'proto2', 'proto3'].includes(syntax)) return syntax || 'proto2';
  const year = [...EDITIONS].find(([, number]) => number === edition)?.[0];
  if (syntax === 'editions' && year !== undefined) return year;
  throw new InvalidSchema(
    `the descriptor must be of proto2, proto3, or the editions ${[...EDITIONS.keys()].join(', ')}`,
  );
}

/** Validates a name, which is printed into the .proto text unescaped and must not inject a statement. */
function checked(name = ''): string {
  if (isWord(name)) return name;
  throw new InvalidSchema(`${JSON.stringify(name)} is not a valid name`);
}

function readDeclaration(kind: OptionKind, { name, options }: described.Described, context: Context): Declaration {
  return { name: checked(name), options: context.readOptions(kind, options) };
}

function readRanges(ranges: readonly described.RangeDescriptor[], beyondEnd: number): Range[] {
  return ranges.map(({ start = 0, end = 0 }) => (start === end - beyondEnd ? [start] : [start, end - beyondEnd]));
}

function readType(kind: 'Message' | 'Enum', type: described.TypeDescriptor, context: Context): TypeDeclaration {
  return {
    ...readDeclaration(kind, type, context),
    visibility: VISIBILITIES[type.visibility ?? 0],
    reserved: [...readRanges(type.reservedRange, kind === 'Message' ? 1 : 0), ...type.reservedName].map((one) => [one]),
  };
}

/**
 * Reads a container's declarations. A proto2 group becomes part of its field. A map entry stays a message, as in
 * Confluent.
 */
function readContents(
  container: Pick<described.MessageDescriptor, 'nestedType' | 'enumType' | 'extension'>,
  fields: readonly Field[],
  context: Context,
): Container & Pick<Message, 'fields'> {
  const declared = container.nestedType.map((nested) => readMessage(nested, context));
  const byName = new Map(declared.map((message) => [message.name, message]));
  const groups = new Map<Message, Message>();
  const withGroup = (field: Field): Field => {
    const group = field.isGroup === true ? byName.get(field.type.slice(field.type.lastIndexOf('.') + 1)) : undefined;
    if (group === undefined || groups.has(group)) return { ...field, isGroup: false };
    groups.set(group, { ...group, isImplied: true });
    return { ...field, options: [], inline: groups.get(group) };
  };
  const own = sortBy(fields, ({ oneof }) => Number(oneof !== undefined)).map(withGroup);
  const extensions = container.extension.map((field) => withGroup(readField(field, [], context)));
  const others = declared.filter((message) => !groups.has(message));
  const end = declared.findLastIndex((message) => !isMapEntry(message)) + 1 - groups.size;
  return {
    fields: own,
    messages: [...others.slice(0, end), ...groups.values(), ...others.slice(end)],
    enums: container.enumType.map((type) => readEnum(type, context)),
    extends: [...Map.groupBy(extensions, ({ extendee }) => checked(extendee))].map(([extendee, all]) => ({
      extendee,
      fields: all,
    })),
  };
}

function readMessage(message: described.MessageDescriptor, context: Context): Message {
  // A descriptor puts each optional field of proto3 into a oneof of its own.
  const used = new Set(message.field.filter((field) => field.proto3Optional !== true).map((field) => field.oneofIndex));
  const oneofs = message.oneofDecl.map((oneof, index) =>
    used.has(index) ? readDeclaration('Oneof', oneof, context) : undefined,
  );
  const fields = message.field.map((field) => readField(field, oneofs, context));
  return {
    ...readType('Message', message, context),
    ...readContents(message, fields, context),
    oneofs: oneofs.filter((oneof) => oneof !== undefined),
    extensionRanges: readRanges(message.extensionRange, 1).map((range) => ({ ranges: [range], options: [] })),
  };
}

function readField(
  field: described.FieldDescriptor,
  oneofs: readonly (Declaration | undefined)[],
  context: Context,
): Field {
  const { name, options } = readDeclaration('Field', field, context);
  const oneof = oneofs[field.oneofIndex ?? -1]?.name;
  const type = SCALAR_NAMES.get(field.type) ?? checked(field.typeName);
  const { jsonName, defaultValue } = field;
  return {
    name,
    number: field.number ?? 0,
    label: oneof === undefined ? labelOf(field, context) : '',
    type,
    isGroup: field.type === TYPE_CODES.group && context.syntax === 'proto2',
    oneof,
    extendee: field.extendee,
    options: [
      ...options,
      ...(defaultValue === undefined ? [] : [{ name: 'default', value: defaultLiteralOf(type, defaultValue) }]),
      ...(jsonName === undefined ? [] : [{ name: 'json_name', value: quote(jsonName) }]),
    ],
  };
}

function labelOf(field: described.FieldDescriptor, context: Context): Field['label'] {
  const label = LABELS[field.label ?? 1] ?? '';
  return label === 'optional' && context.syntax !== 'proto2' && field.proto3Optional !== true ? '' : label;
}

function defaultLiteralOf(type: string, text: string): string {
  if (type === 'bytes') return quote(unquote(`"${text}"`));
  return type !== 'string' && /^[-+\w.]+$/.test(text) ? text : quote(text);
}

function readEnum(type: described.EnumDescriptor, context: Context): Enum {
  const values = type.value.map((value) => ({
    ...readDeclaration('EnumValue', value, context),
    number: value.number ?? 0,
  }));
  return { ...readType('Enum', type, context), values };
}

function readService(service: described.ServiceDescriptor, context: Context): Service {
  const methods = service.method.map((method) => ({
    ...readDeclaration('Method', method, context),
    request: { type: checked(method.inputType), isStream: method.clientStreaming === true },
    response: { type: checked(method.outputType), isStream: method.serverStreaming === true },
  }));
  return { ...readDeclaration('Service', service, context), methods };
}
