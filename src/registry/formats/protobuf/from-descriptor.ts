/** Turns a descriptor into a `ProtoFile`. */
import { InvalidSchema } from '../format.js';
import { EDITIONS, LABELS, TYPE_CODES, VISIBILITIES } from './descriptor.js';
import type * as described from './descriptor.js';
import { jsonNameOf } from './file.js';
import type { Declaration, Enum, Field, Import, Message, Option, ProtoFile, Range } from './file.js';
import type { Service, TypeDeclaration } from './file.js';
import { quote, unquote } from './literals.js';
import type { OptionKind } from './options.js';
import { SCALARS } from './scalars.js';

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
  const [publics, weaks] = [new Set(file.publicDependency), new Set(file.weakDependency)];
  const imports = [...file.dependency, ...(file.optionDependency ?? [])].map((path, index): Import => {
    if (publics.has(index)) return { path, modifier: 'public' };
    return { path, modifier: weaks.has(index) ? 'weak' : '' };
  });
  return {
    syntax: context.syntax,
    package: file.package ?? '',
    imports,
    options: readOptions('File', file.options),
    messages: file.messageType.map((message) => readMessage(message, context)),
    enums: file.enumType.map((type) => readEnum(type, context)),
    extensions: file.extension.map((field) => readField(field, [], context)),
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

function readDeclaration(kind: OptionKind, { name = '', options }: described.Described, context: Context): Declaration {
  return { name, options: context.readOptions(kind, options) };
}

function readRanges(ranges: readonly described.RangeDescriptor[], beyondEnd: number): Range[] {
  return ranges.map(({ start = 0, end = 0 }) => [start, end - beyondEnd]);
}

function readType(kind: 'Message' | 'Enum', type: described.TypeDescriptor, context: Context): TypeDeclaration {
  return {
    ...readDeclaration(kind, type, context),
    visibility: VISIBILITIES[type.visibility ?? 0],
    reservedRanges: readRanges(type.reservedRange, kind === 'Message' ? 1 : 0),
    reservedNames: type.reservedName,
  };
}

function readMessage(message: described.MessageDescriptor, context: Context): Message {
  // A descriptor puts each optional field of proto3 into a oneof of its own.
  const synthetic = new Set(message.field.filter((field) => field.proto3Optional).map((field) => field.oneofIndex));
  const oneofs = message.oneofDecl.map((oneof, index) =>
    synthetic.has(index) ? undefined : readDeclaration('Oneof', oneof, context),
  );
  return {
    ...readType('Message', message, context),
    fields: message.field.map((field) => readField(field, oneofs, context)),
    oneofs: oneofs.filter((oneof) => oneof !== undefined),
    messages: message.nestedType.map((nested) => readMessage(nested, context)),
    enums: message.enumType.map((type) => readEnum(type, context)),
    extensions: message.extension.map((field) => readField(field, [], context)),
    extensionRanges: readRanges(message.extensionRange, 1),
  };
}

function readField(
  field: described.FieldDescriptor,
  oneofs: readonly (Declaration | undefined)[],
  context: Context,
): Field {
  const { name, options } = readDeclaration('Field', field, context);
  const oneof = oneofs[field.oneofIndex ?? -1]?.name;
  const type = SCALAR_NAMES.get(field.type) ?? field.typeName ?? '';
  const { jsonName = jsonNameOf(name), defaultValue } = field;
  return {
    name,
    number: field.number ?? 0,
    label: oneof === undefined ? labelOf(field, context) : '',
    type,
    isGroup: field.type === TYPE_CODES.group && context.syntax === 'proto2',
    oneof,
    extendee: field.extendee,
    options: [
      ...(defaultValue === undefined ? [] : [{ name: 'default', value: defaultLiteralOf(type, defaultValue) }]),
      ...(jsonName === jsonNameOf(name) ? [] : [{ name: 'json_name', value: quote(jsonName) }]),
      ...options,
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
    request: { type: method.inputType ?? '', isStream: method.clientStreaming === true },
    response: { type: method.outputType ?? '', isStream: method.serverStreaming === true },
  }));
  return { ...readDeclaration('Service', service, context), methods };
}
