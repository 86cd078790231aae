/** Turns a linked file into a descriptor, in which all names of types are complete. */
import { EDITIONS, LABELS, TYPE_CODES, VISIBILITIES } from './descriptor.ts';
import type * as described from './descriptor.ts';
import { extensionsOf, findLiteral, isEdition, jsonNameOf } from './file.ts';
import type { Declaration, Enum, Field, Import, Message, Option, Range, Service, TypeDeclaration } from './file.ts';
import type { LinkedFile } from './link.ts';
import { isQuoted, quote, readFloat, readInteger, unquote, writeNumber } from './literals.ts';
import type { OptionKind } from './options.ts';
import { isScalar, SCALARS, shortenFloat } from './scalars.ts';
import type { Scope } from './scope.ts';

export type WriteOptions = (kind: OptionKind, options: readonly Option[], scope: Scope) => Uint8Array;

interface Context extends LinkedFile {
  readonly writeOptions: WriteOptions;
  readonly fillsJsonNames: boolean;
}

/** `fillsJsonNames`: as protoc does. Confluent does not, so that the descriptor gives the stored text again. */
export function toDescriptor(
  linked: LinkedFile,
  writeOptions: WriteOptions,
  fillsJsonNames = false,
): described.FileDescriptor {
  const { file } = linked;
  const context = { ...linked, writeOptions, fillsJsonNames };
  const imports = [...new Map(file.imports.map((entry) => [entry.path, entry])).values()];
  const indexesOf = (modifier: Import['modifier']): number[] =>
    imports.flatMap((entry, index) => (entry.modifier === modifier ? [index] : []));
  return {
    // The text of a file has no name, but clients need one. Confluent uses this one too.
    ...describe('File', { name: 'default', options: file.options }, context),
    package: file.package || undefined,
    dependency: imports.map(({ path }) => path),
    publicDependency: indexesOf('public'),
    weakDependency: indexesOf('weak'),
    messageType: file.messages.map((message) => describeMessage(message, context)),
    enumType: file.enums.map((type) => describeEnum(type, context)),
    service: file.services.map((service) => describeService(service, context)),
    extension: extensionsOf(file).map((field) => describeField(field, context)),
    syntax: isEdition(file) ? 'editions' : file.syntax,
    edition: EDITIONS.get(file.syntax),
  };
}

function describe(kind: OptionKind, { name, options }: Declaration, context: Context): described.Described {
  return { name, options: options.length === 0 ? undefined : context.writeOptions(kind, options, context.scope) };
}

function describeRanges(ranges: readonly Range[], beyondEnd: number): described.RangeDescriptor[] {
  return ranges.map(([start, last = start]) => ({ start, end: last + beyondEnd }));
}

function describeType(kind: 'Message' | 'Enum', type: TypeDeclaration, context: Context): described.TypeDescriptor {
  const reserved = type.reserved.flat();
  return {
    ...describe(kind, type, context),
    visibility: type.visibility && VISIBILITIES.indexOf(type.visibility),
    reservedRange: describeRanges(
      reserved.filter((entry) => typeof entry !== 'string'),
      kind === 'Message' ? 1 : 0,
    ),
    reservedName: reserved.filter((entry) => typeof entry === 'string'),
  };
}

function describeMessage(message: Message, outer: Context): described.MessageDescriptor {
  const context = { ...outer, scope: outer.scopes.get(message) ?? outer.scope };
  const oneofDecl = message.oneofs.map((oneof) => describe('Oneof', oneof, context));
  const indexes = new Map<string | undefined, number>(message.oneofs.map(({ name }, index) => [name, index]));
  const taken = new Set([message.fields, message.oneofs, message.messages].flat().map(({ name }) => name));
  const fields = message.fields.map((field) => {
    const descriptor = describeField(field, context);
    if (descriptor.proto3Optional !== true) return { ...descriptor, oneofIndex: indexes.get(field.oneof) };
    // An optional field of proto3 gets a oneof of its own, after the declared ones.
    let name = field.name.replace(/^_?/, '_');
    if (taken.has(name)) name = `X${name}`;
    if (taken.has(name)) name += `_${oneofDecl.length}`;
    taken.add(name);
    return { ...descriptor, oneofIndex: oneofDecl.push({ name }) - 1 };
  });
  return {
    ...describeType('Message', message, outer),
    field: fields,
    oneofDecl,
    nestedType: message.messages.map((nested) => describeMessage(nested, context)),
    enumType: message.enums.map((type) => describeEnum(type, context)),
    extension: extensionsOf(message).map((field) => describeField(field, context)),
    extensionRange: describeRanges(
      message.extensionRanges.flatMap(({ ranges }) => ranges),
      1,
    ),
  };
}

function describeField(field: Field, context: Context): described.FieldDescriptor {
  const options = field.options.filter(({ name }) => name !== 'default' && name !== 'json_name');
  const jsonName = findLiteral(field.options, 'json_name');
  const usualName = context.fillsJsonNames ? jsonNameOf(field.name) : undefined;
  const defaultLiteral = findLiteral(field.options, 'default');
  return {
    ...describe('Field', { name: field.name, options }, context),
    ...describeFieldType(field, context),
    number: field.number,
    label: LABELS.indexOf(field.label || 'optional'),
    extendee: field.extendee && context.scope.complete(field.extendee),
    defaultValue: defaultLiteral && describeDefault(field.type, defaultLiteral),
    jsonName: jsonName === undefined ? usualName : unquote(jsonName).toString(),
    proto3Optional: (context.file.syntax === 'proto3' && field.label === 'optional') || undefined,
  };
}

function describeFieldType({ type, isGroup }: Field, context: Context): described.FieldDescriptor {
  if (isScalar(type)) return { type: SCALARS[type].code };
  const kind = isGroup === true ? 'group' : (context.scope.findType(type)?.kind ?? 'message');
  return { type: TYPE_CODES[kind], typeName: context.scope.complete(type) };
}

function describeDefault(type: string, literal: string): string {
  if (type === 'bytes') return quote(unquote(literal), true).slice(1, -1);
  if (isQuoted(literal)) return unquote(literal).toString();
  if (type !== 'float' && type !== 'double') return readInteger(literal) ?? literal;
  const number = readFloat(literal) ?? NaN;
  return writeNumber(type === 'float' ? shortenFloat(Math.fround(number)) : number);
}

function describeEnum(type: Enum, context: Context): described.EnumDescriptor {
  const value = type.values.map((entry) => ({ ...describe('EnumValue', entry, context), number: entry.number }));
  return { ...describeType('Enum', type, context), value };
}

function describeService(service: Service, context: Context): described.ServiceDescriptor {
  const method = service.methods.map(({ request, response, ...declaration }) => ({
    ...describe('Method', declaration, context),
    inputType: context.scope.complete(request.type),
    outputType: context.scope.complete(response.type),
    clientStreaming: request.isStream || undefined,
    serverStreaming: response.isStream || undefined,
  }));
  return { ...describe('Service', service, context), method };
}
