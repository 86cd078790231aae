/** Reads .proto text with protobufjs, and turns the objects of that library into a `ProtoFile`. */
import protobuf from 'protobufjs';
import { InvalidSchema } from '../format.js';
import { entryNameOf } from './file.js';
import type { Container, Enum, Field, Message, Option, ProtoFile, Range, Service, TypeDeclaration } from './file.js';
import { prepareText } from './prepare-text.js';

interface Context {
  readonly syntax: string;
  readonly optionsOf: (options: object | undefined) => Option[];
}

export function readText(source: string): ProtoFile {
  const { text, options, imports, syntax } = prepareText(source);
  const optionsOf: Context['optionsOf'] = (found) => Object.keys(found ?? {}).flatMap((key) => options.get(key) ?? []);
  // The hook searches all types again for each extension that is not resolved yet. `link` resolves them instead.
  const root = Object.assign(new protobuf.Root(), { _handleAdd: () => undefined });
  try {
    const name = protobuf.parse(text, root, { keepCase: true }).package ?? '';
    const namespace = name === '' ? root : root.define(name);
    const context = { syntax, optionsOf };
    return {
      ...readContainer(namespace, context),
      syntax,
      package: name,
      imports,
      // An option before the line of the package belongs to the root.
      options: optionsOf({ ...root.options, ...namespace.options }),
      services: select(namespace, protobuf.Service).map((service) => readService(service, context)),
    };
  } catch (error) {
    throw new InvalidSchema((error as Error).message.replace("'null'", 'at the end of the text'));
  }
}

/** Reads one of the files of the package `google.protobuf` that protobufjs has as JSON. */
export function readBundled(json: protobuf.INamespace, syntax: string): ProtoFile {
  const context = { syntax, optionsOf: () => [] };
  const container = readContainer(protobuf.Namespace.fromJSON('', json), context);
  return { ...container, syntax, package: 'google.protobuf', imports: [], options: [], services: [] };
}

function select<Kind>(namespace: protobuf.NamespaceBase, kind: new (...args: never[]) => Kind): Kind[] {
  return namespace.nestedArray.filter((nested) => nested instanceof kind) as Kind[];
}

function isGroupType(type: unknown): boolean {
  return type instanceof protobuf.Type && 'group' in type && type.group === true;
}

function readContainer(namespace: protobuf.NamespaceBase, context: Context): Container {
  // Groups come last, so that the messages have the same indexes after they were printed and read again.
  const types = select(namespace, protobuf.Type).sort((a, b) => Number(isGroupType(a)) - Number(isGroupType(b)));
  return {
    messages: types.map((type) => readMessage(type, context)),
    enums: select(namespace, protobuf.Enum).map((type) => readEnum(type, context)),
    extensions: select(namespace, protobuf.Field).map((field) => readField(field, context)),
  };
}

function readType(type: protobuf.Type | protobuf.Enum, context: Context): TypeDeclaration {
  const reserved = (type.reserved as (Range | string)[] | undefined) ?? [];
  return {
    name: type.name,
    options: context.optionsOf(type.options),
    visibility: type.visibility,
    reservedRanges: reserved.filter((entry) => typeof entry !== 'string'),
    reservedNames: reserved.filter((entry) => typeof entry === 'string'),
  };
}

function readMessage(type: protobuf.Type, context: Context): Message {
  const container = readContainer(type, context);
  const entries = type.fieldsArray.flatMap((field) => (field instanceof protobuf.MapField ? [entryOf(field)] : []));
  const fields = type.fieldsArray.map((field) => readField(field, context));
  const oneofs = type.oneofsArray.filter((oneof) => !oneof.fieldsArray.some(isProto3Optional));
  return {
    ...readType(type, context),
    ...container,
    messages: [...container.messages, ...entries],
    // The printed text has the oneofs last. It must describe the same message as the text that was sent.
    fields: fields.sort((a, b) => Number(a.oneof !== undefined) - Number(b.oneof !== undefined)),
    oneofs: oneofs.map((oneof) => ({ name: oneof.name, options: context.optionsOf(oneof.options) })),
    extensionRanges: (type.extensions as unknown as Range[] | undefined) ?? [],
  };
}

function entryOf(map: protobuf.MapField): Message {
  return {
    name: entryNameOf(map.protoName ?? map.name),
    options: [{ name: 'map_entry', value: 'true' }],
    fields: [
      { name: 'key', number: 1, label: '', type: map.keyType, options: [] },
      { name: 'value', number: 2, label: '', type: map.type, options: [] },
    ],
    ...{ oneofs: [], messages: [], enums: [], extensions: [] },
    ...{ extensionRanges: [], reservedRanges: [], reservedNames: [] },
  };
}

function isProto3Optional(field: protobuf.Field): boolean {
  return field.options?.['proto3_optional'] === true;
}

function readField(field: protobuf.Field, context: Context): Field {
  // The bundled JSON has names in camel case, and the real name beside each that differs.
  const name = field.protoName || field.name;
  const common = { name, number: field.id, options: context.optionsOf(field.options), extendee: field.extend };
  if (field.map) return { ...common, label: 'repeated', type: entryNameOf(name) };
  const isGroup = isGroupType(field.parent?.get(field.type)) && name === protobuf.util.lcFirst(field.type);
  const oneof = isProto3Optional(field) ? undefined : field.partOf?.name;
  const label = oneof === undefined ? labelOf(field, context) : '';
  return { ...common, name: isGroup ? name.toLowerCase() : name, label, type: field.type, isGroup, oneof };
}

function labelOf(field: protobuf.Field, context: Context): Field['label'] {
  const { rule } = field as { rule?: 'required' | 'repeated' };
  return rule ?? (context.syntax === 'proto2' || isProto3Optional(field) ? 'optional' : '');
}

function readEnum(type: protobuf.Enum, context: Context): Enum {
  const values = Object.entries(type.values).map(([name, number]) => ({
    name,
    number,
    options: context.optionsOf(type.valuesOptions?.[name]),
  }));
  return { ...readType(type, context), values };
}

function readService(service: protobuf.Service, context: Context): Service {
  const methods = service.methodsArray.map((method) => ({
    name: method.name,
    options: context.optionsOf(method.options),
    request: { type: method.requestType, isStream: method.requestStream === true },
    response: { type: method.responseType, isStream: method.responseStream === true },
  }));
  return { name: service.name, options: context.optionsOf(service.options), methods };
}
